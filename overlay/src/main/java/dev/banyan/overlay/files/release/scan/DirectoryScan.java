package dev.banyan.overlay.files.release.scan;

import dev.banyan.overlay.base.platform.FileModes;
import dev.banyan.overlay.base.platform.FileStatus;
import dev.banyan.overlay.base.platform.RawNames;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.disk.StoreException.Kind;
import dev.banyan.overlay.files.release.manifest.ManifestEntry;
import dev.banyan.overlay.files.release.manifest.ManifestReader;
import dev.banyan.overlay.files.release.manifest.ManifestWriter;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Writes the manifest of a directory. Names are sorted, so the same directory has the same manifest. */
public final class DirectoryScan {
    private static final int SETUID_SETGID_BITS = 06000;

    private static final int DEFAULT_DIRECTORY_MODE = 0755;
    /** The maximum number of excluded paths that are remembered for {@link LinkCheck} and {@link PatternCheck}. */
    private static final int EXCLUDED_MAX = 10_000;

    private final Path root;
    private final boolean withOwners;
    private final SentModes modes;
    private final ManifestWriter manifest;
    /** Files with several hard links, until all their links have been found. */
    private final Map<FileStatus.Identity, HardLinkedFile> hardLinkedFiles = new HashMap<>();
    /** Directories that have excluded entries. */
    private final Set<String> partlyExcluded = new HashSet<>();

    private final Set<String> excluded = new HashSet<>();
    private final ScanFindings specialFiles = new ScanFindings();
    private long droppedSetIdCount;
    private long contentBytes;

    private static final class HardLinkedFile {
        private final String path;
        private int unseenLinks;

        HardLinkedFile(String path, int unseenLinks) {
            this.path = path;
            this.unseenLinks = unseenLinks;
        }
    }

    /** Selects the entries that are sent. */
    public interface Selection {
        Selection ALL = new Selection() {};

        /** Returns the selection that applies to a directory's entries; called before the entries are visited. */
        default Selection forDirectory(Path directory, String path) throws IOException {
            return this;
        }

        /** Whether a file, or a directory with its contents, is sent. */
        default boolean includes(String path, boolean isDirectory) {
            return true;
        }

        default void onExcluded(String path) {}

        /** Examines a readable regular file that is sent. */
        default void checkIncludedFile(Path file, String path, int mode) throws IOException {}
    }

    /**
     * The result of a scan.
     *
     * @param version SHA-256 of the manifest
     * @param contentBytes the total size of all files
     * @param excluded the first {@value #EXCLUDED_MAX} excluded paths, in {@link RawNames} form
     * @param specialFiles sockets, pipes and devices, which are not in the manifest
     * @param droppedSetIdCount the number of entries whose setuid or setgid bit was dropped, as owners are not sent
     */
    public record Result(
            String version,
            long contentBytes,
            Set<String> excluded,
            ScanFindings specialFiles,
            long droppedSetIdCount) {}

    private DirectoryScan(Path root, boolean withOwners, SentModes modes, ManifestWriter manifest) {
        this.modes = modes;
        this.root = root;
        this.withOwners = withOwners;
        this.manifest = manifest;
    }

    /**
     * Writes the manifest of a directory.
     *
     * @param manifest an empty file, which receives the manifest and must also be open for reading
     * @throws StoreException of kind {@link Kind#SOURCE_CHANGED} if an entry changed during the scan
     */
    public static Result of(Path root, Selection selection, boolean withOwners, FileChannel manifest)
            throws StoreException {
        return of(root, selection, withOwners, new SentModes(List.of()), manifest);
    }

    static Result of(Path root, Selection selection, boolean withOwners, SentModes modes, FileChannel manifest)
            throws StoreException {
        ManifestWriter writer = new ManifestWriter(manifest);
        DirectoryScan scan = new DirectoryScan(root, withOwners, modes, writer);
        try {
            scan.add(root, "", FileStatus.of(root));
            scan.addChildren(root, "", selection);
            String version = writer.finish();
            scan.requireUnchanged(manifest);
            return new Result(version, scan.contentBytes, scan.excluded, scan.specialFiles, scan.droppedSetIdCount);
        } catch (AccessDeniedException e) {
            throw scan.unreadable(e.getFile(), e);
        } catch (NoSuchFileException e) {
            throw scan.changed(e.getFile() + " was removed or renamed");
        } catch (IOException e) {
            throw StoreException.of("read the directory", root, e);
        }
    }

    /** Writes a manifest for one regular file, as if it were the only entry of a directory. */
    static Result ofFile(Path file, boolean withOwners, SentModes modes, FileChannel manifest) throws IOException {
        ManifestWriter writer = new ManifestWriter(manifest);
        DirectoryScan scan = new DirectoryScan(file, withOwners, modes, writer);
        FileStatus status = FileStatus.of(file);
        writer.add(new ManifestEntry(
                ManifestEntry.Kind.DIRECTORY, "", DEFAULT_DIRECTORY_MODE, status.modified(), 0, "", "", ""));
        scan.addFile(file, RawNames.of(file), status);
        return new Result(writer.finish(), scan.contentBytes, scan.excluded, scan.specialFiles, scan.droppedSetIdCount);
    }

    private void addChildren(Path directory, String path, Selection outer) throws IOException {
        Selection rules = outer.forDirectory(directory, path);
        List<String> names = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                names.add(RawNames.of(file));
            }
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
        names.sort(null);
        for (String name : names) {
            Path file = directory.resolve(RawNames.toPath(name));
            String childPath = path.isEmpty() ? name : path + "/" + name;
            if (!rules.includes(childPath, false) && !rules.includes(childPath, true)) {
                exclude(rules, path, childPath); // No stat, because an excluded file may vanish.
                continue;
            }
            FileStatus status = FileStatus.of(file);
            boolean isDirectory = status.type() == FileStatus.Type.DIRECTORY;
            if (rules.includes(childPath, isDirectory)) {
                add(file, childPath, status);
                if (isDirectory) {
                    addChildren(file, childPath, rules);
                } else if (status.type() == FileStatus.Type.FILE) {
                    rules.checkIncludedFile(file, childPath, status.mode());
                }
            } else {
                exclude(rules, path, childPath);
            }
        }
    }

    private void exclude(Selection rules, String directory, String path) {
        rules.onExcluded(path);
        partlyExcluded.add(directory);
        if (excluded.size() < EXCLUDED_MAX) {
            excluded.add(path);
        }
    }

    private void add(Path file, String path, FileStatus status) throws IOException {
        if (path.length() > ManifestReader.PATH_BYTES_MAX) {
            throw new StoreException(
                    Kind.IO,
                    "cannot send " + root + ": a path in it has " + path.length() + " bytes, the maximum is "
                            + ManifestReader.PATH_BYTES_MAX + ": " + RawNames.printable(path.substring(0, 80)) + "...");
        }
        switch (status.type()) {
            case DIRECTORY -> manifest.add(entry(ManifestEntry.Kind.DIRECTORY, file, path, status, ""));
            case LINK -> {
                String target = RawNames.ofTarget(Files.readSymbolicLink(file));
                manifest.add(entry(ManifestEntry.Kind.SYMBOLIC_LINK, file, path, status, target));
            }
            case FILE -> addFile(file, path, status);
            case OTHER -> specialFiles.add(RawNames.printable(path));
        }
    }

    private void addFile(Path file, String path, FileStatus status) throws IOException {
        String first = earlierPathOf(status, path);
        if (first != null) {
            manifest.add(entry(ManifestEntry.Kind.HARD_LINK, file, path, status, first));
            return;
        }
        if (!Files.isReadable(file)) {
            throw unreadable(file.toString(), new AccessDeniedException(file.toString()));
        }
        contentBytes += status.sizeBytes();
        manifest.add(entry(ManifestEntry.Kind.FILE, file, path, status, ""));
    }

    /** Records a path of a file, and returns the path under which the same file was found first; null if this is the first. */
    private @Nullable String earlierPathOf(FileStatus status, String path) {
        FileStatus.Identity identity = status.identity();
        if (identity == null) {
            return null;
        }
        HardLinkedFile known = hardLinkedFiles.get(identity);
        if (known == null) {
            hardLinkedFiles.put(identity, new HardLinkedFile(path, identity.linkCount() - 1));
            return null;
        }
        known.unseenLinks--;
        if (known.unseenLinks == 0) {
            hardLinkedFiles.remove(identity);
        }
        return known.path;
    }

    private ManifestEntry entry(ManifestEntry.Kind kind, Path file, String path, FileStatus status, String target)
            throws IOException {
        int mode = switch (kind) {
            case DIRECTORY -> modes.ofDirectory(status.mode());
            case FILE -> modes.ofFile(file, path, status.mode());
            case HARD_LINK -> modes.ofHardLink(file, path, target, status.mode());
            case SYMBOLIC_LINK -> FileModes.NONE;
        };
        boolean dropsBits = !withOwners && mode >= 0 && (mode & SETUID_SETGID_BITS) != 0;
        droppedSetIdCount += dropsBits ? 1 : 0;
        FileStatus.Owner owner = withOwners ? FileStatus.Owner.of(file) : FileStatus.Owner.NONE;
        return new ManifestEntry(
                kind,
                path,
                dropsBits ? mode & ~SETUID_SETGID_BITS : mode,
                status.modified(),
                kind == ManifestEntry.Kind.FILE ? status.sizeBytes() : 0,
                target,
                owner.user(),
                owner.group());
    }

    /**
     * Checks that no entry of the manifest has changed since it was scanned. The modification time of a directory with
     * excluded entries is ignored, because creating or removing an excluded entry updates that time. Files with content
     * are skipped, because each is checked when it is read.
     */
    private void requireUnchanged(FileChannel file) throws IOException {
        ManifestReader reader = ManifestReader.of(file);
        while (reader.hasNext()) {
            ManifestEntry entry = reader.next();
            if (entry.sizeBytes() > 0) {
                continue;
            }
            FileStatus now = FileStatus.of(root.resolve(RawNames.toPath(entry.path())));
            boolean same = (now.modified().equals(entry.modified()) || partlyExcluded.contains(entry.path()))
                    && (entry.kind() != ManifestEntry.Kind.FILE || now.sizeBytes() == entry.sizeBytes());
            if (!same) {
                throw changed(entry.displayPath() + " was modified at " + now.modified());
            }
        }
    }

    private StoreException changed(String change) {
        return new StoreException(
                Kind.SOURCE_CHANGED,
                "the directory " + root + " changed while it was being scanned: " + change
                        + "; send it again when it is no longer being modified, or skip the file with --exclude");
    }

    private StoreException unreadable(String file, IOException cause) {
        return new StoreException(
                Kind.IO,
                "cannot send " + root + ": user " + System.getProperty("user.name")
                        + ", who runs this node, has no read permission for " + file
                        + "; grant it, or skip the path with --exclude",
                cause);
    }
}

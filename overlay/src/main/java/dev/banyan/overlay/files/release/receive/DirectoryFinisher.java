package dev.banyan.overlay.files.release.receive;

import dev.banyan.overlay.base.platform.FileLinks;
import dev.banyan.overlay.base.platform.FileModes;
import dev.banyan.overlay.base.platform.FileStatus;
import dev.banyan.overlay.base.platform.PrivateFile;
import dev.banyan.overlay.base.platform.RawNames;
import dev.banyan.overlay.base.platform.UnixAttributes;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.SparseFile;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.disk.StoreException.Kind;
import dev.banyan.overlay.files.release.manifest.ManifestEntry;
import dev.banyan.overlay.files.release.manifest.ManifestIndex;
import dev.banyan.overlay.files.release.manifest.ManifestReader;
import dev.banyan.overlay.files.release.manifest.OwnerApplier;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Applies the manifest to a directory whose contents have arrived: links, lengths, owners, modes and times. Idempotent, so that it can be
 * repeated after an interruption.
 */
final class DirectoryFinisher {
    private static final int PERMISSION_BITS = 0777;
    private static final int OWNER_READ_WRITE = 0600;

    private final Path root;
    private final ManifestIndex index;
    private final OwnerApplier owners;
    private final FileOpener opener;
    private final Deque<OpenDirectory> openDirectories = new ArrayDeque<>();
    private final Map<ManifestEntry.Kind, Integer> defaultModes = new EnumMap<>(ManifestEntry.Kind.class);

    /** A directory whose entries are being processed. */
    private static final class OpenDirectory {
        private final ManifestEntry entry;
        private final Path path;
        private long entryCount;

        OpenDirectory(ManifestEntry entry, Path path) {
            this.entry = entry;
            this.path = path;
        }
    }

    DirectoryFinisher(Path root, ManifestIndex index, boolean withOwners, FileOpener opener) {
        this.root = root;
        this.index = index;
        this.owners = new OwnerApplier(withOwners);
        this.opener = opener;
    }

    /** Tests whether a file already has its final length and metadata, for example from {@link #applyMetadataEarly}. */
    @FunctionalInterface
    interface FinishedFileTest {
        /** Tests a file whose content starts {@code contentAt} bytes after the manifest. */
        boolean test(ManifestEntry file, long contentAt);
    }

    void finish(FinishedFileTest finished) throws IOException {
        ManifestReader entries = index.newReader();
        while (entries.hasNext()) {
            ManifestEntry entry = entries.next();
            if (entry.path().isEmpty()) {
                openDirectories.push(new OpenDirectory(entry, root));
                continue;
            }
            finishDirectoriesBelow(entry.parent());
            openDirectories.element().entryCount++;
            if (entry.sizeBytes() > 0
                    && hasOrdinaryMode(entry, root)
                    && finished.test(entry, entries.contentOffset())) {
                continue;
            }
            Path path = root.resolve(RawNames.toPath(entry.path()));
            switch (entry.kind()) {
                case DIRECTORY -> openDirectories.push(new OpenDirectory(entry, path));
                case FILE -> finishFile(entry, path);
                case SYMBOLIC_LINK -> {
                    deleteStaleLink(path, entry);
                    FileLinks.createSymbolic(path, RawNames.toPath(entry.target()));
                    owners.apply(path, entry);
                    applyTime(entry, path);
                }
                case HARD_LINK -> {
                    deleteStaleLink(path, entry);
                    FileLinks.createHard(path, hardLinkTarget(entry));
                }
            }
        }
        while (!openDirectories.isEmpty()) {
            finishDirectory();
        }
    }

    private void finishDirectoriesBelow(String parent) throws IOException {
        while (!openDirectories.element().entry.path().equals(parent)) {
            finishDirectory();
        }
    }

    private void finishDirectory() throws IOException {
        OpenDirectory directory = openDirectories.pop();
        long entryCount = 0;
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory.path)) {
            for (Path ignored : files) {
                entryCount++;
            }
        }
        if (entryCount != directory.entryCount) {
            requireNoFileMissingIn(directory.entry);
            throw nameCollision(directory.entry.displayPath() + " has " + directory.entryCount + " entries, but "
                    + entryCount + " were created");
        }
        applyMetadata(directory.entry, directory.path);
    }

    /** Throws if a non-empty file is missing. {@link #finish} does not notice that for files it skips as finished. */
    private void requireNoFileMissingIn(ManifestEntry directory) throws IOException {
        ManifestReader entries = index.newReader();
        while (entries.hasNext()) {
            ManifestEntry entry = entries.next();
            if (entry.parent().equals(directory.path())) {
                statusOf(entry, root.resolve(RawNames.toPath(entry.path())));
            }
        }
    }

    /** Deletes a link from an interrupted run. A directory at that path means that two names collide. */
    private static void deleteStaleLink(Path path, ManifestEntry entry) throws IOException {
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            throw nameCollision(entry.displayPath() + " is both a link and a directory");
        }
        Files.deleteIfExists(path);
    }

    private static StoreException nameCollision(String detail) {
        return StoreException.nameRefused("rejected the directory: " + detail
                + "; the recipient's file system does not distinguish some of its names, such as a and A");
    }

    /**
     * Sets the time and mode of a completely written file, so that little work remains at the end. Other users cannot
     * reach the file yet, because the parent of {@link #root} is private. A later write changes the time, which {@link
     * #finish} detects.
     */
    static void applyMetadataEarly(ManifestEntry file, Path path) throws IOException {
        applyTime(file, path);
        if (hasOrdinaryMode(file, path)) {
            FileModes.set(path, file.mode());
        }
    }

    /** Whether the file's mode lets this node read and write it, and has no special bits. */
    private static boolean hasOrdinaryMode(ManifestEntry file, Path path) {
        return hasMode(file, path)
                && file.mode() <= PERMISSION_BITS
                && (file.mode() & OWNER_READ_WRITE) == OWNER_READ_WRITE;
    }

    private static boolean hasMode(ManifestEntry entry, Path path) {
        return entry.mode() != FileModes.NONE && UnixAttributes.areSupported(path);
    }

    /** Applies a file's metadata. First creates or extends the file if necessary, as when it is empty or ends with a hole. */
    private void finishFile(ManifestEntry entry, Path path) throws IOException {
        FileStatus status = statusOf(entry, path);
        if (status != null && status.type() != FileStatus.Type.FILE) {
            throw nameCollision(entry.displayPath() + " is both a file and an entry of another type");
        }
        if (status == null || status.sizeBytes() != entry.sizeBytes()) {
            try (FileChannel channel = PrivateFile.open(path, opener)) {
                new SparseFile(channel, entry.sizeBytes()).extendToFullLength();
            }
            applyMetadata(entry, path);
        } else if (hasOrdinaryMode(entry, path)
                && status.modified().equals(entry.modified())
                && status.mode() == entry.mode()) {
            owners.apply(path, entry);
        } else {
            applyMetadata(entry, path);
        }
    }

    /** If the path does not exist, returns null for an entry without content, and throws for a non-empty file. */
    private static @Nullable FileStatus statusOf(ManifestEntry entry, Path path) throws IOException {
        try {
            return FileStatus.of(path);
        } catch (NoSuchFileException e) {
            if (entry.sizeBytes() > 0) {
                throw new StoreException(
                        Kind.IO,
                        path + " was removed by another program before the directory was complete; send it again",
                        e);
            }
            return null;
        }
    }

    /** Sets the time before the mode, because the time of an unreadable file cannot be set. */
    private void applyMetadata(ManifestEntry entry, Path path) throws IOException {
        owners.apply(path, entry);
        applyTime(entry, path);
        FileModes.set(path, entry.mode() == FileModes.NONE ? defaultMode(entry.kind()) : owners.modeOf(entry));
    }

    /**
     * Returns the mode that the umask gives a new entry. It is used if the manifest has none, as when an older node has
     * scanned the directory on Windows.
     */
    private int defaultMode(ManifestEntry.Kind kind) throws IOException {
        Integer mode = defaultModes.get(kind);
        if (mode == null) {
            Path parentOfRoot = root.resolveSibling("");
            mode = kind == ManifestEntry.Kind.DIRECTORY
                    ? FileModes.ofNewDirectories(parentOfRoot)
                    : FileModes.ofNewFiles(parentOfRoot);
            defaultModes.put(kind, mode);
        }
        return mode;
    }

    private static void applyTime(ManifestEntry entry, Path path) throws IOException {
        // Without an access time, the JDK would first read the current one.
        Files.getFileAttributeView(path, BasicFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                .setTimes(FileTime.from(entry.modified()), FileTime.fromMillis(System.currentTimeMillis()), null);
    }

    /** Returns the target of a hard link. Refuses one behind a symbolic link, which would bring an outside file into the tree. */
    private Path hardLinkTarget(ManifestEntry link) throws IOException {
        for (String parent = ManifestEntry.parentOf(link.target());
                !parent.isEmpty();
                parent = ManifestEntry.parentOf(parent)) {
            if (!Files.isDirectory(root.resolve(RawNames.toPath(parent)), LinkOption.NOFOLLOW_LINKS)) {
                throw ManifestReader.corruptManifest(
                        link.displayPath() + " is a hard link to a path outside the directory");
            }
        }
        Path target = root.resolve(RawNames.toPath(link.target()));
        if (!Files.isRegularFile(target, LinkOption.NOFOLLOW_LINKS)) {
            throw ManifestReader.corruptManifest(link.displayPath() + " is a hard link to something other than a file");
        }
        return target;
    }
}

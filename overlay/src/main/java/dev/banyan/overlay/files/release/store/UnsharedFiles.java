package dev.banyan.overlay.files.release.store;

import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.base.platform.FileStatus;
import dev.banyan.overlay.base.platform.RawNames;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.RecursiveDelete;
import dev.banyan.overlay.files.release.manifest.DirectoryContent;
import dev.banyan.overlay.files.release.manifest.ManifestEntry;
import dev.banyan.overlay.files.release.manifest.ManifestReader;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the files that an application has added to a version or changed in it, outside the shared paths, and saves them when the
 * version is pruned. Follows no link. Blocking; one thread.
 */
public final class UnsharedFiles {
    private static final Logger LOG = LoggerFactory.getLogger(UnsharedFiles.class);
    private static final int EXAMPLES_MAX = 3;

    /** A manifest directory whose entries are being read. {@code isAsSent} is false if it was removed or replaced. */
    private record OpenDirectory(String rawPath, Path relative, boolean isAsSent, Set<Path> sentNames) {}

    private final Path versionDirectory;
    private final Path filesRoot;
    private final List<String> discardedNames;
    private final FileOpener opener;
    private final List<String> examples = new ArrayList<>();
    private final Set<Path> sharedLinks = new HashSet<>();
    private final Set<Path> copiedToSharedStorage = new HashSet<>();
    private long unsharedCount;

    /** Whether some sent file has a different modification time, but may otherwise be unchanged. */
    private boolean foundChangedTime;

    private boolean ignoresTimes;
    /** Whether a traversal deletes everything but the unshared files. */
    private boolean isPruning;

    private UnsharedFiles(Path versionDirectory, List<String> discardedNames, FileOpener opener) {
        this.versionDirectory = versionDirectory;
        this.filesRoot = Versions.filesIn(versionDirectory);
        this.discardedNames = discardedNames;
        this.opener = opener;
    }

    /**
     * Names the unshared files for an operator; empty if there are none.
     *
     * @param discardedNames the file names that are deleted with a version instead of being saved ({@code banyan.storage.discard})
     */
    public static Optional<String> describe(StoredVersion version, List<String> discardedNames, FileOpener opener)
            throws IOException {
        UnsharedFiles found = new UnsharedFiles(version.directory(), discardedNames, opener);
        found.find();
        return found.unsharedCount == 0 ? Optional.empty() : Optional.of(found.names());
    }

    /** Moves the unshared files out of a version that is about to be deleted. Can be repeated after a crash. */
    static void setAside(Path versionDirectory, SharedStorage storage, List<String> discardedNames, FileOpener opener)
            throws IOException {
        UnsharedFiles found = new UnsharedFiles(versionDirectory, discardedNames, opener);
        if (!Files.isDirectory(found.filesRoot, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        for (Path displaced : new SharedPaths(versionDirectory).displacedFiles()) {
            makeAccessible(found.filesRoot);
            AtomicFile.at(found.filesRoot.resolve(displaced.getFileName()), opener)
                    .moveFrom(displaced);
        }
        String names;
        try {
            found.find();
            if (found.unsharedCount == 0) {
                return;
            }
            names = found.names();
            found.isPruning = true;
            found.traverse();
        } catch (IOException e) {
            names = "files that cannot be compared with those that were sent (" + e + ")";
            makeAccessible(found.filesRoot);
        }
        if (Files.exists(found.filesRoot)) {
            LOG.warn(
                    "an application has written into {}: {}; they are now in {}",
                    versionDirectory,
                    names,
                    storage.keepUnshared(found.filesRoot));
        }
    }

    private String names() {
        return String.join(", ", examples)
                + (unsharedCount > examples.size() ? " and " + (unsharedCount - examples.size()) + " more" : "");
    }

    private void find() throws IOException {
        new SharedPaths(versionDirectory).linkedPaths().forEach(path -> sharedLinks.add(Path.of(path)));
        copiedToSharedStorage.addAll(LateWrites.copiedPaths(versionDirectory));
        traverse();
        // Hooks often change only modification times. If the content is intact, count again and ignore the times.
        if (foundChangedTime && isIntact()) {
            ignoresTimes = true;
            traverse();
        }
    }

    private boolean isIntact() {
        try {
            return Integrity.findDamage(Versions.read(versionDirectory), opener).isEmpty();
        } catch (IOException e) {
            return false;
        }
    }

    private void traverse() throws IOException {
        unsharedCount = 0;
        examples.clear();
        Deque<OpenDirectory> open = new ArrayDeque<>();
        try (FileChannel manifest =
                opener.open(Versions.manifestIn(versionDirectory), Set.of(StandardOpenOption.READ))) {
            ManifestReader entries = ManifestReader.of(manifest);
            open.push(enter(entries.next().path(), Path.of("")));
            while (entries.hasNext()) {
                ManifestEntry entry = entries.next();
                while (open.size() > 1 && !open.element().rawPath().equals(entry.parent())) {
                    leave(open.pop());
                }
                Path relative = RawNames.toPath(entry.path());
                // Validate the path, because the manifest is read from the disk again and may be damaged.
                if (!open.element()
                                .relative()
                                .resolve(Objects.requireNonNullElse(relative.getFileName(), relative))
                                .equals(relative)
                        || relative.endsWith("..")
                        || relative.endsWith(".")
                        || entry.path().isEmpty()) {
                    throw ManifestReader.corruptManifest(entry.displayPath() + " is out of order");
                }
                boolean isUnchanged = open.element().isAsSent() && isAsSent(entry, relative);
                if (isUnchanged) {
                    open.element().sentNames().add(relative.getFileName());
                }
                if (entry.kind() == ManifestEntry.Kind.DIRECTORY) {
                    open.push(
                            isUnchanged
                                    ? enter(entry.path(), relative)
                                    : new OpenDirectory(entry.path(), relative, false, Set.of()));
                } else if (isUnchanged) {
                    deleteIfPruning(relative);
                }
            }
        }
        while (!open.isEmpty()) {
            leave(open.pop());
        }
    }

    private OpenDirectory enter(String rawPath, Path relative) {
        if (isPruning) {
            makeAccessible(filesRoot.resolve(relative));
        }
        return new OpenDirectory(rawPath, relative, true, new HashSet<>());
    }

    /** Gives the owner full access to a directory, which a build may have made read-only. */
    private static void makeAccessible(Path directory) {
        File file = directory.toFile();
        if (!(file.setReadable(true) && file.setWritable(true) && file.setExecutable(true))) {
            LOG.debug("{} belongs to another user", directory);
        }
    }

    private boolean isAsSent(ManifestEntry entry, Path relative) throws IOException {
        Path path = filesRoot.resolve(relative);
        if (copiedToSharedStorage.contains(relative)) {
            return false;
        }
        FileStatus status;
        try {
            status = FileStatus.of(path);
        } catch (FileSystemException e) {
            return false;
        }
        return switch (entry.kind()) {
            case DIRECTORY -> status.type() == FileStatus.Type.DIRECTORY;
            case SYMBOLIC_LINK ->
                status.type() == FileStatus.Type.LINK
                        && Files.readSymbolicLink(path).equals(RawNames.toPath(entry.target()));
            case FILE ->
                status.type() == FileStatus.Type.FILE
                        && status.sizeBytes() == entry.sizeBytes()
                        && hasSentTime(entry, status);
            case HARD_LINK -> status.type() == FileStatus.Type.FILE && hasSentTime(entry, status);
        };
    }

    private boolean hasSentTime(ManifestEntry entry, FileStatus status) {
        boolean isSame = ignoresTimes || DirectoryContent.isSameModificationTime(entry.modified(), status.modified());
        foundChangedTime |= !isSame;
        return isSame;
    }

    private void leave(OpenDirectory directory) {
        if (directory.isAsSent()) {
            countOrPruneEntries(directory.relative(), directory.sentNames());
        }
    }

    private void countOrPruneEntries(Path relative, Set<Path> sentNames) {
        Path directory = filesRoot.resolve(relative);
        try (Stream<Path> entries = Files.list(directory)) {
            entries.filter(path -> !sentNames.contains(path.getFileName()))
                    .forEach(path -> countOrPrune(relative.resolve(path.getFileName())));
        } catch (IOException | UncheckedIOException e) {
            countUnshared(relative);
        }
        if (isPruning && !directory.toFile().delete()) {
            LOG.debug("{} has files to keep", directory);
        }
    }

    /** Counts the unshared files at an added or changed path. When pruning, deletes everything else there. */
    private void countOrPrune(Path relative) {
        Path path = filesRoot.resolve(relative);
        boolean isLink = Files.isSymbolicLink(path);
        if (copiedToSharedStorage.contains(relative)
                || (isLink && sharedLinks.contains(relative))
                || discardedNames.contains(String.valueOf(relative.getFileName()))) {
            deleteIfPruning(relative);
        } else if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            countOrPruneEntries(relative, Set.of());
        } else if (isLink || Files.isRegularFile(path)) {
            countUnshared(relative);
        } else {
            deleteIfPruning(relative);
        }
    }

    private void countUnshared(Path relative) {
        if (unsharedCount++ < EXAMPLES_MAX) {
            examples.add(relative.toString());
        }
    }

    private void deleteIfPruning(Path relative) {
        try {
            if (isPruning) {
                RecursiveDelete.delete(filesRoot.resolve(relative));
            }
        } catch (IOException e) {
            LOG.debug("{} is set aside too", filesRoot.resolve(relative), e);
        }
    }
}

package dev.banyan.overlay.files.release.store;

import dev.banyan.overlay.base.json.JsonFile;
import dev.banyan.overlay.base.platform.FileStatus;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves late writes: files that an application wrote into its version after their path was copied to the storage that
 * all versions share, but before the application restarted. Such files are set aside rather than merged, because the
 * new version may have the shared file open. Blocking.
 */
record LateWrites(Path versionDirectory, SharedStorage storage) {
    private static final Logger LOG = LoggerFactory.getLogger(LateWrites.class);
    private static final String COPY_TIMES_FILE = "copied";
    private static final int FORMAT = 1;

    /** The coarsest resolution of file times. */
    private static final long RESOLUTION_MILLIS = 2000;

    /** @param sinceMillis for each copied path, a time before the start of its first copy */
    record Copies(int format, Map<String, Long> sinceMillis) {}

    /** Records the time at which a path is about to be copied to the shared storage. */
    void recordCopyStart(Path relative) {
        try {
            Map<String, Long> since = new TreeMap<>(read(versionDirectory));
            if (since.putIfAbsent(relative.toString(), System.currentTimeMillis() - RESOLUTION_MILLIS) == null) {
                JsonFile.write(versionDirectory.resolve(COPY_TIMES_FILE), new Copies(FORMAT, since));
            }
        } catch (IOException e) {
            // Only warn, because a rollback must work on a full disk.
            LOG.warn("later writes to {} in {} will not be saved: {}", relative, versionDirectory, e.toString());
        }
    }

    /** The paths of a version that have been copied to the shared storage. */
    static List<Path> copiedPaths(Path versionDirectory) throws IOException {
        return read(versionDirectory).keySet().stream().map(Path::of).toList();
    }

    private static Map<String, Long> read(Path versionDirectory) throws IOException {
        Path file = versionDirectory.resolve(COPY_TIMES_FILE);
        return Files.exists(file) ? JsonFile.read(file, Copies.class, FORMAT).sinceMillis() : Map.of();
    }

    /** Copies the late writes to the shared storage under other names, and returns whether the version can be deleted. Idempotent. */
    boolean save() {
        try {
            for (Map.Entry<String, Long> copy : read(versionDirectory).entrySet()) {
                Path relative = Path.of(copy.getKey());
                for (Path root : new SharedPaths(versionDirectory).roots()) {
                    if (SharedStorage.existsWithoutLinks(root, relative)) {
                        save(root, relative, copy.getValue());
                    } else {
                        requireSearchable(root, relative);
                    }
                }
            }
            return true;
        } catch (IOException e) {
            LOG.warn(
                    "keeping {}, which may contain data that {} lacks: {}; check it, and delete it manually",
                    versionDirectory,
                    storage.root(),
                    e.toString());
            return false;
        }
    }

    /** Fails if the node lacks search permission on an ancestor of the path, which could hide an existing path. */
    private static void requireSearchable(Path root, Path relative) throws AccessDeniedException {
        Path parent = root;
        for (Path name : relative) {
            if (Files.isDirectory(parent, LinkOption.NOFOLLOW_LINKS) && !Files.isExecutable(parent)) {
                throw new AccessDeniedException(parent.toString());
            }
            parent = parent.resolve(name);
        }
    }

    private void save(Path root, Path relative, long sinceMillis) throws IOException {
        Path inVersion = root.resolve(relative);
        Path shared = storage.root().resolve(relative);
        // The status change time, unlike the modification time, also reveals a file that was moved here.
        boolean isChanged = FileStatus.changeTime(inVersion).toEpochMilli() >= sinceMillis;
        if (Files.isDirectory(inVersion, LinkOption.NOFOLLOW_LINKS)) {
            // A changed directory may have been moved here, which keeps its files' times, so check all of them.
            try (DirectoryStream<Path> children = Files.newDirectoryStream(inVersion)) {
                for (Path child : children) {
                    save(root, relative.resolve(child.getFileName()), isChanged ? Long.MIN_VALUE : sinceMillis);
                }
            }
        } else if (isChanged
                && (Files.isSymbolicLink(inVersion) || Files.isRegularFile(inVersion))
                && !SharedStorage.hasSameContent(inVersion, shared)) {
            Path saved = storage.setAside(inVersion, relative);
            LOG.warn(
                    "{} may have been written while it became shared, and differs from {}; it has been saved as {}",
                    inVersion,
                    shared,
                    saved);
        }
    }
}

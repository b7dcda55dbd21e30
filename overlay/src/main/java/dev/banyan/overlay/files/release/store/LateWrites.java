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
 * all versions share, but before it restarted. They are set aside rather than merged, because the new version may have
 * the shared file open. Blocking.
 *
 * @param holder the directory of the version
 */
record LateWrites(Path holder, SharedStorage storage) {
    private static final Logger LOG = LoggerFactory.getLogger(LateWrites.class);
    private static final String FILE = "copied";
    private static final int FORMAT = 1;

    /** The coarsest resolution of file times. */
    private static final long RESOLUTION_MILLIS = 2000;

    /** @param sinceMillis for each copied path, a time before the start of its first copy */
    record Copies(int format, Map<String, Long> sinceMillis) {}

    /** Records the time at which a path is about to be copied to the shared storage. */
    void recordCopyStart(Path relative) {
        try {
            Map<String, Long> since = new TreeMap<>(read(holder));
            if (since.putIfAbsent(relative.toString(), System.currentTimeMillis() - RESOLUTION_MILLIS) == null) {
                JsonFile.write(holder.resolve(FILE), new Copies(FORMAT, since));
            }
        } catch (IOException e) {
            // Only warn, because a rollback must work on a full disk.
            LOG.warn("later writes to {} in {} will not be saved: {}", relative, holder, e.toString());
        }
    }

    /** The paths of a version that have been copied to the shared storage. */
    static List<Path> copiedPaths(Path holder) throws IOException {
        return read(holder).keySet().stream().map(Path::of).toList();
    }

    private static Map<String, Long> read(Path holder) throws IOException {
        Path file = holder.resolve(FILE);
        return Files.exists(file) ? JsonFile.read(file, Copies.class, FORMAT).sinceMillis() : Map.of();
    }

    /** Copies the late writes to the shared storage under other names, and returns whether the version can be deleted. Idempotent. */
    boolean save() {
        try {
            for (Map.Entry<String, Long> copy : read(holder).entrySet()) {
                Path relative = Path.of(copy.getKey());
                for (Path files : new SharedPaths(holder).roots()) {
                    if (SharedStorage.existsWithoutLinks(files, relative)) {
                        save(files, relative, copy.getValue());
                    } else {
                        requireSearchable(files, relative);
                    }
                }
            }
            return true;
        } catch (IOException e) {
            LOG.warn(
                    "keeping {}, which may contain data that {} lacks: {}; check it, and delete it manually",
                    holder,
                    storage.root(),
                    e.toString());
            return false;
        }
    }

    /** Fails if the node may not search a parent of the path, because the path may then exist although it cannot be seen. */
    private static void requireSearchable(Path files, Path relative) throws AccessDeniedException {
        Path parent = files;
        for (Path name : relative) {
            if (Files.isDirectory(parent, LinkOption.NOFOLLOW_LINKS) && !Files.isExecutable(parent)) {
                throw new AccessDeniedException(parent.toString());
            }
            parent = parent.resolve(name);
        }
    }

    private void save(Path files, Path relative, long sinceMillis) throws IOException {
        Path own = files.resolve(relative);
        Path shared = storage.root().resolve(relative);
        // The status change time, unlike the modification time, also reveals a file that was moved here.
        boolean isChanged = FileStatus.changeTime(own).toEpochMilli() >= sinceMillis;
        if (Files.isDirectory(own, LinkOption.NOFOLLOW_LINKS)) {
            // A changed directory may have been moved here, which keeps its files' times, so check all of them.
            try (DirectoryStream<Path> children = Files.newDirectoryStream(own)) {
                for (Path child : children) {
                    save(files, relative.resolve(child.getFileName()), isChanged ? Long.MIN_VALUE : sinceMillis);
                }
            }
        } else if (isChanged
                && (Files.isSymbolicLink(own) || Files.isRegularFile(own))
                && !SharedStorage.hasSameContent(own, shared)) {
            Path saved = storage.setAside(own, relative);
            LOG.warn(
                    "{} may have been written while it became shared, and differs from {}; it has been saved as {}",
                    own,
                    shared,
                    saved);
        }
    }
}

package dev.banyan.overlay.engine.bulk.disk;

import dev.banyan.overlay.base.platform.FileModes;
import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads and applies the {@link FileMetadata} of single files. */
final class FileAttributes {
    private static final Logger LOG = LoggerFactory.getLogger(FileAttributes.class);

    private FileAttributes() {}

    static FileMetadata of(Path file, BasicFileAttributes attributes) throws IOException {
        return new FileMetadata(FileModes.of(file), toEpochNanos(attributes.lastModifiedTime()));
    }

    /** Converts to nanoseconds since the epoch, saturating outside the years 1677 to 2262. */
    private static long toEpochNanos(FileTime time) {
        // Long.MIN_VALUE is reserved for an unknown time.
        return Math.max(time.to(TimeUnit.NANOSECONDS), Long.MIN_VALUE + 1);
    }

    /** Applies the metadata to a file whose final path is {@code target}. Only logs failures: the content is intact. */
    static void apply(Path file, FileMetadata metadata, Path target) {
        apply(file, metadata, target, false);
    }

    /**
     * Like {@link #apply}, for a newly written file that only its owner can read so far. If the metadata has no mode,
     * the file gets the default mode of new files, restricted to the permissions of the file that it replaces.
     */
    static void applyToNew(Path file, FileMetadata metadata, Path target) {
        apply(file, metadata, target, true);
    }

    private static int defaultMode(Path file, Path target) throws IOException {
        int mode = FileModes.ofNewFiles(file.resolveSibling(""));
        return Files.isRegularFile(target) ? mode & FileModes.of(target) : mode;
    }

    private static void apply(Path file, FileMetadata metadata, Path target, boolean isNew) {
        try {
            FileModes.set(file, isNew && !metadata.hasMode() ? defaultMode(file, target) : metadata.mode());
            if (metadata.hasModifiedTime()) {
                Files.setLastModifiedTime(file, FileTime.from(metadata.modifiedNanos(), TimeUnit.NANOSECONDS));
            }
        } catch (IOException e) {
            LOG.warn("cannot set the mode and modification time of {}: {}", target, e.toString());
        }
    }
}

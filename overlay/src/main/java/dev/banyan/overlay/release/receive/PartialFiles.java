package dev.banyan.overlay.release.receive;

import dev.banyan.overlay.bulk.disk.DirectFile;
import dev.banyan.overlay.bulk.disk.FileOpener;
import dev.banyan.overlay.bulk.disk.SparseFile;
import dev.banyan.overlay.platform.FileStatus;
import dev.banyan.overlay.platform.PrivateFile;
import dev.banyan.overlay.release.manifest.DirectoryContent;
import dev.banyan.overlay.release.manifest.ManifestEntry;
import io.netty.buffer.ByteBuf;
import io.netty.util.ByteProcessor;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Writes the files of an incoming directory, and notices if another program modifies one: by its change time while it is
 * incomplete, and by its size and modification time afterwards. Only files that lack a chunk take memory. Blocking; thread-safe.
 */
final class PartialFiles {
    private final FileOpener opener;
    private final Map<String, Progress> incomplete = new ConcurrentHashMap<>();
    private volatile boolean modified;

    /** The state of one file, and its lock. */
    private static final class Progress {
        private long writtenBytes;
        /** The end of the written data, without holes. It reveals a truncation that waited for a write, which the time does not. */
        private long endBytes;

        private @Nullable Instant changed;

        boolean isUnchanged(Path path) throws IOException {
            return changed == null || (changed.equals(FileStatus.changed(path)) && Files.size(path) >= endBytes);
        }
    }

    PartialFiles(FileOpener opener) {
        this.opener = opener;
    }

    /** Writes a part of a file. With its last missing bytes, the file gets its length, time and mode. */
    void write(ManifestEntry file, Path path, long position, ByteBuf bytes) throws IOException {
        if (bytes.readableBytes() == file.sizeBytes()) {
            // Only a file that ends with a hole can be too short.
            write(file, path, position, bytes, bytes.getByte(bytes.writerIndex() - 1) == 0);
            DirectoryFinisher.applyMetadataEarly(file, path);
            return;
        }
        Progress progress = incomplete.computeIfAbsent(file.path(), key -> new Progress());
        synchronized (progress) {
            if (!progress.isUnchanged(path)) {
                modified = true;
            }
            boolean isLast = progress.writtenBytes + bytes.readableBytes() >= file.sizeBytes();
            write(file, path, position, bytes, isLast);
            progress.writtenBytes += bytes.readableBytes();
            int last = bytes.forEachByteDesc(ByteProcessor.FIND_NON_NUL);
            if (last >= 0) {
                progress.endBytes = Math.max(progress.endBytes, position + last - bytes.readerIndex() + 1);
            }
            if (isLast) {
                DirectoryFinisher.applyMetadataEarly(file, path);
                incomplete.remove(file.path());
            } else {
                progress.changed = FileStatus.changed(path);
            }
        }
    }

    private void write(ManifestEntry file, Path path, long position, ByteBuf bytes, boolean extend) throws IOException {
        try (FileChannel channel = PrivateFile.open(path, opener);
                DirectFile direct = DirectFile.open(path, channel, position + bytes.readableBytes(), opener)) {
            SparseFile content = new SparseFile(direct, file.sizeBytes());
            content.write(position, bytes);
            if (extend) {
                content.complete();
            }
        }
    }

    /** The lock for a read of a file, whose read-ahead must not start during a direct write. */
    Object lockOf(ManifestEntry file) {
        return incomplete.getOrDefault(file.path(), new Progress());
    }

    /** Whether nothing indicates that another program has modified a file since this node wrote it. */
    boolean isUntouched(ManifestEntry file, Path path) throws IOException {
        Progress progress = incomplete.get(file.path());
        if (progress != null) {
            synchronized (progress) {
                return !modified && progress.isUnchanged(path);
            }
        }
        FileStatus status = FileStatus.of(path);
        return !modified
                && status.sizeBytes() == file.sizeBytes()
                && DirectoryContent.isTimeOf(file.modified(), status.modified());
    }
}

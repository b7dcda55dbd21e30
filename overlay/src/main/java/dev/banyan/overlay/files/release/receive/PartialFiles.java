package dev.banyan.overlay.files.release.receive;

import dev.banyan.overlay.base.platform.FileStatus;
import dev.banyan.overlay.base.platform.PrivateFile;
import dev.banyan.overlay.engine.bulk.disk.ChangeWatch;
import dev.banyan.overlay.engine.bulk.disk.DirectFile;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.SparseFile;
import dev.banyan.overlay.files.release.manifest.DirectoryContent;
import dev.banyan.overlay.files.release.manifest.ManifestEntry;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Writes the files of an incoming directory, and notices if another program modifies one: by its change time while it is
 * incomplete, and by its size and modification time afterwards. Only incomplete files use memory. Blocking; thread-safe.
 */
final class PartialFiles {
    private final FileOpener opener;
    private final Map<String, Progress> incomplete = new ConcurrentHashMap<>();
    private volatile boolean foundForeignChange;

    private static final class Progress {
        private final ChangeWatch watch;
        private long writtenBytes;

        Progress(Path path) {
            watch = new ChangeWatch(path);
        }
    }

    PartialFiles(FileOpener opener) {
        this.opener = opener;
    }

    /** Writes a part of a file. The write that completes the file also sets its length, time and, usually, its mode. */
    void write(ManifestEntry file, Path path, long position, ByteBuf bytes) throws IOException {
        if (bytes.readableBytes() == file.sizeBytes()) {
            // Trailing zeros may be skipped as a hole, so only a file that ends with a zero needs to be extended.
            write(file, path, position, bytes, bytes.getByte(bytes.writerIndex() - 1) == 0);
            DirectoryFinisher.applyMetadataEarly(file, path);
            return;
        }
        Progress progress = incomplete.computeIfAbsent(file.path(), _ -> new Progress(path));
        synchronized (progress) {
            boolean isLast = progress.writtenBytes + bytes.readableBytes() >= file.sizeBytes();
            progress.watch.write(() -> write(file, path, position, bytes, isLast));
            progress.writtenBytes += bytes.readableBytes();
            if (isLast) {
                if (!progress.watch.isUntouched()) {
                    foundForeignChange = true;
                }
                DirectoryFinisher.applyMetadataEarly(file, path);
                incomplete.remove(file.path());
            }
        }
    }

    /** Does the I/O of one write, and returns a lower bound of the file's resulting length. */
    private long write(ManifestEntry file, Path path, long position, ByteBuf bytes, boolean extend) throws IOException {
        try (FileChannel channel = PrivateFile.open(path, opener);
                DirectFile direct = DirectFile.open(path, channel, position + bytes.readableBytes(), opener)) {
            if (file.sizeBytes() > DirectFile.CACHED_BYTES) {
                // The change time cannot reveal a modification during a write, so keep other programs out. Only direct
                // writes need this: they wait for the disk, so one is in progress for most of the transfer.
                ChangeWatch.setReadOnly(path);
            }
            SparseFile content = new SparseFile(direct, file.sizeBytes());
            long endBytes = content.writeAndGetMinLength(position, bytes);
            if (extend) {
                content.extendToFullLength();
            }
            return endBytes;
        }
    }

    /** Returns the lock to hold while reading a file, because the kernel's read-ahead must not start during a direct write. */
    Object lockOf(ManifestEntry file) {
        return Objects.requireNonNullElseGet(incomplete.get(file.path()), Object::new);
    }

    /** Whether there is no sign that another program has modified this file, or any file while it was incomplete. */
    boolean isUntouched(ManifestEntry file, Path path) throws IOException {
        Progress progress = incomplete.get(file.path());
        if (progress != null) {
            return !foundForeignChange && progress.watch.isUntouched();
        }
        FileStatus status = FileStatus.of(path);
        return !foundForeignChange
                && status.sizeBytes() == file.sizeBytes()
                && DirectoryContent.isSameModificationTime(file.modified(), status.modified());
    }
}

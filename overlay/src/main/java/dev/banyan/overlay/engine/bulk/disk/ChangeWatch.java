package dev.banyan.overlay.engine.bulk.disk;

import dev.banyan.overlay.base.platform.FileModes;
import dev.banyan.overlay.base.platform.FileStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/**
 * Detects whether another program has modified a partial copy, without reading the copy back, which would double the
 * disk I/O. The file's change time (ctime) reveals a modification between two of this node's writes, and its size
 * reveals a truncation. Neither reveals a modification during a write, so callers also protect a large file with {@link
 * #setReadOnly}. Blocking and thread-safe.
 */
public final class ChangeWatch {
    private final Path path;

    /** The change time after the last write; empty if the file did not exist. */
    private Optional<Instant> expectedChangeTime;

    private long minLengthBytes;
    private boolean modifiedByOthers;

    /** One of this node's writes. */
    @FunctionalInterface
    public interface Write {
        /** Performs the write, and returns a lower bound of the file's resulting length. */
        long run() throws IOException;
    }

    /** Starts to watch a file, which need not exist yet. */
    public ChangeWatch(Path path) {
        this.path = path;
        this.expectedChangeTime = changeTime();
    }

    /**
     * Keeps unprivileged programs from opening a file for writing. Channels that are already open can still write. The
     * final mode is set when the file is committed.
     */
    public static void setReadOnly(Path path) {
        try {
            FileModes.set(path, 0400);
        } catch (IOException e) {
            // The file system has no modes, or the file is gone. A missing file is reported at the commit.
        }
    }

    /** Runs a write, and records the resulting change time as the expected one. */
    public synchronized void write(Write write) throws IOException {
        modifiedByOthers = !isUntouched();
        minLengthBytes = Math.max(minLengthBytes, write.run());
        expectedChangeTime = changeTime();
        modifiedByOthers |= expectedChangeTime.isEmpty();
    }

    /** Whether nothing indicates that another program has modified the file. */
    public synchronized boolean isUntouched() {
        try {
            return !modifiedByOthers
                    && expectedChangeTime.equals(changeTime())
                    && (minLengthBytes == 0 || Files.size(path) >= minLengthBytes);
        } catch (IOException e) {
            return false;
        }
    }

    private Optional<Instant> changeTime() {
        try {
            return Optional.of(FileStatus.changeTime(path));
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}

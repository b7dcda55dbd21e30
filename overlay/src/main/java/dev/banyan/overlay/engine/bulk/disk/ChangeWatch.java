package dev.banyan.overlay.engine.bulk.disk;

import dev.banyan.overlay.base.platform.FileModes;
import dev.banyan.overlay.base.platform.FileStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/**
 * Guards a partial copy against other programs, because reading it back would double the disk's work. Its change time
 * shows a modification between two of this node's writes, and its size a truncation. Neither shows a modification during
 * a write, so the file is also made read-only once this node has opened it. Blocking and thread-safe.
 */
public final class ChangeWatch {
    private final Path path;

    /** The change time after the last write; empty if the file did not exist. */
    private Optional<Instant> expected;

    private long endBytes;
    private boolean touched;

    /** One of this node's writes. */
    @FunctionalInterface
    public interface Write {
        /** Returns the length that the file has at least afterwards. */
        long run() throws IOException;
    }

    /** Starts to watch a file, which need not exist yet. */
    public ChangeWatch(Path path) {
        this.path = path;
        this.expected = changed();
    }

    /**
     * Keeps unprivileged programs from opening a file for writing. Open channels still write; the commit sets the mode.
     */
    public static void setReadOnly(Path path) {
        try {
            FileModes.set(path, 0400);
        } catch (IOException e) {
            // The file system has no modes, or the file is gone, which the commit reports.
        }
    }

    /** Runs a write, and accepts the change time that it leaves. */
    public synchronized void write(Write write) throws IOException {
        touched = !isUntouched();
        endBytes = Math.max(endBytes, write.run());
        expected = changed();
        touched |= expected.isEmpty();
    }

    /** Whether nothing indicates that another program has modified the file. */
    public synchronized boolean isUntouched() {
        try {
            return !touched && expected.equals(changed()) && (endBytes == 0 || Files.size(path) >= endBytes);
        } catch (IOException e) {
            return false;
        }
    }

    private Optional<Instant> changed() {
        try {
            return Optional.of(FileStatus.changed(path));
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}

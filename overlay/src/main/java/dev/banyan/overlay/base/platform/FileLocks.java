package dev.banyan.overlay.base.platform;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;

/**
 * Locks that exclude other processes. On Windows, a lock also blocks reads of the locked range, so each lock covers one byte far beyond
 * any content. Such a lock still conflicts with the whole-file locks of earlier releases. A lock lasts until its
 * channel is closed. On POSIX systems, it also ends when the process closes any other channel of the file.
 */
public final class FileLocks {
    private static final long LOCKED_BYTE_OFFSET = 1L << 62;

    /** The result of an attempt to lock a file. */
    public enum Outcome {
        ACQUIRED,
        HELD_BY_THIS_PROCESS,
        HELD_BY_ANOTHER_PROCESS
    }

    private FileLocks() {}

    /** Locks a writable file, without waiting. */
    public static Outcome tryExclusive(FileChannel file) throws IOException {
        return tryAcquire(file, false);
    }

    /** Locks a readable file, without waiting. Other processes can take a shared lock too, but no other channel of this JVM can. */
    public static Outcome tryShared(FileChannel file) throws IOException {
        return tryAcquire(file, true);
    }

    /** Locks a writable file, and waits for other processes as long as necessary. The caller must ensure that no other thread of this JVM locks it. */
    public static void awaitExclusive(FileChannel file) throws IOException {
        file.lock(LOCKED_BYTE_OFFSET, 1, false);
    }

    private static Outcome tryAcquire(FileChannel file, boolean isShared) throws IOException {
        try {
            return file.tryLock(LOCKED_BYTE_OFFSET, 1, isShared) == null
                    ? Outcome.HELD_BY_ANOTHER_PROCESS
                    : Outcome.ACQUIRED;
        } catch (OverlappingFileLockException e) {
            return Outcome.HELD_BY_THIS_PROCESS;
        }
    }
}

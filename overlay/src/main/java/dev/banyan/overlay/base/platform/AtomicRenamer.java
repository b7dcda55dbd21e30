package dev.banyan.overlay.base.platform;

import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Renames files atomically, but not durably; {@link AtomicFile} adds durability. Windows refuses to replace an open file, so on Windows
 * a rename closes the {@linkplain #track tracked} handles of this process, and waits briefly for other programs, such as virus
 * scanners. Blocking; thread-safe.
 */
public final class AtomicRenamer {
    private static final int ATTEMPTS_MAX = 40;
    private static final Duration PAUSE = Duration.ofMillis(50);

    private static final AtomicRenamer SYSTEM = new AtomicRenamer(
            OperatingSystem.current(),
            (source, target) ->
                    Files.move(source, target, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING),
            PAUSE);

    /** One attempt to rename a file. Tests substitute an implementation that imitates Windows. */
    @FunctionalInterface
    public interface Rename {
        void apply(Path source, Path target) throws IOException;
    }

    private final boolean isBlockedByReaders;
    private final Rename rename;
    private final Duration pause;

    /** One element for each tracked file that is open; always empty except on Windows. */
    private final Set<Handle> handles = ConcurrentHashMap.newKeySet();

    /** @param pause the delay between two attempts to rename */
    public AtomicRenamer(OperatingSystem system, Rename rename, Duration pause) {
        this.isBlockedByReaders = system == OperatingSystem.WINDOWS;
        this.rename = rename;
        this.pause = pause;
    }

    /** The instance for this process. */
    public static AtomicRenamer system() {
        return SYSTEM;
    }

    /** Whether the operating system refuses to replace a file while a process has it open. */
    public boolean isBlockedByReaders() {
        return isBlockedByReaders;
    }

    /**
     * Registers a long-lived open file, so that {@link #move} can close it on Windows, even while its reader is still using it.
     *
     * @param path the current path of the file
     * @param file is closed when the returned handle is closed, or earlier if the file must be replaced
     */
    public Handle track(Path path, Closeable file) {
        Handle handle = new Handle(isBlockedByReaders ? realPath(path) : path, file);
        if (isBlockedByReaders) {
            handles.add(handle);
        }
        return handle;
    }

    /** An open file that is closed if it must be replaced. */
    public final class Handle implements Closeable {
        private final Path path;
        private final Closeable file;
        private volatile boolean wasClosedForRename;

        private Handle(Path path, Closeable file) {
            this.path = path;
            this.file = file;
        }

        public boolean wasClosedForRename() {
            return wasClosedForRename;
        }

        @Override
        public void close() throws IOException {
            handles.remove(this);
            file.close();
        }
    }

    /** Renames a file or tree within its file system. A file at the target is replaced. */
    public void move(Path source, Path target) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                closeHandles(target);
                rename.apply(source, target);
                return;
            } catch (FileSystemException e) {
                if (!mayBeInUse(e, target)) {
                    throw e;
                }
                if (attempt == ATTEMPTS_MAX) {
                    throw new InUseException(Files.exists(target, LinkOption.NOFOLLOW_LINKS) ? target : source, e);
                }
                pause();
            }
        }
    }

    /** A rename has failed on Windows, most likely because of another program. */
    public static final class InUseException extends IOException {
        private static final long serialVersionUID = 1L;

        private InUseException(Path file, FileSystemException cause) {
            super(
                    "another program has " + file + " open, or it is write-protected"
                            + (cause.getReason() == null
                                    ? ""
                                    : " (" + cause.getReason().strip() + ")")
                            + "; close the file or make it writable, and try again",
                    cause);
        }
    }

    /** Java reports a Windows sharing violation as a plain {@link FileSystemException}, not as a subclass. */
    private boolean mayBeInUse(FileSystemException failure, Path target) {
        return isBlockedByReaders
                && (failure instanceof AccessDeniedException || failure.getClass() == FileSystemException.class)
                && !Files.isDirectory(target, LinkOption.NOFOLLOW_LINKS);
    }

    private void closeHandles(Path target) throws IOException {
        if (handles.isEmpty()) {
            return;
        }
        Path real = realPath(target);
        for (Handle handle : handles) {
            if (handle.path.equals(real)) {
                handle.wasClosedForRename = true;
                handle.close();
            }
        }
    }

    private static Path realPath(Path path) {
        try {
            return path.toRealPath();
        } catch (IOException missing) {
            return path.toAbsolutePath().normalize();
        }
    }

    private void pause() throws InterruptedIOException {
        try {
            Thread.sleep(pause);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting to replace a file");
        }
    }
}

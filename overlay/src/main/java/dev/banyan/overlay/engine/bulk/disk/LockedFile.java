package dev.banyan.overlay.engine.bulk.disk;

import dev.banyan.overlay.base.platform.FileLocks;
import dev.banyan.overlay.base.platform.PrivateFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A temporary file that is open for exclusive writing. Thread-safe.
 *
 * <p>A file lock excludes other processes. Under POSIX, a process loses the lock as soon as it closes any channel of
 * the file, so this class also tracks the paths that this JVM has open, and admits only one writer for each.
 */
public final class LockedFile implements Closeable {
    private static final Set<Path> PATHS_IN_USE = ConcurrentHashMap.newKeySet();

    private final Path canonicalPath;
    private final FileChannel channel;
    private volatile Closeable secondChannel = () -> {};
    private boolean isRegistered = true;

    private LockedFile(Path canonicalPath, FileChannel channel) {
        this.canonicalPath = canonicalPath;
        this.channel = channel;
    }

    /**
     * Opens or creates the file, and makes it readable only by this node's user.
     *
     * @param path the file's path; its directory must exist
     * @return empty if another writer holds the file
     * @throws StoreException if the file cannot be opened or locked
     */
    public static Optional<LockedFile> open(Path path, FileOpener opener) throws StoreException {
        Path canonicalPath = canonicalPathOf(path);
        if (!PATHS_IN_USE.add(canonicalPath)) {
            return Optional.empty();
        }
        FileChannel channel;
        try {
            channel = PrivateFile.open(path, opener);
        } catch (IOException e) {
            PATHS_IN_USE.remove(canonicalPath);
            throw StoreException.of("create", path, e);
        }
        LockedFile file = new LockedFile(canonicalPath, channel);
        try {
            if (file.lock(path)) {
                PrivateFile.restrictToOwner(path);
                return Optional.of(file);
            }
            file.close();
            return Optional.empty();
        } catch (IOException e) {
            throw file.closeAfterFailure(StoreException.of("lock", path, e));
        }
    }

    /** Whether this JVM has the file open; also true if the real path of its directory cannot be resolved. */
    static boolean isOpen(Path path) {
        try {
            return PATHS_IN_USE.contains(canonicalPathOf(path));
        } catch (StoreException e) {
            return true;
        }
    }

    /** Returns the path with its directory resolved, so that all routes to the directory give the same result. */
    private static Path canonicalPathOf(Path path) throws StoreException {
        try {
            Path directory = path.toAbsolutePath().getParent();
            return directory == null ? path : directory.toRealPath().resolve(path.getFileName());
        } catch (IOException e) {
            throw StoreException.of("find the directory of", path, e);
        }
    }

    private boolean lock(Path path) throws IOException {
        // The lock is held until the channel closes. Check the path as well, because the file may have been renamed or
        // removed between opening and locking it.
        return FileLocks.tryExclusive(channel) == FileLocks.Outcome.ACQUIRED
                && Files.exists(path, LinkOption.NOFOLLOW_LINKS);
    }

    public FileChannel channel() {
        return channel;
    }

    /** Registers a second channel of the file, to be closed by {@link #close}. Closing it earlier would release the lock. */
    void alsoClose(Closeable other) {
        secondChannel = other;
    }

    private synchronized void unregister() {
        if (isRegistered) {
            isRegistered = false;
            PATHS_IN_USE.remove(canonicalPath);
        }
    }

    /** Closes the file, which releases the lock. Repeated calls do nothing. */
    @Override
    public void close() throws IOException {
        try (channel) {
            secondChannel.close();
        } finally {
            // Unregister the path only after closing. Otherwise another thread could open and lock the
            // file first, and closing this channel would release that thread's lock.
            unregister();
        }
    }

    /** Closes the file because of a failure, and returns that failure. */
    StoreException closeAfterFailure(StoreException failure) {
        try {
            close();
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
        return failure;
    }
}

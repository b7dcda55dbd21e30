package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.base.storage.DurableBackup;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Copies a running store's database to a new file, which gets its final name once it is verified. Thread-safe. */
final class StoreBackup {
    private static final Logger LOG = LoggerFactory.getLogger(StoreBackup.class);

    /** The store ID in a backup. Each store that is restored from it gets a new ID. */
    static final long NO_ID = 0;

    private final StoreHost host;
    private final StoreFile file;
    private final StoreVolume volume;
    private final StoreThread storeThread;
    private final AtomicBoolean running = new AtomicBoolean();

    StoreBackup(StoreHost host, StoreFile file, StoreVolume volume, StoreThread storeThread) {
        this.host = host;
        this.file = file;
        this.volume = volume;
        this.storeThread = storeThread;
    }

    /** @param target an absolute path that does not exist */
    CompletableFuture<DurableBackup> writeTo(Path target) {
        if (!running.compareAndSet(false, true)) {
            return CompletableFuture.failedFuture(
                    new OverlayException("another backup of this store is running; wait until it has ended"));
        }
        return CompletableFuture.supplyAsync(() -> copy(target), storeThread::executeExclusive)
                .thenApplyAsync(partial -> verifyAndRename(partial, target), host.blockingExecutor())
                .whenComplete((_, _) -> running.set(false));
    }

    private Path copy(Path target) {
        Path partial = Path.of(target + ".partial");
        try {
            Sqlite source = file.connection();
            checkTarget(target, source.sizeBytes());
            checkAbsent(partial);
            AtomicFile.at(partial).withPermissions("rw-------").write(new byte[0]);
            try (FileChannel copy = FileChannel.open(partial, StandardOpenOption.WRITE)) {
                source.backup(partial, () -> {
                    // Sync after each step, because one long sync at the end would stall the store throughout.
                    copy.force(false);
                    storeThread.runPending();
                });
            } catch (IOException | SQLException | RuntimeException e) {
                discard(partial);
                throw e;
            }
            return partial;
        } catch (IOException | SQLException e) {
            throw failure(target, e);
        }
    }

    private void checkTarget(Path target, long bytes) throws IOException {
        checkAbsent(target);
        Path directory = Objects.requireNonNull(target.getParent());
        if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
            throw new IOException(directory + " is not a directory that the node can write to");
        }
        long spareBytes = volume.spaceOf(directory).spareBytes();
        if (spareBytes < bytes) {
            throw new IOException("it needs " + bytes + " bytes, but the disk has " + Math.max(0, spareBytes)
                    + " beyond banyan.storage.reserve; name a file on another disk");
        }
    }

    private static void checkAbsent(Path path) throws IOException {
        if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            throw new IOException(path + " exists; remove it, or name another file");
        }
    }

    private DurableBackup verifyAndRename(Path partial, Path target) {
        try {
            long messages;
            try (Sqlite copy = new Sqlite(partial)) {
                String verdict = copy.query("PRAGMA quick_check(1)", row -> row.getString(1))
                        .getFirst();
                if (!verdict.equals("ok")) {
                    throw new IOException("the copy is damaged (" + verdict.replace('\n', ' ')
                            + "); check this node's disks, and back up another store");
                }
                new StoreCounters(copy).set("id", NO_ID);
                messages = copy.queryLong("SELECT sum(messages) FROM streams");
                copy.truncateWal();
            }
            checkAbsent(target);
            AtomicFile.at(target).moveFrom(partial);
            return new DurableBackup(target.toString(), messages, Files.size(target));
        } catch (IOException | SQLException e) {
            discard(partial);
            throw failure(target, e);
        }
    }

    private static void discard(Path partial) {
        try {
            Files.deleteIfExists(Sqlite.walOf(partial));
            Files.deleteIfExists(partial);
        } catch (IOException e) {
            LOG.warn("cannot delete the incomplete backup {}: {}", partial, e.toString());
        }
    }

    private static OverlayException failure(Path target, Exception e) {
        return new OverlayException("cannot back up the store to " + target + ": " + e.getMessage(), e);
    }
}

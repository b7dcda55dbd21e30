package dev.banyan.overlay.files.release.receive;

import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.base.platform.FileSystemSync;
import dev.banyan.overlay.base.platform.OperatingSystem;
import dev.banyan.overlay.base.platform.RawNames;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.files.release.manifest.ManifestEntry;
import dev.banyan.overlay.files.release.manifest.ManifestIndex;
import dev.banyan.overlay.files.release.manifest.ManifestReader;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a directory and all its files durable. Java can sync only file by file, which takes milliseconds each (measured: 54 s for 20,000
 * files, against 0.5 s for 3,000 at once). For more than a few files, this class therefore runs the {@code sync}
 * program ({@link FileSystemSync}), if available.
 */
final class RecursiveSync {
    private static final Logger LOG = LoggerFactory.getLogger(RecursiveSync.class);
    private static final int INDIVIDUAL_SYNCS_MAX = 32;
    private static final int SYNC_TIMEOUT_MINUTES = 30;

    /** A background sync starts after this many bytes. Without it, the final sync would flush 30 s of writes. */
    private static final long BACKGROUND_SYNC_BYTES = 32 << 20;

    /** The minimum interval between background syncs, which also flush the files of other programs. */
    private static final long BACKGROUND_SYNC_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Path root;
    private final FileOpener opener;
    private long unsyncedBytes;
    private long lastSyncStartNanos = System.nanoTime();

    private @Nullable Process syncProcess;

    /** The {@code sync} program is missing or has failed. The kernel reports a write error only once, so a retry proves nothing. */
    private boolean syncProgramFailed;

    RecursiveSync(Path root, FileOpener opener) {
        this.root = root;
        this.opener = opener;
    }

    /** Counts bytes that were written to the files, and starts a background sync if one is due. Does not wait; any thread. */
    synchronized void onBytesWritten(int bytes) {
        unsyncedBytes += bytes;
        boolean due = unsyncedBytes >= BACKGROUND_SYNC_BYTES
                && System.nanoTime() - lastSyncStartNanos >= BACKGROUND_SYNC_INTERVAL_NANOS;
        if (due && (syncProcess == null || !syncProcess.isAlive())) {
            startProgram();
        }
    }

    void syncAll(ManifestIndex index) throws IOException {
        if (index.entryCount() <= INDIVIDUAL_SYNCS_MAX || !syncFileSystem()) {
            ManifestReader entries = index.newReader();
            while (entries.hasNext()) {
                ManifestEntry entry = entries.next();
                Path path = root.resolve(RawNames.toPath(entry.path()));
                if (entry.kind() == ManifestEntry.Kind.DIRECTORY) {
                    AtomicFile.syncDirectory(path, opener);
                } else if (entry.kind() == ManifestEntry.Kind.FILE) {
                    try (FileChannel file = opener.openNoFollow(path)) {
                        file.force(true);
                    }
                }
            }
        }
    }

    private synchronized boolean syncFileSystem() {
        startProgram();
        awaitProgram();
        return !syncProgramFailed;
    }

    private void startProgram() {
        awaitProgram();
        if (syncProgramFailed) {
            return;
        }
        unsyncedBytes = 0;
        lastSyncStartNanos = System.nanoTime();
        try {
            syncProcess = FileSystemSync.start(OperatingSystem.current(), root).orElse(null);
            syncProgramFailed = syncProcess == null;
        } catch (IOException e) {
            LOG.debug("cannot run 'sync' for {}", root, e);
            syncProgramFailed = true;
        }
    }

    private void awaitProgram() {
        Process sync = syncProcess;
        if (sync == null) {
            return;
        }
        syncProcess = null;
        try {
            syncProgramFailed |= !sync.waitFor(SYNC_TIMEOUT_MINUTES, TimeUnit.MINUTES) || sync.exitValue() != 0;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            syncProgramFailed = true;
        } finally {
            sync.destroyForcibly();
        }
    }
}

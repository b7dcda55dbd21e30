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
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a directory and all its files durable. Java can sync only file by file, which takes milliseconds each (measured: 54 s for 20,000
 * files, against 0.5 s for 3,000 at once). For more than a few files, it therefore runs {@link FileSystemSync} where there is one.
 */
final class RecursiveSync {
    private static final Logger LOG = LoggerFactory.getLogger(RecursiveSync.class);
    private static final Set<OpenOption> READ = Set.of(StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS);
    private static final int ONE_BY_ONE_MAX = 32;
    private static final int MINUTES_MAX = 30;

    /** The system writes to disk after so many bytes. By itself it would keep half a minute of them for the end. */
    private static final long BEHIND_BYTES = 32 << 20;

    /** But not more often, since it writes the files of other programs too. */
    private static final long BEHIND_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Path root;
    private final FileOpener opener;
    private long unsyncedBytes;
    private long beganNanos = System.nanoTime();

    private @Nullable Process running;

    /** There is no such program, or a run has failed. The system tells of a failed write once, so a later run would prove nothing. */
    private boolean failed;

    RecursiveSync(Path root, FileOpener opener) {
        this.root = root;
        this.opener = opener;
    }

    /** So many bytes more are in the tree's files. Does not wait for the disk; any thread. */
    synchronized void wrote(int bytes) {
        unsyncedBytes += bytes;
        boolean due = unsyncedBytes >= BEHIND_BYTES && System.nanoTime() - beganNanos >= BEHIND_NANOS;
        if (due && (running == null || !running.isAlive())) {
            startProgram();
        }
    }

    /** Waits until all of the tree is on disk. */
    void await(ManifestIndex index) throws IOException {
        if (index.entries() <= ONE_BY_ONE_MAX || !allAtOnce()) {
            ManifestReader entries = index.read();
            while (entries.hasNext()) {
                ManifestEntry entry = entries.next();
                Path path = root.resolve(RawNames.toPath(entry.path()));
                if (entry.kind() == ManifestEntry.Kind.DIRECTORY) {
                    AtomicFile.syncDirectory(path, opener);
                } else if (entry.kind() == ManifestEntry.Kind.FILE) {
                    try (FileChannel file = opener.open(path, READ)) {
                        file.force(true);
                    }
                }
            }
        }
    }

    private synchronized boolean allAtOnce() {
        startProgram();
        awaitProgram();
        return !failed;
    }

    private void startProgram() {
        awaitProgram();
        if (failed) {
            return;
        }
        unsyncedBytes = 0;
        beganNanos = System.nanoTime();
        try {
            running = FileSystemSync.start(OperatingSystem.current(), root).orElse(null);
            failed = running == null;
        } catch (IOException e) {
            LOG.debug("cannot run 'sync' for {}", root, e);
            failed = true;
        }
    }

    private void awaitProgram() {
        Process sync = running;
        if (sync == null) {
            return;
        }
        running = null;
        try {
            failed |= !sync.waitFor(MINUTES_MAX, TimeUnit.MINUTES) || sync.exitValue() != 0;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            failed = true;
        } finally {
            sync.destroyForcibly();
        }
    }
}

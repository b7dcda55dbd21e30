package dev.banyan.overlay.files.release.store;

import dev.banyan.overlay.files.release.core.VersionHistory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the old versions of a directory that exceed its retention limit. Any thread.
 *
 * @param clock a wall clock, because it is compared with file times
 * @param disk runs the deletions; may reject a task
 * @param discardedNames {@code banyan.storage.discard}: files that were added to a version are saved before the version is
 *     deleted, unless they have one of these names
 */
public record Pruning(InstantSource clock, Executor disk, Pins pins, List<String> discardedNames) {
    private static final Logger LOG = LoggerFactory.getLogger(Pruning.class);
    /** The later pruning runs this long after the end of the grace period for which a replaced version is kept. */
    private static final Duration SLACK = Duration.ofSeconds(5);

    /** The directories with an old version that a process still uses. Each has exactly one retry scheduled. */
    private static final Set<Path> IN_USE = ConcurrentHashMap.newKeySet();

    /** Prunes in the background, now and after the grace period, so that no transfer waits for a slow deletion. */
    public void schedule(Versions versions) {
        disk.execute(() -> run(versions));
        runLater(versions);
    }

    /** Prunes on this thread, which blocks, and again in the background after the grace period. */
    public void runNowAndLater(Versions versions) {
        run(versions);
        runLater(versions);
    }

    private void runLater(Versions versions) {
        afterGracePeriod(() -> disk.execute(() -> run(versions)));
    }

    private static void afterGracePeriod(Runnable task) {
        CompletableFuture.delayedExecutor(
                        VersionHistory.PRUNING_GRACE.plus(SLACK).toSeconds(), TimeUnit.SECONDS, Runnable::run)
                .execute(task);
    }

    private void run(Versions versions) {
        try {
            if (!versions.prune(clock.instant(), pins, discardedNames) && IN_USE.add(versions.target())) {
                afterGracePeriod(() -> {
                    IN_USE.remove(versions.target());
                    disk.execute(() -> run(versions));
                });
            }
        } catch (IOException e) {
            LOG.warn("cannot prune the previous versions of {}: {}", versions.target(), e.toString());
        }
    }
}

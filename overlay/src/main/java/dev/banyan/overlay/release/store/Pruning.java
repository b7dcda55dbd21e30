package dev.banyan.overlay.release.store;

import dev.banyan.overlay.release.core.History;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes surplus versions when they are due. Any thread.
 *
 * @param clock wall clock, as that of the file system
 * @param disk runs the deletions; may refuse
 */
public record Pruning(InstantSource clock, Executor disk, Pins pins) {
    private static final Logger LOG = LoggerFactory.getLogger(Pruning.class);
    /** A version is pruned this much later than it may be. */
    private static final Duration SLACK = Duration.ofSeconds(5);

    /** Prunes in the background, because a large version takes long and a transfer must not wait for that. */
    public void schedule(Versions versions) {
        disk.execute(() -> run(versions));
        runLater(versions);
    }

    /** Blocking. */
    public void runNowAndLater(Versions versions) {
        run(versions);
        runLater(versions);
    }

    /** Says what the versions that await pruning take and when they go; empty if there are none. Blocking. */
    public Optional<String> describeSurplus(Versions versions) throws IOException {
        List<StoredVersion> surplus = new ArrayList<>(versions.surplus(pins));
        surplus.sort(Comparator.comparing(StoredVersion::lastUse));
        if (surplus.isEmpty()) {
            return Optional.empty();
        }
        long bytes = surplus.stream()
                .mapToLong(version -> version.metadata().contentBytes())
                .sum();
        Instant due =
                surplus.get(surplus.size() - 1).lastUse().plus(History.GRACE).plus(SLACK);
        long minutes = Math.max(0, Duration.between(clock.instant(), due).toMinutes()) + 1;
        return Optional.of(
                bytes + " are used by " + surplus.size() + " previous version" + (surplus.size() == 1 ? "" : "s")
                        + ", pruned within " + minutes + " min; send again then, or delete the oldest: "
                        + surplus.get(0).directory());
    }

    private void runLater(Versions versions) {
        long seconds = History.GRACE.plus(SLACK).toSeconds();
        CompletableFuture.delayedExecutor(seconds, TimeUnit.SECONDS, disk).execute(() -> run(versions));
    }

    private void run(Versions versions) {
        try {
            versions.sweep(clock.instant(), pins);
        } catch (IOException e) {
            LOG.warn("cannot prune the previous versions of {}: {}", versions.target(), e.toString());
        }
    }
}

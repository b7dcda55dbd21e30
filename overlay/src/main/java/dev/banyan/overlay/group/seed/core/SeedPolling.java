package dev.banyan.overlay.group.seed.core;

import dev.banyan.tree.backoff.Backoff;
import dev.banyan.tree.protocol.TreeProtocol;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Schedules the {@link SeedMessage.Check}s that tell an edge node without a group whether a seed would admit it. */
final class SeedPolling {
    /** Most nodes join a group within the first delay, and never send a check. */
    private static final Backoff BACKOFF = Backoff.of(Duration.ofMillis(500), Duration.ofSeconds(10));

    /** The sequence number of the latest check, by configured seed. */
    private final Map<String, Long> latestSequenceBySeed = new TreeMap<>();

    private long intervalNanos = BACKOFF.firstNanos();
    private long dueNanos = TreeProtocol.NEVER;

    void start(long nowNanos) {
        dueNanos = nowNanos + intervalNanos;
    }

    void seedsChanged(long nowNanos) {
        latestSequenceBySeed.clear();
        if (isStarted()) {
            dueNanos = nowNanos;
        }
    }

    boolean isStarted() {
        return dueNanos != TreeProtocol.NEVER;
    }

    long nextWakeNanos() {
        return dueNanos;
    }

    boolean startRoundIfDue(long nowNanos) {
        if (nowNanos < dueNanos) {
            return false;
        }
        intervalNanos = BACKOFF.nextNanos(intervalNanos);
        dueNanos = nowNanos + intervalNanos;
        return true;
    }

    void recordCheck(long sequence, String seed) {
        latestSequenceBySeed.put(seed, sequence);
    }

    /** Returns the seed whose latest check had that sequence number. */
    Optional<String> seedOf(long sequence) {
        return latestSequenceBySeed.entrySet().stream()
                .filter(entry -> entry.getValue() == sequence)
                .map(Map.Entry::getKey)
                .findFirst();
    }
}

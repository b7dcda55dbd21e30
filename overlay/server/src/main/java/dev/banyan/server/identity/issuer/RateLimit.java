package dev.banyan.server.identity.issuer;

import dev.banyan.overlay.base.BoundedMap;
import java.time.Duration;
import java.util.Map;

/**
 * Limits the rate of events for each key, such as the failed requests from one address, with a token bucket (GCRA). Not thread-safe.
 */
final class RateLimit {
    private static final int KEYS_MAX = 10_000;

    private final int burst;
    private final long intervalNanos;

    /** By key, the time at which its bucket is full again; the key with the oldest last event is first. */
    private final Map<String, Long> fullAtNanos = new BoundedMap<>(KEYS_MAX);

    /** Allows a burst of events, and then one per interval. */
    RateLimit(int burst, Duration interval) {
        this.burst = burst;
        this.intervalNanos = interval.toNanos();
    }

    /** Whether the key's bucket is empty, so that one more event would exceed the limit. */
    boolean isExceeded(String key, long nowNanos) {
        return fullAtNanos.getOrDefault(key, nowNanos) - nowNanos > (burst - 1) * intervalNanos;
    }

    void recordEvent(String key, long nowNanos) {
        Long before = fullAtNanos.remove(key);
        fullAtNanos.put(key, (before == null || before - nowNanos < 0 ? nowNanos : before) + intervalNanos);
    }
}

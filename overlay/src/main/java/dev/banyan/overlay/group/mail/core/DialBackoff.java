package dev.banyan.overlay.group.mail.core;

import dev.banyan.overlay.base.BoundedMap;
import dev.banyan.tree.backoff.Backoff;
import java.time.Duration;
import java.util.Map;
import java.util.random.RandomGenerator;

/** Randomised exponential back-off for peers whose last dial failed. */
final class DialBackoff {
    /** Up to 8 s, so that a healed partition is noticed soon. */
    private static final Backoff BACKOFF = Backoff.of(Duration.ofMillis(250), Duration.ofSeconds(8));

    private static final int PEERS_MAX = 256;

    private record Failure(long incarnation, long waitNanos, long untilNanos) {}

    private final RandomGenerator random;

    /** In the order of each route's last failure, oldest first. */
    private final Map<Route, Failure> failures = new BoundedMap<>(PEERS_MAX);

    DialBackoff(RandomGenerator random) {
        this.random = random;
    }

    /** Whether the peer may be dialled now. The back-off does not apply to a newer incarnation of the peer. */
    boolean allows(long nowNanos, Route route, long incarnation) {
        Failure failure = failures.get(route);
        return failure == null || nowNanos >= failure.untilNanos() || incarnation > failure.incarnation();
    }

    void dialFailed(long nowNanos, Route route, long incarnation) {
        Failure before = failures.remove(route);
        long wait = BACKOFF.nextNanos(before == null ? 0 : before.waitNanos());
        long newest = before == null ? incarnation : Math.max(incarnation, before.incarnation());
        failures.put(route, new Failure(newest, wait, nowNanos + wait / 2 + random.nextLong(wait / 2)));
    }

    void reset(Route route) {
        failures.remove(route);
    }
}

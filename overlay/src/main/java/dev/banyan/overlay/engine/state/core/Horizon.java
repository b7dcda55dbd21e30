package dev.banyan.overlay.engine.state.core;

import java.util.concurrent.TimeUnit;

/**
 * The highest lives and stamps that a node with certificates accepts. They are far beyond any honest value, and advance with the clock, so
 * whatever a member has claimed can be superseded a moment later.
 */
final class Horizon {
    /** About 139 years. Lives start as times in milliseconds. */
    private static final long AHEAD_MILLIS = 1L << 42;

    /** Clocks differ, but an owner must accept every presence that others accept, and the others must accept the owner's refutation. */
    private static final long SKEW_MILLIS = TimeUnit.HOURS.toMillis(1);

    private Horizon() {}

    static boolean admits(Presence presence, boolean isOwn, long nowMillis) {
        long limit = nowMillis + AHEAD_MILLIS + (isOwn ? SKEW_MILLIS : 0);
        return presence.stamp() <= limit && presence.life() >= 0 && presence.life() <= limit;
    }

    static boolean admits(Entry entry, long nowMillis) {
        return entry.life() <= nowMillis + AHEAD_MILLIS + 2 * SKEW_MILLIS
                && (entry.seal().isPresent() || entry.number() <= Long.MAX_VALUE / 2);
    }
}

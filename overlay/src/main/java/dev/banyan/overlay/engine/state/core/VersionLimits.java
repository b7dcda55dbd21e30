package dev.banyan.overlay.engine.state.core;

import java.util.concurrent.TimeUnit;

/**
 * Upper limits on the versions ({@link Entry#life}, {@link Presence#stamp}) that a node with certificates accepts. The limits are far beyond
 * any honest value and advance with the clock, so any version that a member claims can be superseded a moment later.
 */
final class VersionLimits {
    /** How far a version may exceed the clock: about 139 years. An entry's life starts as a Unix time in ms. */
    private static final long AHEAD_MILLIS = 1L << 42;

    /**
     * Allows for clock skew. Added once for a presence about this node, because this node must accept every such
     * presence that other nodes accept. Added twice for an entry, so that other nodes accept the entry with which its
     * owner overrides such a presence.
     */
    private static final long SKEW_MILLIS = TimeUnit.HOURS.toMillis(1);

    private VersionLimits() {}

    static boolean admits(Presence presence, boolean isAboutThisNode, long nowMillis) {
        long limit = nowMillis + AHEAD_MILLIS + (isAboutThisNode ? SKEW_MILLIS : 0);
        return presence.stamp() <= limit && presence.life() >= 0 && presence.life() <= limit;
    }

    static boolean admits(Entry entry, long nowMillis) {
        return entry.life() <= nowMillis + AHEAD_MILLIS + 2 * SKEW_MILLIS
                && (entry.seal().isPresent() || entry.number() <= Long.MAX_VALUE / 2);
    }
}

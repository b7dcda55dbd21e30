package dev.banyan.overlay.topic.store;

import java.util.concurrent.TimeUnit;

/**
 * How far a store has copied the marks of the other stores of its topics. Until then, the order of its messages can still change.
 *
 * @param online a stamp up to which it has the marks of those that respond
 * @param all the same for all of them; 0 if one is offline
 */
record PeerProgress(long online, long all) {
    static final PeerProgress NONE = new PeerProgress(0, 0);

    /** Messages that a store receives late, after an outage, have this long to get their proper place. */
    private static final long WAIT_MICROS_MAX = TimeUnit.SECONDS.toMicros(10);

    /** Returns the stamp up to which the order is taken as final. */
    long orderedUpTo(long nowStamp) {
        return Math.max(all, nowStamp - WAIT_MICROS_MAX);
    }
}

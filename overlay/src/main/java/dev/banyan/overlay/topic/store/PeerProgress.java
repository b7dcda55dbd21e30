package dev.banyan.overlay.topic.store;

import java.util.concurrent.TimeUnit;

/**
 * The stamps up to which a store has copied the {@link StoreLog} of its peers. The stored order of messages with later
 * stamps can still change.
 *
 * @param responsive the lowest stamp reached among the responsive stores
 * @param all the lowest stamp reached among all stores; 0 if any store is offline or may be undiscovered
 */
record PeerProgress(long responsive, long all) {
    static final PeerProgress NONE = new PeerProgress(0, 0);

    /** How long to wait at most for a peer's marks before the order is taken as final without them. */
    private static final long WAIT_MICROS_MAX = TimeUnit.SECONDS.toMicros(10);

    /** Returns the stamp up to which the order is taken as final. */
    long finalOrderStamp(long nowStamp) {
        return Math.max(all, nowStamp - WAIT_MICROS_MAX);
    }
}

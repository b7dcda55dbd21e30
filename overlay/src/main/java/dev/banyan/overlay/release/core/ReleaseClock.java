package dev.banyan.overlay.release.core;

/**
 * Hybrid logical clock that orders releases and rollbacks (Kulkarni et al. 2014). A reading is later than every reading that the node has
 * observed, so wall clocks only order commands whose senders could not learn of each other. Not thread-safe.
 */
public final class ReleaseClock {
    private long latestMillis;

    /** Takes note of another node's reading. */
    public void observe(long millis) {
        latestMillis = Math.max(latestMillis, millis);
    }

    /** The highest reading observed or issued; 0 if there is none. */
    public long latestMillis() {
        return latestMillis;
    }

    /** Issues the reading for a new release or rollback. */
    public long next(long wallMillis) {
        latestMillis = Math.max(wallMillis, latestMillis == Long.MAX_VALUE ? latestMillis : latestMillis + 1);
        return latestMillis;
    }
}

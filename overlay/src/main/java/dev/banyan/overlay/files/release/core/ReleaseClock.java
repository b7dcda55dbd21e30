package dev.banyan.overlay.files.release.core;

import java.time.Duration;

/**
 * Hybrid logical clock that orders releases, rollbacks and single files (Kulkarni et al. 2014). A new reading is later
 * than every reading that the node has observed, so wall clocks only order commands whose senders could not learn of
 * each other. Thread-safe.
 */
public final class ReleaseClock {
    /**
     * A reading's maximum lead over the wall clock. The limit thus rises with time. If it were absolute, a reading at
     * the limit would have no plausible successor.
     */
    private static final Duration AHEAD_MAX = Duration.ofDays(365_000);

    private long latestMillis;

    /** Whether a reading can come from a working node. Implausible readings are ignored or rejected, so that no member can exhaust the clock. */
    public static boolean isPlausible(long millis, long wallMillis) {
        return millis >= 0 && millis <= wallMillis + AHEAD_MAX.toMillis();
    }

    /** Records another node's reading, if it is plausible. */
    public synchronized void observe(long millis, long wallMillis) {
        if (isPlausible(millis, wallMillis)) {
            latestMillis = Math.max(latestMillis, millis);
        }
    }

    /** The highest reading observed or issued; 0 if there is none. */
    public synchronized long latestMillis() {
        return latestMillis;
    }

    /** Issues the reading for a new release, rollback or single file. */
    public synchronized long next(long wallMillis) {
        latestMillis = Math.max(wallMillis, latestMillis + 1);
        return latestMillis;
    }
}

package dev.banyan.overlay.files.release.core;

/**
 * The persisted high-water mark of a {@link ReleaseClock}, which keeps that clock from going backwards in a restart.
 * Most readings need no new mark, because the wall clock will be past them by the time the node has restarted. A new
 * mark is due for a reading that is well ahead of the wall clock, and once a minute in case the wall clock is set back.
 *
 * <p>Readings can still go backwards if the wall clock is set back by less than a minute, to a time after the mark.
 *
 * @param millis an upper bound of all readings before the mark was made
 * @param wallMillis the wall-clock time at which the mark was made
 */
public record ClockMark(long millis, long wallMillis) {
    /** The mark of a node that has stored none. */
    public static final ClockMark NONE = new ClockMark(0, 0);

    /** How far a reading may be ahead of the wall clock without a mark. Shorter than a restart, and longer than normal clock skew. */
    private static final long SLACK_MILLIS = 250;

    /** How long after a mark was made the readings that follow the wall clock need no new mark. */
    private static final long INTERVAL_MILLIS = 60_000;

    /**
     * Creates a mark for the highest reading. If that reading is more than {@link #SLACK_MILLIS} ahead of the wall
     * clock, the next readings follow 1 ms apart, so the slack is added to cover them too.
     */
    public static ClockMark of(long readingMillis, long wallMillis) {
        boolean isAhead = readingMillis > wallMillis + SLACK_MILLIS;
        return new ClockMark(isAhead ? readingMillis + SLACK_MILLIS : readingMillis, wallMillis);
    }

    /** Whether a reading can be used without storing a new mark. */
    public boolean covers(long readingMillis, long nowMillis) {
        return readingMillis <= millis
                || (readingMillis <= nowMillis + SLACK_MILLIS && readingMillis <= wallMillis + INTERVAL_MILLIS);
    }

    /**
     * The reading at which a restarted clock continues. Readings in the minute after the mark might not have been
     * stored, so the clock skips the elapsed part of that minute, or all of it if the wall clock was set back to before
     * the mark.
     */
    public long resumeMillis(long nowMillis) {
        if (equals(NONE)) {
            return 0;
        }
        long endMillis = wallMillis + INTERVAL_MILLIS;
        return Math.max(millis, nowMillis < wallMillis ? endMillis : Math.min(nowMillis, endMillis));
    }
}

package dev.banyan.overlay.files.release.core;

/**
 * The persisted high-water mark of a {@link ReleaseClock}. Most readings need no mark, because the wall clock has passed them after a restart. A mark is
 * due for a reading that is ahead of the wall clock, and once a minute in case the wall clock is set back.
 *
 * <p>One case is not covered: a wall clock that is set back by less than a minute, to a time after the mark was made.
 *
 * @param millis no reading up to the time of the mark was higher
 * @param wallMillis the wall clock at that time
 */
public record ClockMark(long millis, long wallMillis) {
    /** The mark of a node that has stored none. */
    public static final ClockMark NONE = new ClockMark(0, 0);

    /** How far a reading may be ahead of the wall clock without a mark. Shorter than a restart, and longer than normal clock skew. */
    private static final long SLACK_MILLIS = 250;

    /** How far readings may pass the time of the mark while they follow the wall clock. */
    private static final long INTERVAL_MILLIS = 60_000;

    /** A mark for the highest reading so far. If the clock is far ahead, the mark also covers its next readings, which are 1 ms apart. */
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
     * The reading at which a restarted clock continues. It skips the elapsed part of the minute after the mark, or the whole minute
     * if the wall clock was set back.
     */
    public long resumeMillis(long nowMillis) {
        if (equals(NONE)) {
            return 0;
        }
        long endMillis = wallMillis + INTERVAL_MILLIS;
        return Math.max(millis, nowMillis < wallMillis ? endMillis : Math.min(nowMillis, endMillis));
    }
}

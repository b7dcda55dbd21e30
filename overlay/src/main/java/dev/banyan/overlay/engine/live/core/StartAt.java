package dev.banyan.overlay.engine.live.core;

/**
 * The position at which a subscription starts in the existing streams of its topic. Streams that are opened later are
 * read from their beginning.
 *
 * <p>A specific message number applies to each existing stream that had reached message {@code number - 1} when the
 * subscription started. A shorter stream is read from its beginning, because the number is assumed to be meant for
 * another stream. The number applies to a shorter stream in two cases only: this node cannot tell how long the stream
 * was when the subscription started, or the stream has ended and has no message published since that start.
 *
 * @param number the number of the first message wanted, or the special value of {@link #EARLIEST} or {@link #LATEST}
 */
public record StartAt(long number) {
    private static final long EARLIEST_NUMBER = 0;
    private static final long LATEST_NUMBER = Long.MAX_VALUE;

    /** Starts at the oldest message that is still available. */
    public static final StartAt EARLIEST = new StartAt(EARLIEST_NUMBER);

    /** Starts with the messages that are published from now on. */
    public static final StartAt LATEST = new StartAt(LATEST_NUMBER);

    public StartAt {
        if (number < 0) {
            throw new IllegalArgumentException("the first message number must not be negative, was " + number);
        }
    }

    /** Whether this is a specific message number. */
    boolean isNumber() {
        return number != EARLIEST_NUMBER && number != LATEST_NUMBER;
    }

    public boolean isLatest() {
        return number == LATEST_NUMBER;
    }
}

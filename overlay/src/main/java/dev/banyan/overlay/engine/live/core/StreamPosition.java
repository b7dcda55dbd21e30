package dev.banyan.overlay.engine.live.core;

/**
 * A message boundary in a stream: message {@code number} ends just before byte {@code offset}.
 *
 * @param number messages are numbered from 1; 0 at the start of the stream
 * @param offset not negative
 */
public record StreamPosition(long number, long offset) implements Comparable<StreamPosition> {
    /** The start of a stream. */
    public static final StreamPosition START = new StreamPosition(0, 0);

    /** The value that other classes use for an unknown offset. It is not a valid {@link #offset} of a position. */
    public static final long UNKNOWN = -1;

    public StreamPosition {
        if (number < 0 || offset < 0) {
            throw new IllegalArgumentException(
                    "a position must not be negative, was message " + number + " at offset " + offset);
        }
    }

    @Override
    public int compareTo(StreamPosition other) {
        return Long.compare(offset, other.offset);
    }

    @Override
    public String toString() {
        return number + "@" + offset;
    }
}

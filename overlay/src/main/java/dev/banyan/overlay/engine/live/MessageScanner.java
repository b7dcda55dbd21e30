package dev.banyan.overlay.engine.live;

import dev.banyan.overlay.engine.live.core.StreamPosition;

/** Finds the message boundaries in a stream's buffered bytes ({@link StreamLog}) as bytes are appended. */
final class MessageScanner {
    private final StreamLog log;
    private StreamPosition lastBoundary;
    private long nextEnd = StreamPosition.UNKNOWN;
    private boolean corrupt;

    /** Starts scanning at {@code boundary}, which must be at or beyond the current end of the log. */
    MessageScanner(StreamLog log, StreamPosition boundary) {
        this.log = log;
        this.lastBoundary = boundary;
    }

    /** Returns the end of the last complete message in the log. */
    StreamPosition lastBoundary() {
        return lastBoundary;
    }

    /**
     * Returns the end offset of the message after {@link #lastBoundary()}; {@link StreamPosition#UNKNOWN} until its length has
     * arrived.
     */
    long nextEnd() {
        return nextEnd;
    }

    /** Whether a message has an invalid length. No boundary is found beyond that message. */
    boolean isCorrupt() {
        return corrupt;
    }

    /** Scans the bytes that were appended since the last call. */
    void advance() {
        long number = lastBoundary.number();
        long offset = lastBoundary.offset();
        long next = nextEnd;
        while (!corrupt) {
            if (next == StreamPosition.UNKNOWN) {
                if (offset + Integer.BYTES > log.end()) {
                    break;
                }
                int bodyBytes = MessageFormat.bodyBytes(log.intAt(offset));
                if (bodyBytes > MessageFormat.BODY_BYTES_MAX) {
                    corrupt = true;
                    break;
                }
                next = offset + MessageFormat.HEADER_BYTES + bodyBytes;
            }
            if (next > log.end()) {
                break;
            }
            number++;
            offset = next;
            next = StreamPosition.UNKNOWN;
        }
        if (number != lastBoundary.number()) {
            lastBoundary = new StreamPosition(number, offset);
        }
        nextEnd = next;
    }
}

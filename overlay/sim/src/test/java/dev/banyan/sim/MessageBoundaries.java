package dev.banyan.sim;

import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.overlay.engine.live.core.StreamPosition;
import java.util.Arrays;
import java.util.TreeMap;

/** Records the message boundaries of all streams. A real node reads them from its logs, but simulated logs have no content. */
final class MessageBoundaries {
    /** The size of the header that precedes each message and contains its length. */
    static final int HEADER_BYTES = 12;

    private static final class EndOffsets {
        long[] offsets = new long[64];
        int count;
    }

    private final TreeMap<StreamId, EndOffsets> streams = new TreeMap<>();

    /** Appends a message, and returns the position of its end. */
    StreamPosition add(StreamId stream, int bodyBytes) {
        EndOffsets ends = streams.computeIfAbsent(stream, _ -> new EndOffsets());
        if (ends.count == ends.offsets.length) {
            ends.offsets = Arrays.copyOf(ends.offsets, 2 * ends.count);
        }
        long before = ends.count == 0 ? 0 : ends.offsets[ends.count - 1];
        ends.offsets[ends.count++] = before + HEADER_BYTES + bodyBytes;
        return new StreamPosition(ends.count, ends.offsets[ends.count - 1]);
    }

    /** The number of messages in the stream. */
    long count(StreamId stream) {
        EndOffsets ends = streams.get(stream);
        return ends == null ? 0 : ends.count;
    }

    /** Returns the last message boundary at or before the offset. */
    StreamPosition boundary(StreamId stream, long offset) {
        EndOffsets ends = streams.get(stream);
        int found = ends == null ? -1 : Arrays.binarySearch(ends.offsets, 0, ends.count, offset);
        int count = found >= 0 ? found + 1 : -found - 1;
        return ends == null || count == 0 ? StreamPosition.START : new StreamPosition(count, ends.offsets[count - 1]);
    }

    /**
     * Returns the offset at which the last, incomplete message will end, for a log that currently ends at {@code
     * offset}. Returns {@link StreamPosition#UNKNOWN} if the log does not yet contain that message's whole header.
     */
    long partialMessageEnd(StreamId stream, long offset) {
        StreamPosition last = boundary(stream, offset);
        EndOffsets ends = streams.get(stream);
        boolean hasHeader = ends != null && offset >= last.offset() + HEADER_BYTES && last.number() < ends.count;
        return ends != null && hasHeader ? ends.offsets[(int) last.number()] : StreamPosition.UNKNOWN;
    }
}

package dev.banyan.overlay.engine.live.core;

import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number of partially delivered messages of a subscription, so that all of them fit into the subscriber's
 * reassembly buffer. A cursor (reader of one stream) may deliver part of a message only while it holds a turn, a permit
 * like a semaphore's. Only {@link #admitNext} and {@link #admitLowest} can give out turns beyond the limit. No turn is
 * needed while the subscription has at most {@link #limit} streams and no cursor holds a turn.
 */
final class MessageTurns {
    /** The assumed size of the reassembly buffer; {@code TopicSettings.unfinishedLimitBytes} is the actual size. */
    private static final long REASSEMBLY_BUFFER_BYTES = 64L << 20;

    private static final int MESSAGES_PER_WINDOW = 4;

    private final int limit;

    /** The cursors that hold a turn, each with the offset at which its turn ends, or {@link StreamPosition#UNKNOWN}. */
    private final LinkedHashMap<Cursor, Long> turnEnds = new LinkedHashMap<>();

    private final LinkedHashSet<Cursor> waiting = new LinkedHashSet<>();

    MessageTurns(LiveSettings settings) {
        // A message is at most a quarter of banyan.live.window, and the buffer must hold 2 * limit + 1 messages. Up to
        // 'limit' messages hold a turn, and up to 'limit' more were begun before the subscription had enough streams to
        // need turns. One more message, which has been received completely, may be delivered while no turn is free.
        long messagesPerBuffer = REASSEMBLY_BUFFER_BYTES * MESSAGES_PER_WINDOW / settings.windowBytes();
        this.limit = (int) Math.max(1, (messagesPerBuffer - 1) / 2);
    }

    /**
     * Returns how many of its next {@code bytes} bytes the cursor may deliver now. If the result is 0, the cursor waits
     * until {@link #admitNext} or {@link #admitLowest} gives it a turn.
     */
    int allowedBytes(Cursor cursor, int bytes, int streamCount) {
        if (streamCount <= limit && turnEnds.isEmpty()) {
            return bytes;
        }
        if (cursor.offset + bytes == cursor.stream.lastBoundary.offset()) {
            remove(cursor);
            return bytes;
        }
        if (!turnEnds.containsKey(cursor) && (turnEnds.size() >= limit || !waiting.isEmpty())) {
            waiting.add(cursor);
            return 0;
        }
        long end = turnEnds.getOrDefault(cursor, StreamPosition.UNKNOWN);
        if (end <= cursor.offset) {
            end = cursor.stream.boundaryAfter(cursor.offset);
        }
        if (end > cursor.offset && end <= cursor.offset + bytes) {
            turnEnds.remove(cursor);
            return (int) (end - cursor.offset);
        }
        turnEnds.put(cursor, end);
        return bytes;
    }

    /**
     * Gives a turn to a waiting cursor and returns that cursor; null if no cursor can get one. If no turn is free, a
     * cursor gets an extra turn only if the subscription has nothing else to deliver ({@code idle}) and the cursor's
     * next message has been received completely.
     */
    @Nullable
    Cursor admitNext(boolean idle) {
        if (waiting.isEmpty() || (turnEnds.size() >= limit && !idle)) {
            return null;
        }
        for (Cursor cursor : waiting) {
            if (turnEnds.size() < limit || cursor.stream.lastBoundary.offset() > cursor.offset) {
                admit(cursor);
                return cursor;
            }
        }
        return null;
    }

    boolean isWaiting(Cursor cursor) {
        return waiting.contains(cursor);
    }

    /**
     * Gives a turn to the waiting cursor with the lowest stream ID, even if no turn is free. This resolves a deadlock
     * between two subscriptions: each has given all its turns to messages that cannot be completed, because flow
     * control has stalled their streams until the other subscription, which has no turn free for them, reads them.
     * Choosing by stream ID makes all subscriptions continue the streams in the same order.
     */
    Cursor admitLowest() {
        Cursor lowest = Collections.min(waiting, Comparator.comparing(cursor -> cursor.stream.id));
        admit(lowest);
        return lowest;
    }

    private void admit(Cursor cursor) {
        waiting.remove(cursor);
        turnEnds.put(cursor, StreamPosition.UNKNOWN);
    }

    void remove(Cursor cursor) {
        waiting.remove(cursor);
        turnEnds.remove(cursor);
    }
}

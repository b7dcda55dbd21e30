package dev.banyan.overlay.engine.live.core;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * A reader of streams: a link to a neighbour, or a local subscription. It has one {@link Cursor} per stream, and serves
 * the cursors in rotation, at most {@link LiveSettings#QUANTUM_BYTES} at a time. This is deficit round robin in which
 * the deficit is always zero, because a stream can be split at any byte. If only one stream has bytes available, it may
 * pass a whole data frame at once.
 */
abstract class Outlet {
    private final ArrayDeque<Cursor> queue = new ArrayDeque<>(0);
    /** Whether this outlet is queued in {@link LiveState#readyOutlets} for {@link #transferQueued}. */
    private boolean scheduled;

    /** Returns the number of bytes that this outlet can accept now. */
    abstract long roomBytes();

    /** Sends or delivers bytes from the cursor's offset. The caller advances the cursor afterwards. */
    abstract void transfer(LiveState state, Cursor cursor, int bytes);

    /** Whether this outlet, while it has any room, may be given a whole quantum that exceeds {@link #roomBytes}. */
    abstract boolean mayExceedRoom();

    /** If the cursor has bytes available, queues it and schedules this outlet for {@link #transferQueued}. */
    final void offer(LiveState state, Cursor cursor) {
        if (!cursor.queued && cursor.availableBytes() > 0) {
            cursor.queued = true;
            queue.add(cursor);
            if (!scheduled) {
                scheduled = true;
                state.readyOutlets.add(this);
            }
        }
    }

    /** Sends or delivers as many bytes as there is room for. Must be called again when there is more room. */
    final void transferQueued(LiveState state) {
        scheduled = false;

        while (roomBytes() > 0 && admitAndCheckQueued()) {
            Cursor next = queue.remove();
            next.queued = false;
            long batchBytesMax = queue.isEmpty() ? LiveSettings.DATA_FRAME_BYTES : LiveSettings.QUANTUM_BYTES;
            long room = mayExceedRoom() ? Math.max(roomBytes(), LiveSettings.QUANTUM_BYTES) : roomBytes();
            int bytes = (int) Math.min(next.availableBytes(), Math.min(batchBytesMax, room));
            bytes = bytes > 0 ? allowedBytes(next, bytes) : 0;
            if (bytes > 0) {
                transfer(state, next, bytes);
                next.offset += bytes;
                state.touch(next.stream);
                enqueueIfReadable(next);
            }
        }
    }

    private boolean admitAndCheckQueued() {
        for (Cursor cursor = admitNext(queue.isEmpty()); cursor != null; cursor = admitNext(queue.isEmpty())) {
            enqueueIfReadable(cursor);
        }
        return !queue.isEmpty();
    }

    /** Returns how many of these bytes the cursor may take now. If 0, the cursor waits for {@link #admitNext}. */
    int allowedBytes(Cursor cursor, int bytes) {
        return bytes;
    }

    /**
     * Returns a cursor that {@link #allowedBytes} has blocked and that may now continue, or null.
     *
     * @param idle whether no other cursor of this outlet is queued
     */
    @Nullable
    Cursor admitNext(boolean idle) {
        return null;
    }

    /** Removes a permanently closed cursor from the queue. */
    final void dequeue(Cursor cursor) {
        if (cursor.queued) {
            cursor.queued = false;
            queue.remove(cursor);
        }
    }

    private void enqueueIfReadable(Cursor cursor) {
        if (!cursor.queued && cursor.availableBytes() > 0) {
            cursor.queued = true;
            queue.add(cursor);
        }
    }
}

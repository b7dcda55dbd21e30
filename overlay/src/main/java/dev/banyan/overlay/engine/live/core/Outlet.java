package dev.banyan.overlay.engine.live.core;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * A destination of stream bytes: a link to a neighbour, or a local subscription. It has one {@link Cursor} (read
 * position) per stream. The streams take turns, and a turn covers at most one <em>quantum</em> ({@link
 * LiveSettings#quantumBytes}). This is deficit round robin in which the deficit is always zero, because a stream can be
 * split at any byte. If only one stream has bytes available, its turn covers up to the maximum size of a data frame
 * instead.
 */
abstract class Outlet {
    private final ArrayDeque<Cursor> line = new ArrayDeque<>();
    /** Whether this outlet is queued in {@link LiveState#offered} for {@link #pump}. */
    private boolean offered;

    /** Returns the number of bytes that this outlet can accept now. */
    abstract long roomBytes();

    /** Sends or delivers bytes from the cursor's offset. The caller advances the cursor afterwards. */
    abstract void take(LiveState state, Cursor cursor, int bytes);

    /**
     * Whether this outlet, as long as it has any room, may be given a whole quantum even if that exceeds {@link
     * #roomBytes}.
     */
    abstract boolean mayOverrun();

    /** Queues the cursor if it has bytes available. */
    final void offer(LiveState state, Cursor cursor) {
        if (!cursor.queued && cursor.available() > 0) {
            cursor.queued = true;
            line.add(cursor);
            if (!offered) {
                offered = true;
                state.offered.add(this);
            }
        }
    }

    /**
     * Sends or delivers as many bytes as there is room for. The caller must call this method again when there is more
     * room.
     */
    final void pump(LiveState state) {
        offered = false;
        LiveSettings settings = state.settings;
        while (roomBytes() > 0 && hasNext()) {
            Cursor next = line.remove();
            next.queued = false;
            long turn = line.isEmpty() ? settings.dataFrameBytes() : settings.quantumBytes();
            long room = mayOverrun() ? Math.max(roomBytes(), settings.quantumBytes()) : roomBytes();
            int bytes = (int) Math.min(next.available(), Math.min(turn, room));
            bytes = bytes > 0 ? allow(next, bytes) : 0;
            if (bytes > 0) {
                take(state, next, bytes);
                next.offset += bytes;
                state.touch(next.stream);
                putBack(next);
            }
        }
    }

    private boolean hasNext() {
        for (Cursor cursor = admitNext(line.isEmpty()); cursor != null; cursor = admitNext(line.isEmpty())) {
            putBack(cursor);
        }
        return !line.isEmpty();
    }

    /** Returns how many of these bytes the cursor may take now. If 0, the cursor waits for {@link #admitNext}. */
    int allow(Cursor cursor, int bytes) {
        return bytes;
    }

    /**
     * Returns a cursor that {@link #allow} had made wait and that may now continue, or null.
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
            line.remove(cursor);
        }
    }

    private void putBack(Cursor cursor) {
        if (!cursor.queued && cursor.available() > 0) {
            cursor.queued = true;
            line.add(cursor);
        }
    }
}

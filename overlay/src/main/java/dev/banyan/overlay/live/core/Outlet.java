package dev.banyan.overlay.live.core;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Where streams flow out: a link or a subscription. Its streams take turns, a quantum each (deficit round robin, where the deficit is
 * always zero because a stream can be cut at any byte); a stream that is alone takes whole frames.
 */
abstract class Outlet {
    private final ArrayDeque<Cursor> line = new ArrayDeque<>();
    /** It waits to be pumped. */
    private boolean offered;

    /** Bytes that it takes now. */
    abstract long roomBytes();

    /** Hands bytes out; the cursor still stands at their begin. */
    abstract void take(LiveState state, Cursor cursor, int bytes);

    /** Whether it can be given more than it has room for, up to a quantum. */
    abstract boolean mayOverrun();

    /** The cursor may have something to take. */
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

    /** Hands out what there is room for; called again when there is more room. */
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

    /** How many of these bytes the cursor takes now; with 0, it waits for {@link #admitNext}. */
    int allow(Cursor cursor, int bytes) {
        return bytes;
    }

    /** A cursor that had to wait and may continue. */
    @Nullable
    Cursor admitNext(boolean idle) {
        return null;
    }

    /** Removes a cursor that is closed for good. */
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

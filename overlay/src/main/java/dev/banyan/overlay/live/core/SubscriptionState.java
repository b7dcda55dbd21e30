package dev.banyan.overlay.live.core;

import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/** A local subscription to a topic or a pattern. */
final class SubscriptionState extends Outlet {
    final long number;
    final TopicState topic;
    final StartAt start;
    final SlowPolicy policy;
    final LinkedHashMap<StreamId, Cursor> cursors = new LinkedHashMap<>();
    /** The application was told that nothing published from now on will be missed. */
    boolean ready;

    /** Of each stream the last gap that it has not been told of. */
    private final LinkedHashMap<StreamId, LiveEffect.GapFound> gaps = new LinkedHashMap<>();

    /** How far the streams were that this node knew and had no log of when the subscription began. */
    private final LinkedHashMap<StreamId, StreamPosition> lastThen = new LinkedHashMap<>();

    private long grantedBytes;
    private long deliveredBytes;

    SubscriptionState(long number, TopicState topic, StartAt start, SlowPolicy policy) {
        this.number = number;
        this.topic = topic;
        this.start = start;
        this.policy = policy;
    }

    /** The stream was there before, and its log is yet to come: by then the publisher may have gone on. */
    void awaits(StreamState stream) {
        lastThen.put(stream.id, stream.lastKnown());
    }

    /** The last message from before the subscription, as far as is known; null if the subscription was there before the stream. */
    @Nullable
    StreamPosition takeLastThen(StreamState stream) {
        return lastThen.remove(stream.id);
    }

    void granted(LiveState state, long bytes) {
        grantedBytes = Math.max(grantedBytes, bytes);
        tellGaps(state);
        for (Cursor cursor : cursors.values()) {
            // A gap may have put it where nothing is left to take.
            if (cursor.demoted && roomBytes() > 0 && cursor.offset >= cursor.stream.have) {
                cursor.demoted = false;
                state.touch(cursor.stream);
            }
        }
    }

    /** While it has no room gaps become one, so that those of a reader that is stuck do not pile up. */
    void missed(LiveState state, LiveEffect.GapFound gap) {
        gaps.put(gap.stream(), gap);
        tellGaps(state);
    }

    private void tellGaps(LiveState state) {
        if (roomBytes() > 0) {
            gaps.values().forEach(state::emit);
            gaps.clear();
        }
    }

    /** It has all of a stream, or missed it. */
    void ended(LiveState state, StreamState stream) {
        LiveEffect gap = gaps.remove(stream.id);
        if (gap != null) {
            state.emit(gap);
        }
        cursors.remove(stream.id);
        state.emit(new LiveEffect.StreamEnded(number, stream.id, stream.endCause));
    }

    @Override
    long roomBytes() {
        return grantedBytes - deliveredBytes;
    }

    @Override
    boolean mayOverrun() {
        return false;
    }

    @Override
    void take(LiveState state, Cursor cursor, int bytes) {
        deliveredBytes += bytes;
        if (cursor.demoted) {
            cursor.forgive(bytes, state.nowNanos, state.settings);
        }
        state.emit(new LiveEffect.Deliver(number, cursor.stream.id, cursor.offset, bytes));
    }
}

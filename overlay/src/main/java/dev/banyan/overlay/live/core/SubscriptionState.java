package dev.banyan.overlay.live.core;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A local subscription to a topic or a pattern. */
final class SubscriptionState extends Outlet {
    /** The ended streams that wait for one reader may take one part in so many of the shared memory. */
    private static final int BACKLOG_SHARE = 4;

    final long number;
    final TopicState topic;
    final StartAt start;
    final SlowPolicy policy;
    final LinkedHashMap<StreamId, Cursor> cursors = new LinkedHashMap<>();
    /** The application was told that nothing published from now on will be missed. */
    boolean ready;

    /** The streams whose messages it reads only to reject them. */
    Predicate<StreamId> refuses = stream -> false;

    /** Of each stream the last gap that it has not been told of. */
    private final LinkedHashMap<StreamId, LiveEffect.GapFound> gaps = new LinkedHashMap<>();

    /** The last message of each stream that this node knew, and did not read yet, when the subscription became ready. */
    private final LinkedHashMap<StreamId, Long> lastThen = new LinkedHashMap<>();

    /** Where it was told that a publisher was lost; at most the tombstone limit. */
    private final LinkedHashMap<StreamId, StreamPosition> lostAt = new LinkedHashMap<>();

    /** Streams in the stream table that it starts once it is ready and not flooded. */
    final LinkedHashSet<StreamState> deferred = new LinkedHashSet<>();

    /** Archived streams that it has yet to read, and those that are being fetched for it. */
    final LinkedHashSet<StreamState> owed = new LinkedHashSet<>();

    final LinkedHashSet<StreamState> fetching = new LinkedHashSet<>();

    /** Orders the subscriptions of this node by age. */
    final long serial;

    /** In {@link LiveState#elapsedNanos}. */
    long readyNanos;

    /** No parent confirmed its readiness, so it may yet learn of {@link EarlyDrops}. */
    boolean readyAtRoot;

    private final LiveSettings settings;
    private final MessageTurns turns;
    private long grantedBytes;
    private long deliveredBytes;
    private long deliveredNanos;

    /** The ended streams that only wait for this reader. */
    private int backlogCount;

    private long backlogBytes;
    private long congestedNanos = LiveState.NEVER;
    private boolean demotionTold;
    private int startsWithoutCredit;
    private long interruptedNanos = LiveState.NEVER;
    private boolean interruptionPending;

    SubscriptionState(LiveState state, long number, TopicState topic, StartAt start, SlowPolicy policy) {
        this.number = number;
        this.topic = topic;
        this.start = start;
        this.policy = policy;
        this.serial = ++state.subscriptionSerial;
        this.settings = state.settings;
        this.turns = new MessageTurns(settings);
    }

    // ---- where it starts

    void becomeReady(LiveState state) {
        ready = true;
        readyAtRoot = state.root;
        readyNanos = state.elapsedNanos();
        for (TopicState covered : topic.covered()) {
            for (StreamState stream : covered.streams.values()) {
                if (!cursors.containsKey(stream.id)) {
                    lastThen.put(stream.id, stream.lastNumber());
                }
            }
        }
        state.catchingUp.add(this);
    }

    /** Whether its start depends on how far the stream is, which the parent tells with the synchronization marker. */
    boolean needsReadinessFor(StreamState stream) {
        return !ready && !stream.local && stream.timeline.dated && start.number() > stream.lastNumber() + 1;
    }

    boolean hasStarted(StreamState stream) {
        return cursors.containsKey(stream.id) || (serial <= stream.closedForSerial && !lostAt.containsKey(stream.id));
    }

    /** Whether it has yet to start an ended stream. */
    boolean lacks(StreamState stream) {
        return !hasStarted(stream) && firstWanted(stream) <= stream.lastOfAll.number();
    }

    /** Whether an ended stream has messages from after the subscription became ready. */
    boolean isPromised(StreamState stream) {
        return lostAt.containsKey(stream.id) || lastBeforeReady(stream) < stream.lastOfAll.number();
    }

    private long lastBeforeReady(StreamState stream) {
        return ready
                ? Math.max(lastThen.getOrDefault(stream.id, 0L), stream.timeline.numberBefore(readyNanos))
                : stream.lastNumber();
    }

    /** An older node announces no position for a stream that it does not hold. */
    private boolean isOfUnknownAge(StreamState stream) {
        return !stream.timeline.dated && (!ready || lastThen.containsKey(stream.id));
    }

    /** The number of the first message that it wants. */
    long firstWanted(StreamState stream) {
        StreamPosition lost = lostAt.get(stream.id);
        if (lost != null) {
            return lost.number() + 1;
        }
        long before = lastBeforeReady(stream);
        if (!start.isNumber()) {
            return start.isLatest() ? before + 1 : 1;
        }
        if (stream.inherited && !stream.timeline.dated) {
            before = stream.lastNumber();
        }
        // A number that the publisher had not reached is another publisher's.
        boolean applies =
                start.number() <= before + 1 || isOfUnknownAge(stream) || (stream.retired && !isPromised(stream));
        return applies ? start.number() : 1;
    }

    /** Starts reading. Without a log, all that it wants of the ended stream is a gap. */
    Cursor open(LiveState state, StreamState stream) {
        long from = firstWanted(stream);
        StreamPosition at = stream.held ? stream.boundaryBefore(from) : stream.lastOfAll;
        StreamPosition lost = lostAt.remove(stream.id);
        if (lost != null) {
            at = lost.compareTo(at) > 0 ? lost : at;
            from = LiveEffect.StreamStarted.GO_ON;
        } else if (!start.isNumber()) {
            long skipped = isOfUnknownAge(stream) ? at.number() : Math.min(at.number(), lastBeforeReady(stream));
            from = Math.max(from, skipped + 1);
        }
        lastThen.remove(stream.id);
        Cursor cursor = new Cursor(stream, this, null);
        cursor.openAt(at.offset(), Long.MAX_VALUE);
        cursors.put(stream.id, cursor);
        stream.subscribers.add(cursor);
        startsWithoutCredit = roomBytes() > 0 ? 0 : startsWithoutCredit + 1;
        state.emit(new LiveEffect.StreamStarted(number, stream.id, at, from));
        return cursor;
    }

    void fetched(LiveState state, StreamState stream) {
        if (fetching.remove(stream)) {
            state.catchingUp.add(this);
        }
    }

    // ---- a reader that falls behind

    void addToBacklog(LiveState state, Cursor cursor) {
        if (cursor.backlogBytes == 0 && cursor.gates() && cursor.available() > 0) {
            cursor.backlogBytes = Archive.cost(cursor.stream, cursor.stream.have - cursor.stream.stored);
            backlogBytes += cursor.backlogBytes;
            backlogCount++;
            if (exceedsQuota()) {
                congest(state);
            }
        }
    }

    private boolean exceedsQuota() {
        return backlogCount >= settings.streamLimit() || backlogBytes > settings.sharedBytes() / BACKLOG_SHARE;
    }

    void congest(LiveState state) {
        if (congestedNanos == LiveState.NEVER) {
            congestedNanos = state.nowNanos;
        }
    }

    /** Whether its backlog is full, so that this node acknowledges only what the reader has taken. */
    boolean holdsBack() {
        return policy == SlowPolicy.BLOCK && congestedNanos != LiveState.NEVER;
    }

    /** Whether its backlog is full, and either that or the reader's standstill has lasted for the grace period. */
    boolean isOverdue(long nowNanos) {
        return congestedNanos != LiveState.NEVER
                && nowNanos - Math.min(congestedNanos, deliveredNanos)
                        >= settings.slowGrace().toNanos();
    }

    /** Whether so many notices wait for its reader that it is told of no more streams. */
    boolean isFlooded() {
        return policy != SlowPolicy.BLOCK && roomBytes() <= 0 && startsWithoutCredit >= settings.tombstoneLimit();
    }

    /** Applies the slow policy to a new stream. */
    void demote(LiveState state, Cursor cursor) {
        cursor.demoted = true;
        if (!demotionTold) {
            demotionTold = true;
            tellTooSlow(state, cursor.stream, state.nowNanos - Math.min(congestedNanos, deliveredNanos));
        }
    }

    void tellTooSlow(LiveState state, StreamState stream, long stalledNanos) {
        state.counters.demotions++;
        state.emit(
                policy == SlowPolicy.DISCONNECT
                        ? new LiveEffect.SubscriptionCut(number, stream.id)
                        : new LiveEffect.SubscriberDemoted(number, stream.id, stalledNanos));
    }

    /**
     * Returns whether a cursor stalls its stream only because it waits for its turn. If the messages that have begun are stalled
     * too, one more is admitted: they may be waiting for another subscription that began in a different order.
     */
    boolean excuse(LiveState state, Cursor cursor) {
        if (!turns.isWaiting(cursor)) {
            return false;
        }
        boolean idle = state.nowNanos - deliveredNanos >= settings.slowGrace().toNanos() / 2;
        if (idle && roomBytes() > 0) {
            state.touch(turns.admitLowest().stream);
            deliveredNanos = state.nowNanos;
            return true;
        }
        return !idle;
    }

    // ---- what it is told

    /** While it has no credit, interruptions become one. */
    void interrupt(LiveState state) {
        if (ready && interruptedNanos != state.nowNanos) {
            interruptedNanos = state.nowNanos;
            interruptionPending = true;
            tellGaps(state);
        }
    }

    void granted(LiveState state, long bytes) {
        grantedBytes = Math.max(grantedBytes, bytes);
        if (!owed.isEmpty() || !deferred.isEmpty()) {
            state.catchingUp.add(this);
        }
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
            if (interruptionPending) {
                interruptionPending = false;
                state.emit(new LiveEffect.SubscriptionInterrupted(number));
            }
        }
    }

    /** The rest of an ended stream is a gap. */
    void abandon(LiveState state, Cursor cursor, GapReason reason) {
        StreamState stream = cursor.stream;
        if (cursor.offset < stream.end) {
            missed(state, new LiveEffect.GapFound(number, stream.id, stream.lastOfAll, reason));
        }
        ended(state, cursor);
    }

    /** It has all of a stream, or missed it. */
    void ended(LiveState state, Cursor cursor) {
        ended(state, cursor, cursor.stream.lastOfAll, cursor.stream.endCause);
    }

    void ended(LiveState state, Cursor cursor, StreamPosition last, EndCause cause) {
        StreamState stream = cursor.stream;
        stream.subscribers.remove(cursor);
        cursor.close();
        dequeue(cursor);
        turns.remove(cursor);
        state.catchingUp.add(this);
        if (cursor.backlogBytes > 0) {
            backlogBytes -= cursor.backlogBytes;
            backlogCount--;
            if (!exceedsQuota()) {
                congestedNanos = LiveState.NEVER;
                demotionTold = false;
            }
        }
        if (cause == EndCause.LOST) {
            lostAt.put(stream.id, last);
            if (lostAt.size() > settings.tombstoneLimit()) {
                lostAt.remove(lostAt.keySet().iterator().next());
            }
        }
        LiveEffect gap = gaps.remove(stream.id);
        if (gap != null) {
            state.emit(gap);
        }
        cursors.remove(stream.id);
        state.emit(new LiveEffect.StreamEnded(number, stream.id, cause));
    }

    @Override
    long roomBytes() {
        return grantedBytes - deliveredBytes;
    }

    @Override
    int allow(Cursor cursor, int bytes) {
        return turns.take(cursor, bytes, cursors.size());
    }

    @Override
    @Nullable
    Cursor admitNext(boolean idle) {
        return turns.next(idle);
    }

    @Override
    boolean mayOverrun() {
        return false;
    }

    @Override
    void take(LiveState state, Cursor cursor, int bytes) {
        deliveredBytes += bytes;
        deliveredNanos = state.nowNanos;
        if (cursor.demoted) {
            cursor.forgive(bytes, state.nowNanos, state.settings);
        }
        state.emit(new LiveEffect.Deliver(number, cursor.stream.id, cursor.offset, bytes));
    }
}

package dev.banyan.overlay.engine.live.core;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A local subscription to a topic or a pattern. The bytes of its streams are delivered as the application grants credit.
 *
 * <p>The <em>backlog</em> consists of the ended streams that stay in memory because the subscription has yet to read them.
 * The backlog becomes full when it reaches the limit on streams or exceeds the limit on bytes, or when the archive has no
 * room for one of these streams.
 */
final class SubscriptionState extends Outlet {
    /** The backlog may occupy {@code 1 / BACKLOG_SHARE} of the memory that all streams share. */
    private static final int BACKLOG_SHARE = 4;

    final long number;
    final TopicState topic;
    final StartAt start;
    final SlowPolicy policy;
    final LinkedHashMap<StreamId, Cursor> cursors = new LinkedHashMap<>();
    boolean ready;

    /** Selects the streams that the application rejects. They are delivered, but acknowledgements omit this member. */
    Predicate<StreamId> refuses = stream -> false;

    /** For each stream, the latest gap that has not been reported yet. */
    private final LinkedHashMap<StreamId, LiveEffect.GapFound> gaps = new LinkedHashMap<>();

    /** For each stream that was not yet being read when the subscription became ready, its last known message number then. */
    private final LinkedHashMap<StreamId, Long> lastWhenReady = new LinkedHashMap<>();

    /** The positions at which to resume the streams that were reported as lost; at most {@code tombstone-limit}. */
    private final LinkedHashMap<StreamId, StreamPosition> lostAt = new LinkedHashMap<>();

    /** The unarchived streams to start once the subscription is ready and {@link #isFlooded} is false. */
    final LinkedHashSet<StreamState> deferred = new LinkedHashSet<>();

    /** The archived streams that are still to be read. They move to {@link #fetching} when their search starts. */
    final LinkedHashSet<StreamState> queuedArchived = new LinkedHashSet<>();

    final LinkedHashSet<StreamState> fetching = new LinkedHashSet<>();

    /** Orders the subscriptions of this node by age. */
    final long serial;

    /** The time at which the subscription became ready, in {@link LiveState#elapsedNanos}. */
    long readyNanos;

    /** Whether the subscription became ready at the root, and must thus be checked against later {@link EarlyDrops}. */
    boolean readyAtRoot;

    private final LiveSettings settings;
    private final MessageTurns turns;
    private long grantedBytes;
    private long deliveredBytes;
    private long deliveredNanos;

    private int backlogCount;

    private long backlogBytes;
    private long backlogFullNanos = LiveState.NEVER;
    private boolean demotionReported;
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

    // ---- start position

    void becomeReady(LiveState state) {
        ready = true;
        readyAtRoot = state.root;
        readyNanos = state.elapsedNanos();
        for (TopicState covered : topic.covered()) {
            for (StreamState stream : covered.streams.values()) {
                if (!cursors.containsKey(stream.id)) {
                    lastWhenReady.put(stream.id, stream.lastNumber());
                }
            }
        }
        state.catchingUp.add(this);
    }

    /**
     * Whether the stream cannot be started before the subscription is ready. This is the case if the publisher is on
     * another node, and the subscription starts at a message number beyond the next one that this node expects. The
     * start position then depends on how far the publisher has really got, which the parent reports just before the
     * subscription becomes ready. A stream whose publication times are unknown ({@link Timeline#dated}) is started
     * without waiting.
     */
    boolean needsReadinessFor(StreamState stream) {
        return !ready && !stream.local && stream.timeline.dated && start.number() > stream.lastNumber() + 1;
    }

    boolean hasStarted(StreamState stream) {
        return cursors.containsKey(stream.id) || (serial <= stream.closedForSerial && !lostAt.containsKey(stream.id));
    }

    /** Whether the subscription has not started to read this ended stream, but wants some of its messages. */
    boolean lacks(StreamState stream) {
        return !hasStarted(stream) && firstWanted(stream) <= stream.finalPosition.number();
    }

    /**
     * Whether the subscription must be given either the messages of this ended stream or a gap. This is the case if
     * some of the messages were published after the subscription became ready, or if the subscription was reading the
     * stream when it ended with {@link EndCause#LOST}.
     */
    boolean isPromised(StreamState stream) {
        return lostAt.containsKey(stream.id) || lastBeforeReady(stream) < stream.finalPosition.number();
    }

    private long lastBeforeReady(StreamState stream) {
        return ready
                ? Math.max(lastWhenReady.getOrDefault(stream.id, 0L), stream.timeline.numberBefore(readyNanos))
                : stream.lastNumber();
    }

    /**
     * Whether the stream predates the subscription's readiness and its publication times are unknown. The announced number of
     * the last message cannot be used instead, because a node of an older version announces no number if it has no log.
     */
    private boolean isOfUnknownAge(StreamState stream) {
        return !stream.timeline.dated && (!ready || lastWhenReady.containsKey(stream.id));
    }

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
        // If this publisher had not reached the start number when the subscription became ready, assume that the number
        // refers to another publisher, and read this stream from its first message. Use the start number anyway if the
        // publisher's progress at that time is unknown, or if the stream is archived and has no message that was
        // published after that time.
        boolean applies =
                start.number() <= before + 1 || isOfUnknownAge(stream) || (stream.archived && !isPromised(stream));
        return applies ? start.number() : 1;
    }

    /** Starts reading a stream. If the stream has ended and this node has no log, all wanted messages become a gap. */
    Cursor open(LiveState state, StreamState stream) {
        long from = firstWanted(stream);
        StreamPosition at = stream.held ? stream.boundaryBefore(from) : stream.finalPosition;
        StreamPosition lost = lostAt.remove(stream.id);
        if (lost != null) {
            at = lost.compareTo(at) > 0 ? lost : at;
            from = LiveEffect.StreamStarted.GO_ON;
        } else if (!start.isNumber()) {
            long skipped = isOfUnknownAge(stream) ? at.number() : Math.min(at.number(), lastBeforeReady(stream));
            from = Math.max(from, skipped + 1);
        }
        lastWhenReady.remove(stream.id);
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

    // ---- slow readers

    void addToBacklog(LiveState state, Cursor cursor) {
        if (cursor.backlogBytes == 0 && cursor.isWaitedFor() && cursor.available() > 0) {
            cursor.backlogBytes = Archive.cost(cursor.stream, cursor.stream.have - cursor.stream.stored);
            backlogBytes += cursor.backlogBytes;
            backlogCount++;
            if (exceedsQuota()) {
                markBacklogFull(state);
            }
        }
    }

    private boolean exceedsQuota() {
        return backlogCount >= settings.streamLimit() || backlogBytes > settings.sharedBytes() / BACKLOG_SHARE;
    }

    void markBacklogFull(LiveState state) {
        if (backlogFullNanos == LiveState.NEVER) {
            backlogFullNanos = state.nowNanos;
        }
    }

    /** Whether this node reports the subscription's read position instead of the log's end, which delays acknowledgements. */
    boolean holdsBack() {
        return policy == SlowPolicy.BLOCK && backlogFullNanos != LiveState.NEVER;
    }

    /**
     * Whether the backlog is full, and {@code banyan.live.slow-grace} has passed since it became full or since the last
     * delivery, whichever was earlier.
     */
    boolean isOverdue(long nowNanos) {
        return backlogFullNanos != LiveState.NEVER
                && nowNanos - Math.min(backlogFullNanos, deliveredNanos)
                        >= settings.slowGrace().toNanos();
    }

    /**
     * Whether the start of further streams must be postponed. Each start queues a notification for the application, so
     * the number of starts is limited while the subscription has no credit. Never true under {@link SlowPolicy#BLOCK}.
     */
    boolean isFlooded() {
        return policy != SlowPolicy.BLOCK && roomBytes() <= 0 && startsWithoutCredit >= settings.tombstoneLimit();
    }

    /** Applies the {@link SlowPolicy} to a stream that starts while the subscription {@link #isOverdue}. */
    void demote(LiveState state, Cursor cursor) {
        cursor.demoted = true;
        if (!demotionReported) {
            demotionReported = true;
            reportTooSlow(state, cursor.stream, state.nowNanos - Math.min(backlogFullNanos, deliveredNanos));
        }
    }

    void reportTooSlow(LiveState state, StreamState stream, long stalledNanos) {
        state.counters.demotions++;
        state.emit(
                policy == SlowPolicy.DISCONNECT
                        ? new LiveEffect.SubscriptionCut(number, stream.id)
                        : new LiveEffect.SubscriberDemoted(number, stream.id, stalledNanos));
    }

    /**
     * Returns whether a cursor that stalls its stream must not be treated as slow, because it waits for one of the
     * {@link MessageTurns}.
     *
     * <p>If the subscription has been given nothing for half of {@code banyan.live.slow-grace}, the cursor is excused
     * only if the subscription has credit. This method then also lets one waiting cursor proceed, which resolves the
     * following deadlock. Two subscriptions have begun messages of the same streams in a different order, and each
     * stalls the streams whose messages the other needs to finish.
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

    // ---- notifications

    /** Interrupts the subscription if it is ready. Interruptions are coalesced while it has no credit. */
    void interrupt(LiveState state) {
        if (ready && interruptedNanos != state.nowNanos) {
            interruptedNanos = state.nowNanos;
            interruptionPending = true;
            reportGaps(state);
        }
    }

    void granted(LiveState state, long bytes) {
        grantedBytes = Math.max(grantedBytes, bytes);
        if (!queuedArchived.isEmpty() || !deferred.isEmpty()) {
            state.catchingUp.add(this);
        }
        reportGaps(state);
        for (Cursor cursor : cursors.values()) {
            // A delivery normally ends a demotion, but after a gap there may be nothing left to deliver.
            if (cursor.demoted && roomBytes() > 0 && cursor.offset >= cursor.stream.have) {
                cursor.demoted = false;
                state.touch(cursor.stream);
            }
        }
    }

    /**
     * Reports a gap. While the subscription has no credit, the gaps of a stream are coalesced, so that they do not accumulate.
     */
    void missed(LiveState state, LiveEffect.GapFound gap) {
        gaps.put(gap.stream(), gap);
        reportGaps(state);
    }

    private void reportGaps(LiveState state) {
        if (roomBytes() > 0) {
            gaps.values().forEach(state::emit);
            gaps.clear();
            if (interruptionPending) {
                interruptionPending = false;
                state.emit(new LiveEffect.SubscriptionInterrupted(number));
            }
        }
    }

    /** Reports the unread rest of an ended stream as a gap, and ends the stream. */
    void abandon(LiveState state, Cursor cursor, GapReason reason) {
        StreamState stream = cursor.stream;
        if (cursor.offset < stream.end) {
            missed(state, new LiveEffect.GapFound(number, stream.id, stream.finalPosition, reason));
        }
        ended(state, cursor);
    }

    /** Closes the cursor of a stream that the subscription has read or skipped to its end, and notifies the application. */
    void ended(LiveState state, Cursor cursor) {
        ended(state, cursor, cursor.stream.finalPosition, cursor.stream.endCause);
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
                backlogFullNanos = LiveState.NEVER;
                demotionReported = false;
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
            cursor.recordProgress(bytes, state.nowNanos, state.settings);
        }
        state.emit(new LiveEffect.Deliver(number, cursor.stream.id, cursor.offset, bytes));
    }
}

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
    /** The backlog may occupy {@code 1 / BACKLOG_MEMORY_DIVISOR} of the memory that all streams share. */
    private static final int BACKLOG_MEMORY_DIVISOR = 4;

    final long number;
    final TopicState topic;
    final StartAt start;
    final SlowPolicy policy;
    final LinkedHashMap<StreamId, Cursor> cursors = new LinkedHashMap<>();
    boolean ready;

    /** Selects the streams that the application rejects. They are delivered, but this member counts as demoted. */
    Predicate<StreamId> rejectsStream = _ -> false;

    /** For each stream, the latest gap that has not been reported yet. */
    private final LinkedHashMap<StreamId, LiveEffect.GapFound> unreportedGaps = new LinkedHashMap<>();

    /** The last known message number of each unstarted stream at the time the subscription became ready. */
    private final LinkedHashMap<StreamId, Long> lastNumbersWhenReady = new LinkedHashMap<>();

    /** The positions at which to resume the streams that were reported as lost; at most {@code tombstone-limit}. */
    private final LinkedHashMap<StreamId, StreamPosition> resumePositions = new LinkedHashMap<>();

    /** The unarchived streams to start once the subscription is ready and {@link #mustDeferStarts} is false. */
    final LinkedHashSet<StreamState> deferred = new LinkedHashSet<>();

    /** The archived streams that are still to be read. They move to {@link #searching} when their search starts. */
    final LinkedHashSet<StreamState> queuedArchived = new LinkedHashSet<>();

    /** The archived streams whose missing messages are being requested from other nodes. */
    final LinkedHashSet<StreamState> searching = new LinkedHashSet<>();

    /** Orders the subscriptions of this node by age. */
    final long serial;

    /** The time at which the subscription became ready, in {@link LiveState#elapsedNanos}. */
    long readyNanos;

    /** Whether this node was the root at {@link #readyNanos}, and thus had no parent to report {@link EarlyDrops}. */
    boolean readyAtRoot;

    private final LiveSettings settings;
    private final MessageTurns turns;
    private long grantedBytes;
    private long deliveredBytes;
    private long lastDeliveryNanos;

    private int backlogCount;

    private long backlogBytes;
    private long backlogFullNanos = LiveState.NEVER;
    private boolean demotionReported;
    private int startsWithoutCredit;
    private long lastInterruptionNanos = LiveState.NEVER;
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
        readyAtRoot = state.isRoot;
        readyNanos = state.elapsedNanos();
        for (TopicState covered : topic.coveredTopics()) {
            for (StreamState stream : covered.streams.values()) {
                if (!cursors.containsKey(stream.id)) {
                    lastNumbersWhenReady.put(stream.id, stream.lastNumber());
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

    /** Whether the subscription is reading the stream, or has seen it closed and must not read it again. */
    boolean hasStarted(StreamState stream) {
        return cursors.containsKey(stream.id)
                || (serial <= stream.closedUpToSerial && !resumePositions.containsKey(stream.id));
    }

    /** Whether the subscription has not started to read this ended stream, but wants some of its messages. */
    boolean needsToStart(StreamState stream) {
        return !hasStarted(stream) && firstWantedNumber(stream) <= stream.finalPosition.number();
    }

    /**
     * Whether the subscription must be given either the messages of this ended stream or a gap. This is the case if
     * some of the messages were published after the subscription became ready, or if the subscription was reading the
     * stream when it ended with {@link EndCause#LOST}.
     */
    boolean isOwedMessagesOf(StreamState stream) {
        return resumePositions.containsKey(stream.id) || lastNumberBeforeReady(stream) < stream.finalPosition.number();
    }

    private long lastNumberBeforeReady(StreamState stream) {
        return ready
                ? Math.max(
                        lastNumbersWhenReady.getOrDefault(stream.id, 0L), stream.timeline.lastNumberBefore(readyNanos))
                : stream.lastNumber();
    }

    /**
     * Whether the stream predates the subscription's readiness and its publication times are unknown. The announced number of
     * the last message cannot replace these times, because a node of an older version announces no number if it has no
     * log.
     */
    private boolean isOfUnknownAge(StreamState stream) {
        return !stream.timeline.dated && (!ready || lastNumbersWhenReady.containsKey(stream.id));
    }

    long firstWantedNumber(StreamState stream) {
        StreamPosition resumePosition = resumePositions.get(stream.id);
        if (resumePosition != null) {
            return resumePosition.number() + 1;
        }
        long lastBeforeReady = lastNumberBeforeReady(stream);
        if (!start.isNumber()) {
            return start.isLatest() ? lastBeforeReady + 1 : 1;
        }
        if (stream.mayPredateProcess && !stream.timeline.dated) {
            lastBeforeReady = stream.lastNumber();
        }
        // If this publisher had not reached the start number when the subscription became ready, assume that the number
        // refers to another publisher, and read this stream from its first message. Use the start number anyway if the
        // publisher's progress at that time is unknown, or if the stream is archived and has no message that was
        // published after that time.
        boolean startNumberApplies = start.number() <= lastBeforeReady + 1
                || isOfUnknownAge(stream)
                || (stream.archived && !isOwedMessagesOf(stream));
        return startNumberApplies ? start.number() : 1;
    }

    /** Starts reading a stream. If the stream has ended and this node has no log, all wanted messages become a gap. */
    Cursor open(LiveState state, StreamState stream) {
        long from = firstWantedNumber(stream);
        StreamPosition at = stream.hasLog ? stream.boundaryBefore(from) : stream.finalPosition;
        StreamPosition resumePosition = resumePositions.remove(stream.id);
        if (resumePosition != null) {
            at = resumePosition.compareTo(at) > 0 ? resumePosition : at;
            from = LiveEffect.StreamStarted.AFTER_LAST_DELIVERED;
        } else if (!start.isNumber()) {
            long skipped = isOfUnknownAge(stream) ? at.number() : Math.min(at.number(), lastNumberBeforeReady(stream));
            from = Math.max(from, skipped + 1);
        }
        lastNumbersWhenReady.remove(stream.id);
        Cursor cursor = new Cursor(stream, this, null);
        cursor.openAt(at.offset(), Long.MAX_VALUE);
        cursors.put(stream.id, cursor);
        stream.localCursors.add(cursor);
        startsWithoutCredit = roomBytes() > 0 ? 0 : startsWithoutCredit + 1;
        state.emit(new LiveEffect.StreamStarted(number, stream.id, at, from));
        return cursor;
    }

    void searchEnded(LiveState state, StreamState stream) {
        if (searching.remove(stream)) {
            state.catchingUp.add(this);
        }
    }

    // ---- slow readers

    void addToBacklog(LiveState state, Cursor cursor) {
        if (cursor.backlogBytes == 0 && cursor.isWaitedFor() && cursor.availableBytes() > 0) {
            cursor.backlogBytes = Archive.memoryCost(cursor.stream, cursor.stream.logEnd - cursor.stream.logStart);
            backlogBytes += cursor.backlogBytes;
            backlogCount++;
            if (isBacklogAtLimit()) {
                markBacklogFull(state);
            }
        }
    }

    private boolean isBacklogAtLimit() {
        return backlogCount >= settings.streamLimit() || backlogBytes > settings.sharedBytes() / BACKLOG_MEMORY_DIVISOR;
    }

    void markBacklogFull(LiveState state) {
        if (backlogFullNanos == LiveState.NEVER) {
            backlogFullNanos = state.nowNanos;
        }
    }

    /** Whether this node reports the subscription's read position instead of the log's end, which delays acknowledgements. */
    boolean delaysAcknowledgements() {
        return policy == SlowPolicy.BLOCK && backlogFullNanos != LiveState.NEVER;
    }

    /**
     * Whether the backlog is full, and {@code banyan.live.slow-grace} has passed since it became full or since the last
     * delivery, whichever was earlier.
     */
    boolean isOverdue(long nowNanos) {
        return backlogFullNanos != LiveState.NEVER
                && nowNanos - Math.min(backlogFullNanos, lastDeliveryNanos)
                        >= settings.slowGrace().toNanos();
    }

    /**
     * Whether the start of further streams must be postponed. Each start queues a notification for the application, so
     * the number of starts is limited while the subscription has no credit. Never true under {@link SlowPolicy#BLOCK}.
     */
    boolean mustDeferStarts() {
        return policy != SlowPolicy.BLOCK && roomBytes() <= 0 && startsWithoutCredit >= settings.tombstoneLimit();
    }

    /** Applies the {@link SlowPolicy} to a stream that starts while the subscription {@link #isOverdue}. */
    void demote(LiveState state, Cursor cursor) {
        cursor.demoted = true;
        if (!demotionReported) {
            demotionReported = true;
            reportTooSlow(state, cursor.stream, state.nowNanos - Math.min(backlogFullNanos, lastDeliveryNanos));
        }
    }

    void reportTooSlow(LiveState state, StreamState stream, long stalledNanos) {
        state.counters.demotions++;
        state.emit(
                policy == SlowPolicy.DISCONNECT
                        ? new LiveEffect.DisconnectSubscription(number, stream.id)
                        : new LiveEffect.SubscriberDemoted(number, stream.id, stalledNanos));
    }

    /**
     * Returns whether a cursor that stalls its stream must not be treated as slow, because it waits for a turn, the
     * right to deliver part of a message; see {@link MessageTurns}.
     *
     * <p>If the subscription has had no delivery for half of {@code banyan.live.slow-grace}, the cursor is excused
     * only if the subscription has credit. This method then also lets one waiting cursor proceed, which resolves the
     * following deadlock. Two subscriptions have begun messages of the same streams in a different order, and each
     * stalls the streams whose messages the other needs to finish.
     */
    boolean excuseWaitForTurn(LiveState state, Cursor cursor) {
        if (!turns.isWaiting(cursor)) {
            return false;
        }
        boolean lacksRecentDelivery =
                state.nowNanos - lastDeliveryNanos >= settings.slowGrace().toNanos() / 2;
        if (lacksRecentDelivery && roomBytes() > 0) {
            state.touch(turns.admitLowest().stream);
            lastDeliveryNanos = state.nowNanos;
            return true;
        }
        return !lacksRecentDelivery;
    }

    // ---- notifications

    /** Reports an interruption if the subscription is ready. Such reports are coalesced while it has no credit. */
    void interrupt(LiveState state) {
        if (ready && lastInterruptionNanos != state.nowNanos) {
            lastInterruptionNanos = state.nowNanos;
            interruptionPending = true;
            flushNotifications(state);
        }
    }

    void raiseCreditTo(LiveState state, long bytes) {
        grantedBytes = Math.max(grantedBytes, bytes);
        if (!queuedArchived.isEmpty() || !deferred.isEmpty()) {
            state.catchingUp.add(this);
        }
        flushNotifications(state);
        for (Cursor cursor : cursors.values()) {
            // A delivery normally ends a demotion, but after a gap there may be nothing left to deliver.
            if (cursor.demoted && roomBytes() > 0 && cursor.offset >= cursor.stream.logEnd) {
                cursor.demoted = false;
                state.touch(cursor.stream);
            }
        }
    }

    /**
     * Reports a gap. While the subscription has no credit, the gaps of a stream are coalesced, so that they do not accumulate.
     */
    void reportGap(LiveState state, LiveEffect.GapFound gap) {
        unreportedGaps.put(gap.stream(), gap);
        flushNotifications(state);
    }

    private void flushNotifications(LiveState state) {
        if (roomBytes() > 0) {
            unreportedGaps.values().forEach(state::emit);
            unreportedGaps.clear();
            if (interruptionPending) {
                interruptionPending = false;
                state.emit(new LiveEffect.SubscriptionInterrupted(number));
            }
        }
    }

    /** Reports the unread rest of an ended stream as a gap, and stops reading the stream. */
    void abandon(LiveState state, Cursor cursor, GapReason reason) {
        StreamState stream = cursor.stream;
        if (cursor.offset < stream.finalOffset) {
            reportGap(state, new LiveEffect.GapFound(number, stream.id, stream.finalPosition, reason));
        }
        endReading(state, cursor);
    }

    /** Closes the cursor of a stream that the subscription has read or skipped to its end, and notifies the application. */
    void endReading(LiveState state, Cursor cursor) {
        endReading(state, cursor, cursor.stream.finalPosition, cursor.stream.endCause);
    }

    void endReading(LiveState state, Cursor cursor, StreamPosition last, EndCause cause) {
        StreamState stream = cursor.stream;
        stream.localCursors.remove(cursor);
        cursor.close();
        dequeue(cursor);
        turns.remove(cursor);
        state.catchingUp.add(this);
        if (cursor.backlogBytes > 0) {
            backlogBytes -= cursor.backlogBytes;
            backlogCount--;
            if (!isBacklogAtLimit()) {
                backlogFullNanos = LiveState.NEVER;
                demotionReported = false;
            }
        }
        if (cause == EndCause.LOST) {
            resumePositions.put(stream.id, last);
            if (resumePositions.size() > settings.tombstoneLimit()) {
                resumePositions.remove(resumePositions.keySet().iterator().next());
            }
        }
        LiveEffect gap = unreportedGaps.remove(stream.id);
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
    int allowedBytes(Cursor cursor, int bytes) {
        return turns.allowedBytes(cursor, bytes, cursors.size());
    }

    @Override
    @Nullable
    Cursor admitNext(boolean idle) {
        return turns.admitNext(idle);
    }

    @Override
    boolean mayExceedRoom() {
        return false;
    }

    @Override
    void transfer(LiveState state, Cursor cursor, int bytes) {
        deliveredBytes += bytes;
        lastDeliveryNanos = state.nowNanos;
        if (cursor.demoted) {
            cursor.recordProgress(bytes, state.nowNanos, state.settings);
        }
        state.emit(new LiveEffect.Deliver(number, cursor.stream.id, cursor.offset, bytes));
    }
}

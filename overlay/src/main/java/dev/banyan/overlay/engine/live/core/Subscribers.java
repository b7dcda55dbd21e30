package dev.banyan.overlay.engine.live.core;

import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;

/** Manages the local subscriptions, and starts and ends their reading of each stream. */
final class Subscribers {
    /** The maximum number of concurrent {@link ArchiveSearch}es for one subscription. */
    private static final int SEARCHES_MAX = 32;

    final LingeringCounts lingeringCounts;

    private final LiveState state;
    private final LiveReports reports;

    Subscribers(LiveState state, LiveReports reports) {
        this.reports = reports;
        this.state = state;
        this.lingeringCounts = new LingeringCounts(state);
    }

    void subscribe(
            long subscriptionNumber, String name, StartAt start, SlowPolicy policy, Predicate<StreamId> rejectsStream) {
        String refusal = state.topicBudget.refuseSubscription(name);
        if (refusal != null) {
            fail(subscriptionNumber, refusal);
            return;
        }
        TopicState topic = state.topic(name);
        SubscriptionState subscription = new SubscriptionState(state, subscriptionNumber, topic, start, policy);
        subscription.rejectsStream = rejectsStream;
        state.subscriptions.put(subscription.number, subscription);
        topic.subscriptions.put(subscription.number, subscription);
        state.touch(topic);
        for (TopicState covered : topic.coveredTopics()) {
            attach(subscription, covered);
        }
        if (!start.isLatest()) {
            state.archive.offered(topic).forEach(stream -> queueArchived(subscription, stream));
        }
    }

    private void attach(SubscriptionState subscription, TopicState topic) {
        topic.subscriptions.put(subscription.number, subscription);
        state.touch(topic);
        for (StreamState stream : topic.streams.values()) {
            if (stream.hasLog) {
                startReading(subscription, stream);
            }
            state.touch(stream);
        }
    }

    void failAll(TopicState pattern, String reason) {
        for (long subscriptionNumber : List.copyOf(pattern.subscriptions.keySet())) {
            unsubscribe(subscriptionNumber);
            fail(subscriptionNumber, reason);
        }
    }

    private void fail(long subscription, String reason) {
        state.emit(new LiveEffect.SubscriptionFailed(subscription, reason));
    }

    void unsubscribe(long subscriptionNumber) {
        SubscriptionState subscription = state.subscriptions.remove(subscriptionNumber);
        if (subscription == null) {
            return;
        }
        lingeringCounts.subscriptionCancelled(subscription);
        subscription.topic.subscriptions.remove(subscriptionNumber);
        state.touch(subscription.topic);
        for (TopicState match : subscription.topic.matchingTopics) {
            match.subscriptions.remove(subscriptionNumber);
            state.touch(match);
            match.streams.values().forEach(state::touch);
        }
        for (Cursor cursor : subscription.cursors.values()) {
            cursor.close();
            cursor.stream.localCursors.remove(cursor);
            state.touch(cursor.stream);
        }
        subscription.cursors.clear();
        state.catchingUp.remove(subscription);
    }

    void raiseCreditTo(long subscriptionNumber, long bytes) {
        SubscriptionState subscription = state.subscriptions.get(subscriptionNumber);
        if (subscription != null) {
            subscription.raiseCreditTo(state, bytes);
            subscription.transferQueued(state);
        }
    }

    /** Makes the topic's subscriptions start reading a stream that has a new log, or continues after its end. */
    void streamBegan(StreamState stream) {
        if (stream.hasLog) {
            stream.topic.subscriptions.values().forEach(subscription -> startReading(subscription, stream));
        }
    }

    private void startReading(SubscriptionState subscription, StreamState stream) {
        if (subscription.hasStarted(stream)) {
            return;
        }
        if (subscription.rejectsStream.test(stream.id)) {
            stream.rejectedLocally = true;
            reports.recordDemotion(state.self, stream);
        }
        if (subscription.needsReadinessFor(stream)) {
            subscription.deferred.add(stream);
        } else if (subscription.mustDeferStarts()) {
            subscription.deferred.add(stream);
            stream.deferredLocally = true;
            reports.recordDemotion(state.self, stream);
        } else {
            Cursor cursor = subscription.open(state, stream);
            if (subscription.policy != SlowPolicy.BLOCK && subscription.isOverdue(state.nowNanos)) {
                subscription.demote(state, cursor);
                reports.recordDemotion(state.self, stream);
            }
        }
    }

    /**
     * Queues an archived stream for each subscription that lacks some of its messages; {@link #catchUp} processes the queue.
     * A ready subscription that may already have read the stream ({@link StreamState#maybeReadUpToSerial}) is interrupted
     * instead.
     */
    void queueArchived(StreamState stream) {
        for (TopicState topic : state.patterns.covering(stream.id.topic())) {
            topic.subscriptions.values().forEach(subscription -> queueArchived(subscription, stream));
        }
    }

    private void queueArchived(SubscriptionState subscription, StreamState stream) {
        if (!subscription.needsToStart(stream)
                || (stream.search != null && stream.search.subscriptions.contains(subscription))) {
            return;
        }
        if (subscription.serial <= stream.maybeReadUpToSerial && subscription.ready) {
            subscription.interrupt(state);
        } else {
            subscription.queuedArchived.add(stream);
            state.catchingUp.add(subscription);
        }
    }

    /**
     * Starts the deferred streams that can now start, and searches for the queued archived streams as credit allows.
     */
    void catchUp() {
        while (!state.catchingUp.isEmpty()) {
            SubscriptionState subscription = state.catchingUp.iterator().next();
            state.catchingUp.remove(subscription);
            subscription.transferQueued(state);
            if (subscription.ready && !subscription.mustDeferStarts()) {
                startReadingDeferred(subscription);
            }
            Iterator<StreamState> queuedArchived = subscription.queuedArchived.iterator();
            while (queuedArchived.hasNext()
                    && subscription.roomBytes() > 0
                    && subscription.searching.size() < SEARCHES_MAX) {
                StreamState stream = queuedArchived.next();
                queuedArchived.remove();
                subscription.searching.add(stream);
                stream.search().subscriptions.add(subscription);
                state.touch(stream);
            }
        }
    }

    private void startReadingDeferred(SubscriptionState subscription) {
        List<StreamState> deferred = List.copyOf(subscription.deferred);
        subscription.deferred.clear();
        for (StreamState stream : deferred) {
            stream.deferredLocally = stream.topic.subscriptions.values().stream()
                    .anyMatch(other -> other.ready && other.deferred.contains(stream));
            startReading(subscription, stream);
            state.touch(stream);
        }
    }

    /** Starts reading an archived stream, even during its search. If it has no log, at most a gap is reported. */
    void startReadingArchived(SubscriptionState subscription, StreamState stream) {
        boolean wantsGap = subscription.isOwedMessagesOf(stream) || subscription.start.isNumber();
        if (subscription.needsToStart(stream) && (stream.hasLog || wantsGap)) {
            subscription.open(state, stream);
        }
    }

    /**
     * Lets the readers of an ended stream continue from the archive. Returns false if a subscription still needs the
     * log and the archive has no room to pin it; the stream must then not be archived yet.
     */
    boolean tryReleaseToArchive(StreamState stream) {
        if (!stream.localCursors.isEmpty() && !state.archive.canPin(stream) && !tryReleaseReaders(stream)) {
            return false;
        }
        for (Cursor cursor : stream.localCursors) {
            ((SubscriptionState) cursor.outlet).addToBacklog(state, cursor);
        }
        for (SubscriptionState subscription : stream.topic.subscriptions.values()) {
            if (subscription.deferred.remove(stream)) {
                queueArchived(subscription, stream);
            }
        }
        return true;
    }

    /**
     * Returns true if no subscription needs the log. Demotes the readers that have nothing left to read, and marks the backlog of
     * each subscription that still needs the log as full.
     */
    private boolean tryReleaseReaders(StreamState stream) {
        boolean logUnneeded = true;
        for (Cursor cursor : stream.localCursors) {
            SubscriptionState subscription = (SubscriptionState) cursor.outlet;
            if (cursor.availableBytes() <= 0) {
                // This reader has read all available bytes, so it must not delay archiving.
                cursor.demoted = true;
            } else if (cursor.isWaitedFor()) {
                subscription.addToBacklog(state, cursor);
                subscription.markBacklogFull(state);
                logUnneeded = false;
            }
        }
        return logUnneeded;
    }

    void endFinishedReaders(StreamState stream) {
        if (!stream.isEnded()) {
            return;
        }
        for (int i = stream.localCursors.size() - 1; i >= 0; i--) {
            Cursor cursor = stream.localCursors.get(i);
            if (cursor.offset >= stream.finalOffset) {
                ((SubscriptionState) cursor.outlet).endReading(state, cursor);
            }
        }
    }

    /** Makes the topic's subscriptions ready, because all existing streams of the topic are now known. */
    void markSubscriptionsReady(TopicState topic) {
        topic.knowsAllStreams = true;
        for (SubscriptionState subscription : topic.subscriptions.values()) {
            // A subscription to a pattern becomes ready with the pattern, not with a topic that it matches.
            if (!subscription.ready && subscription.topic == topic) {
                subscription.becomeReady(state);
                state.emit(new LiveEffect.SubscriptionReady(subscription.number));
                if (state.earlyDrops.affects(subscription)) {
                    subscription.interrupt(state);
                }
            }
        }
    }
}

package dev.banyan.overlay.live.core;

import java.util.List;

/** The local subscriptions: where they begin in each stream, and what they are told. */
final class Subscribers {
    private final LiveState state;

    Subscribers(LiveState state) {
        this.state = state;
    }

    void subscribed(long number, String name, StartAt start, SlowPolicy policy) {
        if (state.subscriptions.size() >= state.settings.subscriptionLimit()) {
            state.refuse("subscription to " + TopicFilter.display(name), "subscription-limit");
            fail(
                    number,
                    "this node has reached its limit of " + state.settings.subscriptionLimit()
                            + " subscriptions (banyan.live.subscription-limit)");
            return;
        }
        TopicState topic = state.topic(name);
        if (topic == null) {
            fail(
                    number,
                    "this node has reached its limit of " + state.settings.topicLimit()
                            + " topics (banyan.live.topic-limit)");
            return;
        }
        SubscriptionState subscription = new SubscriptionState(number, topic, start, policy);
        state.subscriptions.put(subscription.number, subscription);
        topic.subscriptions.put(subscription.number, subscription);
        state.touch(topic);
        for (TopicState covered : topic.covered()) {
            attach(subscription, covered);
        }
    }

    private void attach(SubscriptionState subscription, TopicState topic) {
        topic.subscriptions.put(subscription.number, subscription);
        state.touch(topic);
        for (StreamState stream : topic.streams.values()) {
            if (stream.held) {
                begin(subscription, stream, stream.last, false);
            } else {
                subscription.awaits(stream);
            }
            state.touch(stream);
        }
    }

    /** Ends the local subscriptions to a pattern with a failure. */
    void failAll(TopicState pattern, String reason) {
        for (long number : List.copyOf(pattern.subscriptions.keySet())) {
            unsubscribed(number);
            fail(number, reason);
        }
    }

    private void fail(long subscription, String reason) {
        state.emit(new LiveEffect.SubscriptionFailed(subscription, reason));
    }

    void unsubscribed(long number) {
        SubscriptionState subscription = state.subscriptions.remove(number);
        if (subscription == null) {
            return;
        }
        subscription.topic.subscriptions.remove(number);
        state.touch(subscription.topic);
        for (TopicState match : subscription.topic.matches) {
            match.subscriptions.remove(number);
            state.touch(match);
            match.streams.values().forEach(state::touch);
        }
        for (Cursor cursor : subscription.cursors.values()) {
            cursor.close();
            cursor.stream.subscribers.remove(cursor);
            state.touch(cursor.stream);
        }
        subscription.cursors.clear();
    }

    void granted(long number, long bytes) {
        SubscriptionState subscription = state.subscriptions.get(number);
        if (subscription != null) {
            subscription.granted(state, bytes);
            subscription.pump(state);
        }
    }

    /** There is a log of the stream now. */
    void streamBegan(StreamState stream, StreamPosition latest) {
        for (SubscriptionState subscription : stream.topic.subscriptions.values()) {
            StreamPosition then = subscription.takeLastThen(stream);
            begin(subscription, stream, then == null ? latest : then, then == null);
        }
    }

    /** @param awaited whether the subscription was there before the stream became known, or came back */
    private void begin(SubscriptionState subscription, StreamState stream, StreamPosition latest, boolean awaited) {
        StreamPosition at = stream.low;
        long fromNumber;
        if (stream.revivedAt != null && awaited) {
            fromNumber = LiveEffect.StreamStarted.GO_ON;
        } else if (stream.fresh && awaited && !(stream.inherited && subscription.start.isNumber())) {
            fromNumber = 1;
        } else if (subscription.start.isLatest()) {
            at = stream.boundaryAtOrBelow(latest.offset());
            fromNumber = Math.max(latest.number(), at.number()) + 1;
        } else if (subscription.start.equals(StartAt.EARLIEST)) {
            fromNumber = at.number() + 1;
        } else {
            at = stream.boundaryBefore(subscription.start.number());
            fromNumber = subscription.start.number();
        }
        open(subscription, stream, at, fromNumber);
    }

    private void open(SubscriptionState subscription, StreamState stream, StreamPosition at, long fromNumber) {
        Cursor cursor = new Cursor(stream, subscription, null);
        cursor.openAt(at.offset(), Long.MAX_VALUE);
        subscription.cursors.put(stream.id, cursor);
        stream.subscribers.add(cursor);
        state.emit(new LiveEffect.StreamStarted(subscription.number, stream.id, at, fromNumber));
    }

    /** The stream goes on after all; who was told of its end reads on from there. */
    void resumed(StreamState stream) {
        for (SubscriptionState subscription : stream.topic.subscriptions.values()) {
            if (stream.held && !subscription.cursors.containsKey(stream.id)) {
                open(subscription, stream, stream.boundaryAtOrBelow(stream.have), LiveEffect.StreamStarted.GO_ON);
            }
        }
    }

    /** Whoever has all of an ended stream is told so. */
    void endWhoIsDone(StreamState stream) {
        if (!stream.isEnded()) {
            return;
        }
        for (int i = stream.subscribers.size() - 1; i >= 0; i--) {
            Cursor cursor = stream.subscribers.get(i);
            if (cursor.offset >= stream.end) {
                SubscriptionState subscription = (SubscriptionState) cursor.outlet;
                stream.subscribers.remove(i);
                cursor.close();
                subscription.ended(state, stream);
            }
        }
    }

    /** All streams of the topic that existed before are known. */
    void synced(TopicState topic) {
        topic.synced = true;
        for (SubscriptionState subscription : topic.subscriptions.values()) {
            // A subscription to a pattern waits for the pattern, not for one of its topics.
            if (!subscription.ready && subscription.topic == topic) {
                subscription.ready = true;
                state.emit(new LiveEffect.SubscriptionReady(subscription.number));
            }
        }
    }
}

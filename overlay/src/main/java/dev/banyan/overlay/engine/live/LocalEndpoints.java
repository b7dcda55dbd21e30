package dev.banyan.overlay.engine.live;

import dev.banyan.overlay.engine.live.core.StreamId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The publishers and subscriptions of one group at this node. Use it only on the group's event loop. */
final class LocalEndpoints {
    private final Map<StreamId, LocalPublisher> publishers = new LinkedHashMap<>();
    private final Map<Long, LocalSubscription> subscriptions = new LinkedHashMap<>();

    void add(StreamId stream, LocalPublisher publisher) {
        publishers.put(stream, publisher);
    }

    void add(long number, LocalSubscription subscription) {
        subscriptions.put(number, subscription);
    }

    @Nullable
    LocalPublisher removePublisher(StreamId stream) {
        return publishers.remove(stream);
    }

    @Nullable
    LocalSubscription removeSubscription(long number) {
        return subscriptions.remove(number);
    }

    void withPublisher(StreamId stream, Consumer<LocalPublisher> then) {
        LocalPublisher publisher = publishers.get(stream);
        if (publisher != null) {
            then.accept(publisher);
        }
    }

    void withSubscriberListener(long subscription, Consumer<SubscriberListener> then) {
        withSubscription(subscription, subscribed -> then.accept(subscribed.listener()));
    }

    void withSubscription(long subscription, Consumer<LocalSubscription> then) {
        LocalSubscription subscribed = subscriptions.get(subscription);
        if (subscribed != null) {
            then.accept(subscribed);
        }
    }

    List<LocalPublisher> publishers() {
        return List.copyOf(publishers.values());
    }

    /** Fails all publishers, closes all subscriptions, and removes them. */
    void endAll(String reason, boolean failure) {
        List<LocalPublisher> failing = publishers();
        List<LocalSubscription> closing = List.copyOf(subscriptions.values());
        publishers.clear();
        subscriptions.clear();
        failing.forEach(publisher -> publisher.fail(reason));
        closing.forEach(LocalSubscription::onRemoved);
        closing.forEach(subscription -> subscription.listener().closed(reason, failure));
    }
}

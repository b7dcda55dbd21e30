package dev.banyan.overlay.engine.live.core;

import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Records the topics in which an ended stream (the messages of one publisher) was dropped early, for example because
 * the {@link Archive} held too many streams. The archive normally keeps such a stream for {@code banyan.live.retain},
 * and notifies new neighbours of it. A record lasts until the stream would have expired, and has two effects. New
 * neighbours are sent a {@link RecoveryMessage.Dropped} in place of the usual notification. New subscriptions to the
 * topic that start at a given message number are notified that they may have missed messages.
 */
final class EarlyDrops {
    /**
     * A received record is stored and forwarded only if it is newer than the known record by at least this much. The
     * age in a message excludes its time in transit, so a record appears slightly newer after each hop. Without this
     * margin, it could circulate forever while parent links temporarily form a cycle.
     */
    private static final long NEWS_NANOS = 1_000_000_000;

    /**
     * The key of a record that applies to all topics. The oldest records are merged into it when there are more records
     * than {@code banyan.live.topic-limit}.
     */
    private static final Optional<String> ANY_TOPIC = Optional.empty();

    private final LiveState state;

    /**
     * For each topic, the time at which its newest dropped stream was first archived, in {@link
     * LiveState#elapsedNanos}. The least recently updated topic comes first.
     */
    private final LinkedHashMap<Optional<String>, Long> retiredNanos = new LinkedHashMap<>();

    EarlyDrops(LiveState state) {
        this.state = state;
    }

    /**
     * Records a dropped stream. The current neighbours need no notice, because they learned of the stream when it was
     * archived.
     */
    void dropped(StreamState stream) {
        record(Optional.of(stream.id.topic()), stream.retiredNanos);
    }

    void told(PeerLink from, RecoveryMessage.Dropped message) {
        long nanos = state.elapsedNanos() - message.ageNanos();
        if (isExpired(nanos)) {
            return;
        }
        for (SubscriptionState subscription : state.subscriptions.values()) {
            // A subscription becomes ready when the application is told that it will miss no later message. If this
            // node was the root at that time, no parent had sent it any records. Such a subscription is therefore
            // checked against records that arrive later.
            if (subscription.readyAtRoot
                    && nanos <= subscription.readyNanos
                    && affects(message.topic(), subscription)) {
                subscription.readyAtRoot = false;
                subscription.interrupt(state);
            }
        }
        if (nanos < retiredNanos.getOrDefault(message.topic(), LiveState.NEVER) + NEWS_NANOS) {
            return;
        }
        record(message.topic(), nanos);
        state.linksFor(state.covering(message.topic()), from).forEach(link -> state.send(link, message));
    }

    private void record(Optional<String> topic, long nanos) {
        Long known = retiredNanos.remove(topic);
        retiredNanos.put(topic, known == null ? nanos : Math.max(known, nanos));
        if (retiredNanos.size() > state.settings.topicLimit() + 1) {
            Optional<String> oldest = retiredNanos.keySet().stream()
                    .filter(Optional::isPresent)
                    .findFirst()
                    .orElseThrow();
            record(ANY_TOPIC, Objects.requireNonNull(retiredNanos.remove(oldest)));
        }
    }

    /**
     * Sends a child the records for a topic or wildcard pattern that the child has just requested. If {@code wanted} is
     * null, the link leads to a new parent, which is sent all records.
     */
    void offer(@Nullable TopicState wanted, PeerLink link) {
        retiredNanos.values().removeIf(this::isExpired);
        retiredNanos.forEach((topic, nanos) -> {
            if (wanted == null || topic.map(wanted::covers).orElse(true)) {
                state.send(link, new RecoveryMessage.Dropped(topic, state.age(nanos)));
            }
        });
    }

    /** Whether the subscription starts at a given message number, and covers a topic that has an unexpired record. */
    boolean affects(SubscriptionState subscription) {
        retiredNanos.values().removeIf(this::isExpired);
        return retiredNanos.keySet().stream().anyMatch(topic -> affects(topic, subscription));
    }

    private static boolean affects(Optional<String> topic, SubscriptionState subscription) {
        return subscription.start.isNumber()
                && topic.map(subscription.topic::covers).orElse(true);
    }

    private boolean isExpired(long nanos) {
        return state.age(nanos) >= state.retainNanos;
    }
}

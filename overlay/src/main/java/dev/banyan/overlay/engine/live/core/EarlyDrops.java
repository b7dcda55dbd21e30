package dev.banyan.overlay.engine.live.core;

import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Records each topic for which the {@link Archive} has dropped a stream before its retention time was over. Until that stream
 * would have expired, new neighbours are sent {@link RecoveryMessage.Dropped} instead of an offer of the stream, and
 * new subscriptions to the topic that start at a message number are interrupted.
 */
final class EarlyDrops {
    /**
     * A received record is stored and forwarded only if it is newer than the known record by at least this much. The
     * age in a message excludes its time in transit, so a record appears slightly newer after each hop. Without this margin,
     * a record could circulate forever while parent links temporarily form a cycle.
     */
    private static final long NEWER_MARGIN_NANOS = 1_000_000_000;

    /** The key of a record for all topics, which absorbs the oldest records beyond {@code banyan.live.topic-limit}. */
    private static final Optional<String> ANY_TOPIC = Optional.empty();

    private final LiveState state;

    /**
     * For each topic, the time at which its newest dropped stream was first archived, in {@link
     * LiveState#elapsedNanos}. The least recently updated topic comes first.
     */
    private final LinkedHashMap<Optional<String>, Long> firstArchivedNanos = new LinkedHashMap<>();

    EarlyDrops(LiveState state) {
        this.state = state;
    }

    /** Records a dropped stream. The current neighbours need no notice, because they were offered the stream. */
    void recordDropped(StreamState stream) {
        record(Optional.of(stream.id.topic()), stream.firstArchivedNanos);
    }

    void received(PeerLink from, RecoveryMessage.Dropped message) {
        long archivedNanos = state.elapsedNanos() - message.ageNanos();
        if (isExpired(archivedNanos)) {
            return;
        }
        for (SubscriptionState subscription : state.subscriptions.values()) {
            // A subscription that became ready while this node was the root had no records from a parent, so check it
            // now.
            if (subscription.readyAtRoot
                    && archivedNanos <= subscription.readyNanos
                    && affects(message.topic(), subscription)) {
                subscription.readyAtRoot = false;
                subscription.interrupt(state);
            }
        }
        if (archivedNanos < firstArchivedNanos.getOrDefault(message.topic(), LiveState.NEVER) + NEWER_MARGIN_NANOS) {
            return;
        }
        record(message.topic(), archivedNanos);
        state.linksFor(state.topicsCovering(message.topic()), from).forEach(link -> state.send(link, message));
    }

    private void record(Optional<String> topic, long archivedNanos) {
        Long known = firstArchivedNanos.remove(topic);
        firstArchivedNanos.put(topic, known == null ? archivedNanos : Math.max(known, archivedNanos));
        if (firstArchivedNanos.size() > state.settings.topicLimit() + 1) {
            Optional<String> oldest = firstArchivedNanos.keySet().stream()
                    .filter(Optional::isPresent)
                    .findFirst()
                    .orElseThrow();
            record(ANY_TOPIC, Objects.requireNonNull(firstArchivedNanos.remove(oldest)));
        }
    }

    /**
     * Sends a child the records for a topic or wildcard pattern that the child has just requested. If {@code wanted} is
     * null, the link leads to a new parent, which is sent all records.
     */
    void sendRecords(@Nullable TopicState wanted, PeerLink link) {
        firstArchivedNanos.values().removeIf(this::isExpired);
        firstArchivedNanos.forEach((topic, archivedNanos) -> {
            if (wanted == null || topic.map(wanted::covers).orElse(true)) {
                state.send(link, new RecoveryMessage.Dropped(topic, state.ageNanos(archivedNanos)));
            }
        });
    }

    /** Whether the subscription starts at a given message number, and covers a topic that has an unexpired record. */
    boolean affects(SubscriptionState subscription) {
        firstArchivedNanos.values().removeIf(this::isExpired);
        return firstArchivedNanos.keySet().stream().anyMatch(topic -> affects(topic, subscription));
    }

    private static boolean affects(Optional<String> topic, SubscriptionState subscription) {
        return subscription.start.isNumber()
                && topic.map(subscription.topic::covers).orElse(true);
    }

    private boolean isExpired(long archivedNanos) {
        return state.ageNanos(archivedNanos) >= state.retainNanos;
    }
}

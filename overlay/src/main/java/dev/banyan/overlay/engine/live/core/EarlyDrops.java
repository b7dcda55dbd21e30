package dev.banyan.overlay.engine.live.core;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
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

    /** The key of a record for all topics, which absorbs the oldest records beyond {@link #recordsMax}. */
    private static final Optional<String> ANY_TOPIC = Optional.empty();

    /** Applies unless {@code banyan.live.topic-limit} is set. */
    private static final int RECORDS_MAX = 16_384;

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
        for (SubscriptionState subscription : state.subscriptionsCovering(message.topic())) {
            // A subscription that became ready while this node was the root had no records from a parent, so check it
            // now.
            if (subscription.readyAtRoot && archivedNanos <= subscription.readyNanos && subscription.start.isNumber()) {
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
        if (firstArchivedNanos.size() > recordsMax() + 1) {
            Optional<String> oldest = firstArchivedNanos.keySet().stream()
                    .filter(Optional::isPresent)
                    .findFirst()
                    .orElseThrow();
            record(ANY_TOPIC, Objects.requireNonNull(firstArchivedNanos.remove(oldest)));
        }
    }

    private int recordsMax() {
        return state.settings.topicLimit().orElse(RECORDS_MAX);
    }

    /**
     * Sends a child the records for a topic or wildcard pattern that the child has just requested. If {@code wanted} is
     * null, the link leads to a new parent, which is sent all records.
     */
    void sendRecords(@Nullable TopicState wanted, PeerLink link) {
        for (Optional<String> topic : recordedTopics(wanted)) {
            state.send(
                    link,
                    new RecoveryMessage.Dropped(
                            topic, state.ageNanos(firstArchivedNanos.getOrDefault(topic, LiveState.NEVER))));
        }
    }

    /** Whether the subscription starts at a given message number, and covers a topic that has an unexpired record. */
    boolean affects(SubscriptionState subscription) {
        return subscription.start.isNumber()
                && !recordedTopics(subscription.topic).isEmpty();
    }

    /** Returns the keys of the unexpired records that affect a topic or pattern; all of them for null. */
    private List<Optional<String>> recordedTopics(@Nullable TopicState wanted) {
        while (!firstArchivedNanos.isEmpty()
                && isExpired(firstArchivedNanos.firstEntry().getValue())) {
            firstArchivedNanos.pollFirstEntry();
        }
        Collection<Optional<String>> candidates = wanted == null || wanted.isPattern()
                ? firstArchivedNanos.keySet()
                : List.of(Optional.of(wanted.name), ANY_TOPIC);
        return candidates.stream()
                .filter(topic -> !isExpired(firstArchivedNanos.getOrDefault(topic, LiveState.NEVER))
                        && (wanted == null || topic.map(wanted::covers).orElse(true)))
                .toList();
    }

    private boolean isExpired(long archivedNanos) {
        return state.ageNanos(archivedNanos) >= state.retainNanos;
    }
}

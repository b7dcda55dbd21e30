package dev.banyan.overlay.engine.live.core;

import dev.banyan.tree.protocol.TreeProtocol;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Keeps this node among a topic's subscribers until the messages that arrived for a cancelled subscription are
 * acknowledged. An acknowledgement counts the subscribers at the time when the low watermark passes its message. Without this
 * class, the count would omit a subscription that is cancelled as soon as it has the message, and a publisher that requires
 * this subscriber would fail.
 *
 * <p>A node is counted for a whole topic, not per message. Counting therefore ends early if another message arrives,
 * because the cancelled subscription will never receive that message.
 */
final class LingeringCounts {
    /** Limits the wait for a stalled watermark. With the default timeout, the publisher has given up by then. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(30);

    /** A topic's lingering count. {@code offsets} holds the end of each stream's log at the cancellation. */
    private record LingeringCount(Map<StreamId, Long> offsets, long untilNanos) {
        boolean stillApplies(TopicState topic, long nowNanos) {
            boolean awaitsAcknowledgement = false;
            for (StreamState stream : topic.streams.values()) {
                if (stream.logEnd > offsets.getOrDefault(stream.id, 0L)) {
                    return false;
                }
                awaitsAcknowledgement |= Math.min(stream.logEnd, stream.awaitedOffset) > stream.rootFloor;
            }
            return awaitsAcknowledgement && nowNanos < untilNanos;
        }
    }

    private final LiveState state;
    private final Map<TopicState, LingeringCount> countsByTopic = new LinkedHashMap<>();

    LingeringCounts(LiveState state) {
        this.state = state;
    }

    /** Called before the subscription is removed. */
    void subscriptionCancelled(SubscriptionState subscription) {
        for (TopicState topic : subscription.topic.coveredTopics()) {
            // Stop counting this node if it missed messages: without the subscription, nothing would record the loss.
            if (topic.streams.values().stream().anyMatch(StreamState::isMissedLocally)) {
                countsByTopic.remove(topic);
                topic.isCountLingering = false;
                continue;
            }
            Map<StreamId, Long> offsets = new TreeMap<>();
            topic.streams.forEach((id, stream) -> offsets.put(id, stream.logEnd));
            LingeringCount count = new LingeringCount(offsets, state.nowNanos + WAIT_MAX.toNanos());
            if (count.stillApplies(topic, state.nowNanos)) {
                countsByTopic.put(topic, count);
                topic.isCountLingering = true;
            }
        }
    }

    /** Ends the counts that no longer apply. Must run before a new message is reported or acknowledged. */
    void tick() {
        if (countsByTopic.isEmpty()) {
            return;
        }
        Iterator<Map.Entry<TopicState, LingeringCount>> entries =
                countsByTopic.entrySet().iterator();
        while (entries.hasNext()) {
            Map.Entry<TopicState, LingeringCount> entry = entries.next();
            TopicState topic = entry.getKey();
            if (!entry.getValue().stillApplies(topic, state.nowNanos)) {
                entries.remove();
                topic.isCountLingering = false;
                state.touch(topic);
                topic.streams.values().forEach(state::touch);
            }
        }
    }

    long nextWakeNanos() {
        long next = TreeProtocol.NEVER;
        for (LingeringCount count : countsByTopic.values()) {
            next = Math.min(next, count.untilNanos());
        }
        return next;
    }
}

package dev.banyan.overlay.topicstore;

import dev.banyan.overlay.live.core.TopicFilter;
import dev.banyan.tree.config.Section;
import java.time.Duration;
import java.util.List;

/**
 * The settings of durable topics in {@code banyan.topic}.
 *
 * @param patterns the topics that this node stores
 * @param storeWait how long a subscription waits for a store that is offline
 * @param outageMax how long a store can be down and still obtain all messages from the memory of other nodes
 */
public record DurableSettings(
        List<String> patterns, Duration maxAge, long maxBytes, Duration storeWait, Duration outageMax) {
    static final int PATTERNS_MAX = 32;

    /** Reads {@code banyan.topic}; errors name the full key. */
    public static DurableSettings from(Section topic, int messageBytesMax, Duration retain) {
        List<String> patterns = topic.texts("durable", List.of());
        if (patterns.size() > PATTERNS_MAX) {
            throw topic.bad("durable", "must have at most " + PATTERNS_MAX + " patterns, had " + patterns.size());
        }
        for (String pattern : patterns) {
            try {
                TopicFilter unused = new TopicFilter(pattern);
            } catch (IllegalArgumentException e) {
                throw topic.bad("durable", "'" + pattern + "' is not a topic pattern: " + e.getMessage());
            }
        }
        return new DurableSettings(
                patterns,
                topic.positiveDuration("durable-max-age", Duration.ofDays(7)),
                topic.bytesBetween(
                        2L * messageBytesMax, 1L << 43, "durable-max-bytes", Math.max(1L << 30, 2L * messageBytesMax)),
                topic.duration("store-wait", Duration.ofMinutes(10)),
                retain.dividedBy(2));
    }
}

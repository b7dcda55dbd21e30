package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.engine.live.core.TopicFilter;
import dev.banyan.tree.config.Section;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The settings of durable topics in {@code banyan.topic}.
 *
 * @param patterns the topics that this node stores
 * @param maxAge the age limit of a message unless its retention rule sets one; {@link RetentionRule#FOREVER} by default
 * @param maxBytes the size limit of the store; {@link RetentionRule#UNLIMITED} by default
 * @param storeWait how long a subscription waits for a store that is offline
 * @param outageMax how long a store can be down and still obtain all messages from the memory of other nodes
 * @param retention the retention rules; the first rule that matches a topic applies
 */
public record DurableSettings(
        List<String> patterns,
        Duration maxAge,
        long maxBytes,
        Duration storeWait,
        Duration outageMax,
        List<RetentionRule> retention) {
    static final int PATTERNS_MAX = 32;
    static final long BYTES_MAX = 1L << 43;

    private static final String AGE_KEY = "durable-max-age";
    private static final String BYTES_KEY = "durable-max-bytes";
    private static final String RETENTION_KEY = "durable-retention";

    /** Reads {@code banyan.topic}; errors name the full key. {@code retain} is {@code banyan.live.retain}. */
    public static DurableSettings from(Section topic, int messageBytesMax, Duration retain) {
        List<String> patterns = topic.texts("durable", List.of());
        if (patterns.size() > PATTERNS_MAX) {
            throw topic.invalid("durable", "must have at most " + PATTERNS_MAX + " patterns, had " + patterns.size());
        }
        for (String pattern : patterns) {
            try {
                var _ = new TopicFilter(pattern);
            } catch (IllegalArgumentException e) {
                throw topic.invalid("durable", "'" + pattern + "' is not a topic pattern: " + e.getMessage());
            }
        }
        Duration maxAge = isLimited(topic, AGE_KEY) ? topic.positiveDuration(AGE_KEY) : RetentionRule.FOREVER;
        long bytesMin = 2L * messageBytesMax;
        return new DurableSettings(
                patterns,
                maxAge,
                isLimited(topic, BYTES_KEY)
                        ? topic.bytesBetween(bytesMin, BYTES_MAX, BYTES_KEY)
                        : RetentionRule.UNLIMITED,
                topic.duration("store-wait", Duration.ofMinutes(10)),
                retain.dividedBy(2),
                readRetention(topic, patterns, maxAge, bytesMin));
    }

    /** Whether the operator has set a limit. There is none by default, so that acknowledged messages are not deleted unasked. */
    private static boolean isLimited(Section topic, String key) {
        return !topic.text(key, RetentionRule.UNLIMITED_TEXT).equals(RetentionRule.UNLIMITED_TEXT);
    }

    private static List<RetentionRule> readRetention(
            Section topic, List<String> storedPatterns, Duration maxAge, long bytesMin) {
        List<String> texts = topic.texts(RETENTION_KEY, List.of());
        if (texts.size() > PATTERNS_MAX) {
            throw topic.invalid(RETENTION_KEY, "must have at most " + PATTERNS_MAX + " rules, had " + texts.size());
        }
        List<RetentionRule> rules = new ArrayList<>();
        for (String text : texts) {
            RetentionRule rule;
            try {
                rule = RetentionRule.parse(text, maxAge, bytesMin);
            } catch (IllegalArgumentException e) {
                throw topic.invalid(RETENTION_KEY, "'" + text + "' is not a rule: " + e.getMessage());
            }
            // Each of the two mistakes checked below would silently delete messages that the rule was meant to keep.
            String key = rule.pattern().key();
            if (!storedPatterns.isEmpty() && !KnownStore.anyPatternMatches(storedPatterns, key, false)) {
                throw topic.invalid(RETENTION_KEY, "'" + text + "' matches no topic of " + topic.fullPath("durable"));
            }
            if (KnownStore.anyPatternMatches(
                    rules.stream().map(earlier -> earlier.pattern().text()).toList(), key, true)) {
                throw topic.invalid(
                        RETENTION_KEY,
                        "'" + text + "' never applies, because an earlier rule matches first; move it up");
            }
            rules.add(rule);
        }
        return List.copyOf(rules);
    }

    /** Returns the number of a topic's rule, from 1; 0 if it has none. */
    int ruleNumberOf(String topic) {
        for (int i = 0; i < retention.size(); i++) {
            if (retention.get(i).pattern().matches(topic)) {
                return i + 1;
            }
        }
        return 0;
    }

    /** Returns the limits for a result of {@link #ruleNumberOf}. */
    RetentionRule rule(int number) {
        return number == 0
                ? new RetentionRule(new TopicFilter(">"), maxAge, RetentionRule.UNLIMITED, RetentionRule.UNLIMITED)
                : retention.get(number - 1);
    }

    /** Returns a hash of the retention rules, for comparison between nodes; 0 without rules. */
    int rulesDigest() {
        return retention.stream()
                .map(rule ->
                        rule.pattern().text() + " " + rule.maxAge() + " " + rule.maxBytes() + " " + rule.maxMessages())
                .collect(Collectors.joining("\n"))
                .hashCode();
    }

    /** The longest time for which any message is kept. */
    Duration longestAge() {
        return retention.stream()
                .map(RetentionRule::maxAge)
                .reduce(maxAge, (one, other) -> one.compareTo(other) > 0 ? one : other);
    }

    List<String> patternKeys() {
        return patterns.stream().map(pattern -> new TopicFilter(pattern).key()).toList();
    }
}

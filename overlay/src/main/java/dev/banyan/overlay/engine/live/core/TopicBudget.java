package dev.banyan.overlay.engine.live.core;

import java.nio.charset.StandardCharsets;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the topics, patterns and local subscriptions of a node by their estimated heap, {@code
 * banyan.live.topic-memory}. A configured {@code topic-limit} or {@code subscription-limit} replaces that bound with a
 * count.
 */
final class TopicBudget {
    /** The default topic limit of Banyan 0.3.0. */
    static final int OLDER_TOPIC_LIMIT = 1024;

    /** The estimated heap of a topic, without its name. Measured: 600 bytes at a root, with a name of 15. */
    private static final int TOPIC_BYTES = 640;

    /** The estimated heap of a subscription without messages, including its objects outside the core. Measured: 2,200 bytes. */
    private static final int SUBSCRIPTION_BYTES = 2560;

    /** Each new topic is compared with every pattern. */
    private static final int PATTERNS_MAX = 1024;

    /**
     * Bounds the size of all topics in a {@link LiveFrame.Report}. A report may withdraw all of them and request as
     * many others, and must not exceed 32 MiB.
     */
    private static final int REPORT_BYTES_MAX = 15 << 20;

    private static final int REPORT_ENTRY_BYTES = 8;

    private record Limit(String setting, String description) {}

    private final LiveState state;
    private long reportBytes;

    TopicBudget(LiveState state) {
        this.state = state;
    }

    /** Adds a topic to the usage ({@code delta} 1) or removes it (-1). */
    void count(TopicState topic, int delta) {
        reportBytes += (long) delta * (topic.name.getBytes(StandardCharsets.UTF_8).length + REPORT_ENTRY_BYTES);
    }

    boolean hasRoomForTopic() {
        return reachedLimit(false) == null;
    }

    /** Returns null if the topic or pattern is known or fits. Otherwise reports the limit, and returns the reason. */
    @Nullable
    String refuseTopic(String name) {
        return state.topics.containsKey(name)
                ? null
                : refuse("topic ", name, reachedLimit(TopicFilter.ofKey(name) != null));
    }

    /** Like {@link #refuseTopic}, for this node's applications, which must not overrun a member of Banyan 0.3.0. */
    @Nullable
    String refuseLocalTopic(String name) {
        if (state.olderMember.isPresent()
                && state.settings.topicLimit().isEmpty()
                && state.topics.size() >= OLDER_TOPIC_LIMIT
                && !state.topics.containsKey(name)) {
            return refuse(
                    "topic ",
                    name,
                    new Limit(
                            "topic-limit",
                            "the limit of " + OLDER_TOPIC_LIMIT + " topics that applies while "
                                    + state.olderMember.get() + " runs Banyan 0.3.0;"
                                    + " upgrade all members, or set banyan.live.topic-limit on all of them"));
        }
        return refuseTopic(name);
    }

    /** Like {@link #refuseLocalTopic}, for a subscription and its topic. */
    @Nullable
    String refuseSubscription(String name) {
        Limit limit = reachedLimit(state.settings.subscriptionLimit(), state.subscriptions.size(), "subscription");
        return limit == null ? refuseLocalTopic(name) : refuse("subscription to ", name, limit);
    }

    private @Nullable String refuse(String kind, String name, @Nullable Limit limit) {
        if (limit == null) {
            return null;
        }
        state.reportLimitReached(kind + TopicFilter.display(name), limit.setting());
        return "this node has reached " + limit.description();
    }

    private @Nullable Limit reachedLimit(boolean isPattern) {
        if (state.settings.topicLimit().isEmpty()) {
            if (isPattern && state.patterns.size() >= PATTERNS_MAX) {
                return new Limit(
                        "topic-limit",
                        "its limit of " + PATTERNS_MAX
                                + " patterns; subscribe to topics by name, or set banyan.live.topic-limit on all members");
            }
            if (reportBytes >= REPORT_BYTES_MAX) {
                return new Limit(
                        "topic-limit",
                        "the limit of " + (REPORT_BYTES_MAX >> 20) + " MiB for the names of its " + state.topics.size()
                                + " topics; use shorter names, or several groups");
            }
        }
        return reachedLimit(state.settings.topicLimit(), state.topics.size(), "topic");
    }

    private @Nullable Limit reachedLimit(OptionalInt countMax, int count, String item) {
        if (countMax.isPresent()) {
            return count < countMax.getAsInt()
                    ? null
                    : new Limit(
                            item + "-limit",
                            "its limit of " + countMax.getAsInt() + " " + item + "s; raise banyan.live." + item
                                    + "-limit");
        }
        // A relay keeps a second copy of a name, for the child that has requested the topic.
        long usedBytes = (long) TOPIC_BYTES * state.topics.size()
                + 2 * reportBytes
                + (long) SUBSCRIPTION_BYTES * state.subscriptions.size();
        return usedBytes < state.settings.topicMemoryBytes()
                ? null
                : new Limit(
                        "topic-memory",
                        "its limit of " + (state.settings.topicMemoryBytes() >> 20) + " MiB with "
                                + state.topics.size() + " topics and " + state.subscriptions.size()
                                + " subscriptions; raise banyan.live.topic-memory, or the heap (-Xmx), of which it may use a third");
    }
}

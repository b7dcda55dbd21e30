package dev.banyan.overlay.engine.live.core;

/**
 * The number of members in a subtree that subscribe to a topic.
 *
 * @param topic the topic's name, or the {@link TopicFilter#key} of a wildcard pattern
 * @param members 0 if no subscriber remains
 * @param blocking whether any of the subscriptions has the policy {@link SlowPolicy#BLOCK}
 */
public record SubscriberCount(String topic, int members, boolean blocking) {
    /** The maximum count. Larger sums are capped at this value. */
    public static final int MEMBERS_MAX = 1 << 24;

    public SubscriberCount {
        if (members < 0 || members > MEMBERS_MAX) {
            throw new IllegalArgumentException("a subscriber count must be 0 to " + MEMBERS_MAX + ", was " + members);
        }
    }
}

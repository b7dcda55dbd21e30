package dev.banyan.overlay;

/**
 * A neighbour or local subscription that was too slow for a topic.
 *
 * @param topic the topic; {@link #OTHERS} in an entry that sums up the slow receivers beyond the node's first 100
 * @param receiver the name of a child, of the parent or, for a local subscription, of this node; or {@link #OTHERS}
 * @param policy the policy that was applied
 * @param count the number of occurrences since this node joined the group
 */
public record SlowReceiver(String topic, String receiver, SlowPolicy policy, long count) {
    /** The topic and receiver name under which all slow receivers beyond a node's first 100 are counted. */
    public static final String OTHERS = "(others)";
}

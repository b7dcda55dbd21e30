package dev.banyan.overlay;

/**
 * A neighbour or local subscription that was too slow for a topic.
 *
 * @param topic the topic; {@link #OTHERS} once the node already lists 100 slow receivers
 * @param receiver a child, the parent, or this node if the receiver is a local subscription
 * @param policy the policy that was applied
 * @param count the number of occurrences since this node joined the group
 */
public record SlowReceiver(String topic, String receiver, SlowPolicy policy, long count) {
    /** The topic and receiver name under which all slow receivers beyond a node's first 100 are counted. */
    public static final String OTHERS = "(others)";
}

package dev.banyan.overlay.group.status;

import java.util.List;

/**
 * A report on a group's durable topics: the nodes that store them, the stored topics, and the durable subscribers.
 *
 * @param incomplete the members that did not respond, or run 0.3.0 and have more entries than fit into a response
 */
public record DurableReport(
        List<StoringNode> stores,
        List<StoredTopic> topics,
        List<DurableSubscriber> subscribers,
        List<String> incomplete) {
    /**
     * A node with {@code banyan.topic.durable}.
     *
     * @param failure why its store is failing; empty if it works
     */
    public record StoringNode(String node, List<String> patterns, boolean online, String failure) {}

    /**
     * One node's copy of a topic.
     *
     * @param bytes as counted against {@code banyan.topic.durable-max-bytes}
     */
    public record StoredTopic(String topic, String node, long messages, long bytes) {}

    /**
     * A durable subscriber, identified by its durable name.
     *
     * @param topic a topic name or a pattern
     * @param lag the number of messages that the subscriber has not processed, including expired ones
     * @param lagComplete false if the lag may be higher, because the contents of a store could not be listed in time
     */
    public record DurableSubscriber(
            String name, String node, String topic, boolean active, long lag, boolean lagComplete) {}
}

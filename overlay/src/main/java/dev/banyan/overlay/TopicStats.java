package dev.banyan.overlay;

/**
 * The resource use of a group's topics on this node, and counters since the node joined the group.
 *
 * @param topics the number of known topics, including those that only other members use
 * @param streams the number of known streams; there is one per publisher in the group
 * @param publishers the number of open publishers on this node
 * @param subscriptions the number of subscriptions on this node
 * @param memoryBytes the memory that streams use or have reserved as credit, beyond the minimum that each stream is guaranteed
 * @param memoryLimitBytes the limit of {@code memoryBytes}, derived from {@code banyan.live.memory}
 * @param demotions the number of times that this node stopped waiting for a slow neighbour or local subscription
 * @param refused the number of streams, topics, members, subscriptions and acknowledgements that were refused because
 *     of a limit
 * @param duplicateBytes the number of bytes that were received more than once
 * @param strayBytes the number of bytes that were received without being requested, or on a closed link
 * @param protocolErrors the number of links that were closed because the peer violated the protocol
 * @param upstreamChanges the number of times that a stream switched to another upstream neighbour
 */
public record TopicStats(
        int topics,
        int streams,
        int publishers,
        int subscriptions,
        long memoryBytes,
        long memoryLimitBytes,
        long demotions,
        long refused,
        long duplicateBytes,
        long strayBytes,
        long protocolErrors,
        long upstreamChanges) {}

package dev.banyan.overlay.engine.live.core;

/**
 * Running totals of a {@link LiveCore}, the state machine for the publish/subscribe streams of one group at one node.
 *
 * @param duplicateBytes received bytes that the node already had
 * @param strayBytes received bytes that the node dropped because it no longer received their stream, they lay outside
 *     the range that it could append to its copy of the stream, they violated the protocol, or their link was closed
 * @param protocolErrors links that were closed because the peer violated the protocol
 * @param refused streams, topics, members, subscriptions and acknowledgement requests that were refused because a limit
 *     was reached
 * @param demotions the number of times that a stream stopped waiting for a neighbour or subscriber that was too slow
 * @param upstreamChanges the number of times that the node chose a new neighbour from which to receive a stream
 */
public record LiveStats(
        long duplicateBytes,
        long strayBytes,
        long protocolErrors,
        long refused,
        long demotions,
        long upstreamChanges) {}

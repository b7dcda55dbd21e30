package dev.banyan.overlay.engine.live.core;

/**
 * Running totals of a {@link LiveCore}.
 *
 * @param duplicateBytes received bytes that the node already had
 * @param strayBytes received bytes that were dropped for any other {@link DropReason}
 * @param protocolErrors links that were closed because the peer violated the protocol
 * @param refused the number of items, such as streams, topics or subscriptions, that were refused at a limit
 * @param demotions the number of times that a neighbour or subscriber was demoted or disconnected as too slow
 * @param upstreamChanges the number of times that the node chose a new upstream
 */
public record LiveStats(
        long duplicateBytes,
        long strayBytes,
        long protocolErrors,
        long refused,
        long demotions,
        long upstreamChanges) {}

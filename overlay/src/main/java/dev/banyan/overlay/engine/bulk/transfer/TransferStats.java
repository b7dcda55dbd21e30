package dev.banyan.overlay.engine.bulk.transfer;

/**
 * The counters of one transfer on one node.
 *
 * @param sentBytes payload of chunks handed to links
 * @param receivedBytes payload of all chunks received on open links
 * @param duplicateBytes payload of chunks that this node already had or was verifying
 * @param strayBytes payload that was no longer wanted: it arrived on a closed link, after the end of the transfer, or
 *     after this node became unable to store the file
 * @param rejectedChunks chunks with a wrong digest
 * @param protocolErrors links closed because the peer violated the protocol
 * @param requestedChunks chunks requested from peers, at any priority
 * @param expiredRequests requests that timed out
 * @param upstreamChanges how often this node chose a new upstream for a stripe
 */
public record TransferStats(
        long sentBytes,
        long receivedBytes,
        long duplicateBytes,
        long strayBytes,
        long rejectedChunks,
        long protocolErrors,
        long requestedChunks,
        long expiredRequests,
        long upstreamChanges) {}

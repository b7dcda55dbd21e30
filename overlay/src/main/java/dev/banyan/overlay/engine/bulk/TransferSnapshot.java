package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.transfer.SavedBytes;
import dev.banyan.overlay.engine.bulk.transfer.TransferStats;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The statistics of one file transfer on one node at one instant. "As compressed" means the size on the wire, after any
 * compression.
 *
 * @param fileBytes the size of the file; if the source is still reading the file from a pipe, the size known to this
 *     node so far
 * @param growing whether the final size is still unknown
 * @param verifiedBytes the size of the verified chunks, including {@code resumedBytes}; 0 at the source, unless the
 *     source downloads the content from an external server
 * @param verifiedChunks the number of these chunks
 * @param resumedBytes the size of the verified chunks that were recovered locally, for example from a partial copy or
 *     from the previous version of the file
 * @param sentBytes the payload of all chunks passed to links, before compression, including chunks sent on a peer's
 *     explicit request
 * @param sentBytesPerPeer {@code sentBytes} by peer, including peers whose links have closed
 * @param stats the counters of the transfer's state machine: duplicates, corrupt chunks and protocol violations
 * @param malformedFrames the number of frames that were rejected as malformed
 * @param links the number of open links
 * @param longestGap the longest time so far between two successive verified chunks from the network
 * @param receivedPerPeer the payload of all received chunks, as compressed, by peer; includes duplicates
 * @param exportedPerPeer the payload sent to each peer in another site, as compressed
 * @param crossSiteSentBytes the part of the sent payload that went to other sites, as compressed
 * @param crossSiteReceivedBytes the part of the received payload that came from other sites, as compressed
 * @param saved the bytes that this node did not have to receive, thanks to compression, local data or a patch
 */
public record TransferSnapshot(
        long fileBytes,
        boolean growing,
        long verifiedBytes,
        int verifiedChunks,
        long resumedBytes,
        long sentBytes,
        Map<NodeId, Long> sentBytesPerPeer,
        TransferStats stats,
        int malformedFrames,
        int links,
        Duration longestGap,
        Map<NodeId, Received> receivedPerPeer,
        Map<NodeId, Exported> exportedPerPeer,
        long crossSiteSentBytes,
        long crossSiteReceivedBytes,
        SavedBytes saved) {
    public TransferSnapshot {
        receivedPerPeer = Collections.unmodifiableMap(new TreeMap<>(receivedPerPeer));
        exportedPerPeer = Collections.unmodifiableMap(new TreeMap<>(exportedPerPeer));
        sentBytesPerPeer = Collections.unmodifiableMap(new TreeMap<>(sentBytesPerPeer));
    }

    /** The payload sent to one peer in another site. */
    public record Exported(long bytes, Site site) {
        Exported plus(Exported later) {
            return new Exported(bytes + later.bytes, later.site);
        }
    }

    /** The payload received from one peer, and whether that peer was in another site. */
    public record Received(long bytes, boolean crossSite) {
        public Received plus(Received other) {
            return new Received(bytes + other.bytes, crossSite || other.crossSite);
        }
    }
}

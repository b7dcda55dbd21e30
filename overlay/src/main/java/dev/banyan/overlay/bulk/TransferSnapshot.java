package dev.banyan.overlay.bulk;

import dev.banyan.overlay.bulk.transfer.MemberState;
import dev.banyan.overlay.bulk.transfer.SavedBytes;
import dev.banyan.overlay.bulk.transfer.TransferStats;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * Figures of one transfer at one node at one moment.
 *
 * @param state how far this node is
 * @param fileBytes size of the file; of a stream whose end is not known, what this node knows of it
 * @param growing whether its end is not known
 * @param verifiedBytes bytes of verified chunks, those that were there from before included; 0 at the source
 * @param verifiedChunks number of verified chunks; 0 at the source
 * @param resumedBytes bytes of verified chunks that were there from before, left by an earlier life of the node or an earlier transfer
 *     of the file
 * @param verifiedBytesPerSecond rate over about the last second
 * @param sentBytes payload of all chunks handed to links, before compression, repairs included
 * @param sentBytesPerSecond rate over about the last second
 * @param sentBytesPerPeer the same, by peer; peers whose link is closed included
 * @param stats what the core counted: duplicates, wrong chunks, broken rules
 * @param malformedFrames frames that could not be read or broke a rule of the codec
 * @param links open links
 * @param hotBytes memory that holds recent chunks
 * @param longestGap longest time between two successive verified chunks so far
 * @param receivedPerPeer payload of all chunks received, as compressed, by peer; duplicates included
 * @param exportedPerPeer payload sent to the peers in other sites, as compressed
 * @param crossSiteSentBytes the part of the sent payload that went to other sites, as compressed
 * @param crossSiteReceivedBytes the part of the received payload that came from other sites, as compressed
 * @param saved what this node did not have to receive
 */
public record TransferSnapshot(
        MemberState state,
        long fileBytes,
        boolean growing,
        long verifiedBytes,
        int verifiedChunks,
        long resumedBytes,
        double verifiedBytesPerSecond,
        long sentBytes,
        double sentBytesPerSecond,
        Map<NodeId, Long> sentBytesPerPeer,
        TransferStats stats,
        int malformedFrames,
        int links,
        long hotBytes,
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

    /** The payload for one peer in another site. */
    public record Exported(long bytes, Site site) {
        Exported plus(Exported later) {
            return new Exported(bytes + later.bytes, later.site);
        }
    }

    /**
     * The payload from one peer.
     *
     * @param crossSite whether the peer was in another site
     */
    public record Received(long bytes, boolean crossSite) {
        /** Returns the sum of both. */
        public Received plus(Received other) {
            return new Received(bytes + other.bytes, crossSite || other.crossSite);
        }
    }
}

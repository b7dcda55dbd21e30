package dev.banyan.overlay.engine.bulk.transfer;

import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The state of one bulk link, a connection to a peer for one transfer: the peer's chunks, the chunks to send, and the credit. */
final class BulkPeer {
    final int number;
    final NodeId peer;
    final LinkRole role;
    /** Whether the peer is in another site. */
    boolean remote;

    boolean toSource;

    final Downstream downstream = new Downstream();
    final LinkLoad load = new LinkLoad();

    /** This node's pull requests that the peer has yet to answer. */
    final PullWindow pulls = new PullWindow();

    /** The deadlines of the peer's pull requests that this node has yet to answer, by chunk index, oldest first. */
    final Map<Integer, Long> pullQueue = new LinkedHashMap<>();

    /** Whether the ends exchange {@link BulkFrame.Status} frames: the peer supports them, and the transfer is planned. */
    boolean exchangesStatus;

    /** Whether {@link #exchangesStatus} holds and the peer is in this site, so that the two ends may pull from each other. */
    boolean canExchangePulls;

    /** Whether either end has ever reported that it pulls. From then on, the peer reports whether it serves pulls. */
    boolean hasSeenPulls;

    boolean hasOfferedToServePulls;

    /** Whether packet loss has limited this link, so that the peer is asked to open {@link ParallelLinks}. */
    boolean lossy;

    /** The status that the peer last sent. */
    BulkFrame.Status status = BulkFrame.Status.NONE;

    BulkFrame.Status sentStatus = BulkFrame.Status.NONE;

    /**
     * The chunks that the peer need not be sent: it has them, they were sent, or it is a pure relay that does not want
     * them.
     */
    final BitSet peerHas = new BitSet();

    /** The digest pages that the peer has or has been sent. */
    final BitSet peerPages = new BitSet();
    /** The chunks that this node has yet to report to the peer as verified or, at a pure relay, as not wanted. */
    final BitSet unreported = new BitSet();

    /** The chunks that this node, as a pure relay, has reported to the peer as wanted. */
    final BitSet wantedFromPeer = new BitSet();

    /** Whether this node has ever been the peer's upstream. */
    boolean everPushed;
    /**
     * Whether, at some moment of the current measurement window, no chunk for the peer was waiting for the network.
     * If so, {@link AccessMeter} does not consider this node's uplink saturated.
     */
    boolean uplinkKeptUp;

    /** When this node last sent the peer a chunk, or received an {@link BulkFrame.Upstream} frame from it. */
    long lastSentNanos;

    /** When the peer last delivered a chunk while it was the upstream of that chunk's stripe. */
    long lastPushArrivalNanos = Long.MIN_VALUE;

    boolean haveMapReceived;
    boolean pipedInputEndSent;
    /** The number of digest pages that the peer has requested ahead of their chunks; see {@link EarlyPages}. */
    int pagesRequestedByPeer;
    /** The number of digest pages that this node has requested from the peer ahead of their chunks. */
    int pagesRequestedFromPeer;
    /** Whether the peer has reported that it has the whole file. */
    boolean peerIsComplete;
    /** Whether both ends have the whole file, and {@link TransferEffect.LinkDone} has been emitted. */
    boolean linkDoneEmitted;

    /**
     * Whether the peer, while it was this node's upstream, offered chunks but did not send them; see {@link CatchUp}.
     */
    boolean stalled;

    /** Whether the peer is suspected of having failed. */
    boolean suspected;

    boolean pureRelay;
    /**
     * The chunks from the peer that failed verification. The peer considers them delivered, and sends them again only
     * on request.
     */
    final BitSet corruptChunks = new BitSet();

    int badChunkCount;
    /**
     * The credit that the peer has used, in bytes of payload. Pulled chunks use no credit. {@link #grantedBytes} is the
     * total credit that the peer has been granted.
     */
    long usedCreditBytes;

    long grantedBytes;
    /**
     * The total payload that the peer had sent when it last confirmed that it had stopped pushing ({@link
     * BulkFrame.Stopped}), in bytes. Some of these bytes may still be in flight.
     */
    long sentBytesAtStop;
    /**
     * The number of this node's requests to stop pushing that the peer has not yet confirmed with {@link
     * BulkFrame.Stopped}. Until the peer confirms, its remaining credit is unknown, and this node grants no more.
     */
    int unconfirmedStops;
    /** The stripes that this node last asked the peer to push ({@link BulkFrame.Upstream}). */
    StripeSet requestedStripes = StripeSet.NONE;

    /**
     * The stripes that the peer was last instructed to stop pushing, or all stripes if it was still draining from an
     * earlier stop. {@link #stoppedNanos} is the time of that instruction.
     */
    StripeSet stoppedStripes = StripeSet.NONE;

    long stoppedNanos;

    BulkPeer(int number, NodeId peer, LinkRole role) {
        this.number = number;
        this.peer = peer;
        this.role = role;
    }

    /** Discards the state of chunks beyond the end of piped input. */
    void truncateTo(int chunkCount) {
        for (BitSet chunks : List.of(peerHas, unreported, wantedFromPeer)) {
            chunks.clear(chunkCount, Math.max(chunkCount, chunks.length()));
        }
        downstream.chunkCountChanged();
    }

    /** The credit that remains after the chunks received so far, in bytes. */
    long creditBytes() {
        return grantedBytes - usedCreditBytes;
    }

    /**
     * Like {@link #creditBytes}, but excludes bytes that the peer has reported as sent and that are still in flight.
     */
    long unusedCreditBytes() {
        return grantedBytes - Math.max(usedCreditBytes, sentBytesAtStop);
    }

    /** Whether chunks may still arrive that the peer pushed before it was stopped. */
    boolean isDraining() {
        return unconfirmedStops > 0 || usedCreditBytes < sentBytesAtStop;
    }

    /** Whether the peer has sent its have-map, and is not suspected of having failed. */
    boolean isUsable() {
        return haveMapReceived && !suspected;
    }

    /** Whether this node may pull from the peer now. */
    boolean servesPulls() {
        return status.serves() && isUsable() && !pureRelay && badChunkCount == 0;
    }

    /**
     * Whether the peer is known not to relay chunks: it has never offered to serve pulls, although one end has reported
     * that it pulls. The source and pure relays are exempt. This node takes chunks from such a peer only as a last
     * resort.
     */
    boolean isLeaf() {
        return hasSeenPulls && !hasOfferedToServePulls && !toSource && !pureRelay;
    }

    boolean isPulling() {
        return !status.pulled().isEmpty();
    }

    /** Whether the peer can supply the chunk: it is not a pure relay, and it has the chunk or has been sent it. */
    boolean offers(int index) {
        return !pureRelay && peerHas.get(index);
    }

    int offeredCount(BitSet chunks) {
        return pureRelay ? 0 : offered(chunks).cardinality();
    }

    /** Returns a new set with those of the given chunks that the peer can supply. */
    BitSet offered(BitSet chunks) {
        if (pureRelay) {
            return new BitSet();
        }
        BitSet offered = (BitSet) peerHas.clone();
        offered.and(chunks);
        return offered;
    }
}

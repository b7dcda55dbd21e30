package dev.banyan.overlay.engine.bulk.transfer;

import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The state of one bulk link, the connection to one peer of a file transfer: the peer's chunks, the chunks to send to
 * it, and its flow-control {@link Credit}.
 *
 * <p>A <em>stripe</em> is every n-th chunk of the file, and is distributed along its own tree. An <em>upstream</em>
 * pushes the chunks of a stripe without being asked for each. A <em>pull</em> is a low-priority request for a chunk,
 * and a node <em>serves</em> pulls if it is willing to answer them. A <em>pure relay</em> is a member that cannot store
 * the file and only forwards chunks from memory. A <em>site</em> is a set of members that share a fast network, such as
 * a data centre. A <em>digest page</em> holds the digests of consecutive chunks.
 */
final class BulkPeer {
    final int number;
    final NodeId peer;
    final LinkRole role;
    /** Whether the peer is in another site. */
    boolean remote;

    /** Whether the peer is the source of the transfer. */
    boolean toSource;

    final Downstream downstream = new Downstream();
    final LinkLoad load = new LinkLoad();

    /** This node's outstanding pulls from the peer. */
    final PullWindow pulls = new PullWindow();

    /**
     * The peer's pulls that this node has not answered yet, oldest first. Maps each chunk index to the pull's deadline.
     */
    final Map<Integer, Long> pullQueue = new LinkedHashMap<>();

    /**
     * Whether the two ends exchange load reports ({@link BulkFrame.Status}). They do if the peer supports these reports
     * and the transfer is {@linkplain TransferHeader#isPlanned planned}, that is, its chunks follow trees that were
     * computed for this transfer.
     */
    boolean takesStatus;

    /**
     * Whether {@link #takesStatus} holds and the peer is in this site, so that the two ends may pull from each other.
     */
    boolean sharesLoad;

    /**
     * Whether either end has ever reported that it pulls. From then on, the peer reports whether it serves pulls.
     * {@link #hasServed} is true once the peer has reported that it serves them.
     */
    boolean hasSeenPulls;

    boolean hasServed;

    /**
     * Whether packet loss has limited this link, so that this node asks the peer to open additional connections ({@link
     * ParallelLinks}).
     */
    boolean lossy;

    BulkFrame.Status status = BulkFrame.Status.NONE;
    BulkFrame.Status toldStatus = BulkFrame.Status.NONE;

    /**
     * The chunks that the peer need not be sent: it has them, they were sent, or it is a {@link PureRelay} that does
     * not want them.
     */
    final BitSet peerHas = new BitSet();

    final BitSet peerPages = new BitSet();
    /** The chunks that this node has yet to report to the peer in a {@link BulkFrame.Have}. */
    final BitSet news = new BitSet();

    /** The chunks that this node, as a pure relay, has reported to the peer as wanted. */
    final BitSet wanted = new BitSet();

    /** Whether this node has ever been the peer's upstream. */
    boolean everPushed;
    /**
     * Whether, at some moment of the current measurement interval, no chunk for the peer was waiting for the network.
     * If so, {@link AccessMeter} does not consider this node's uplink saturated.
     */
    boolean keptUp;

    /**
     * The time at which this node last sent the peer a chunk, or last received the peer's choice of stripes to push
     * ({@link BulkFrame.Upstream}), whichever is later.
     */
    long sentNanos;

    /** When the peer last delivered a chunk of a stripe of which it was the upstream. */
    long pushedNanos = Long.MIN_VALUE;

    boolean mapReceived;
    /** Whether the final length of the content ({@link BulkFrame.End}) has been sent to the peer. */
    boolean toldEnd;
    /** The number of pages of chunk digests that the peer has requested with {@link BulkFrame.PagesWanted}. */
    int pagesWanted;
    /** The number of digest pages that this node has requested from the peer. */
    int pagesAsked;
    /** Whether the peer has reported that it has the whole file. */
    boolean complete;
    /** Whether both ends have the whole file, and {@link TransferEffect.LinkDone} has been emitted. */
    boolean done;

    /**
     * Whether the peer, while it was this node's upstream, offered chunks but did not send them; see {@link CatchUp}.
     */
    boolean stalled;

    boolean suspected;
    boolean pureRelay;
    /**
     * The chunks from the peer that failed verification. The peer considers them delivered, and sends them again only
     * on request.
     */
    final BitSet wrong = new BitSet();

    int badChunks;
    /**
     * The credit that the peer has used, in bytes of payload. Pulled chunks use no credit. {@link #grantedBytes} is the
     * total credit that the peer has been granted.
     */
    long receivedBytes;

    long grantedBytes;
    /**
     * The total payload that the peer had sent when it last confirmed that it had stopped pushing ({@link
     * BulkFrame.Stopped}), in bytes. Some of these bytes may still be in flight.
     */
    long settledBytes;
    /**
     * The number of this node's requests to stop pushing that the peer has not yet confirmed with {@link
     * BulkFrame.Stopped}. Until it has, the peer's remaining credit is unknown, and this node grants no more.
     */
    int stopsDue;
    /** The stripes that this node last asked the peer to push ({@link BulkFrame.Upstream}). */
    StripeSet toldStripes = StripeSet.NONE;

    /**
     * The stripes that the peer was last instructed to stop pushing. {@link #stoppedNanos} is the time of that
     * instruction.
     */
    StripeSet stoppedStripes = StripeSet.NONE;

    long stoppedNanos;

    BulkPeer(int number, NodeId peer, LinkRole role) {
        this.number = number;
        this.peer = peer;
        this.role = role;
    }

    /**
     * Discards the state of chunks beyond the end of the content. This is for content that the source reads from a
     * pipe, whose length is known only when it ends.
     */
    void endsAt(int chunkCount) {
        for (BitSet chunks : List.of(peerHas, news, wanted)) {
            chunks.clear(chunkCount, Math.max(chunkCount, chunks.length()));
        }
        downstream.countAnew();
    }

    /** The credit that remains after the chunks received so far, in bytes. */
    long creditBytes() {
        return grantedBytes - receivedBytes;
    }

    /**
     * Like {@link #creditBytes}, but excludes bytes that the peer has reported as sent and that are still in flight.
     */
    long unusedBytes() {
        return grantedBytes - Math.max(receivedBytes, settledBytes);
    }

    /** Whether chunks may still arrive that the peer pushed before it was stopped. */
    boolean isDraining() {
        return stopsDue > 0 || receivedBytes < settledBytes;
    }

    /**
     * Whether the peer has sent its list of chunks ({@link BulkFrame.HaveMap}), and the link is not suspected of having
     * failed.
     */
    boolean isUsable() {
        return mapReceived && !suspected;
    }

    /** Whether this node may pull from the peer now. */
    boolean serves() {
        return status.serves() && isUsable() && !pureRelay && badChunks == 0;
    }

    /**
     * Whether the peer is known not to relay chunks: it has never offered to serve pulls, although one end has reported
     * that it pulls. The source and pure relays are exempt. This node takes chunks from such a peer only as a last
     * resort.
     */
    boolean isLeaf() {
        return hasSeenPulls && !hasServed && !toSource && !pureRelay;
    }

    /** Whether the peer pulls any stripe. */
    boolean isPulling() {
        return !status.pulled().isEmpty();
    }

    /** Whether the peer can supply the chunk: it is not a pure relay, and it has the chunk or has been sent it. */
    boolean offers(int index) {
        return !pureRelay && peerHas.get(index);
    }

    /** Returns how many of the chunks the peer can supply. */
    int offersOf(BitSet chunks) {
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

package dev.banyan.overlay.bulk.transfer;

import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** One bulk link: what its peer has, what it is to be sent, what it may send to this node. */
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

    /** The chunks that the peer has pulled and that wait for their turn, with their deadlines, oldest first. */
    final Map<Integer, Long> pullQueue = new LinkedHashMap<>();

    /** Whether the transfer is planned, and the peer understands {@link BulkFrame.Status}. */
    boolean takesStatus;

    /** Whether it is also in this site, so that the two may pull from each other. */
    boolean sharesLoad;

    /** Whether either end has pulled, so that the peer has stated whether it serves; and whether it ever has. */
    boolean hasSeenPulls;

    boolean hasServed;

    /** Whether the peer is asked to dial {@link ParallelLinks}. */
    boolean lossy;

    BulkFrame.Status status = BulkFrame.Status.NONE;
    BulkFrame.Status toldStatus = BulkFrame.Status.NONE;

    /** What the peer need not be sent: what it has, was sent, or as a pure relay does not want. */
    final BitSet peerHas = new BitSet();

    final BitSet peerPages = new BitSet();
    /** What the peer is yet to be told that this node has. */
    final BitSet news = new BitSet();

    /** What this node, as a pure relay, still wants as far as the peer knows. */
    final BitSet wanted = new BitSet();

    /** The peer has taken this node as upstream. */
    boolean everPushed;
    /** Since the last look the peer had, for a moment, all that this node had for it. */
    boolean keptUp;

    /** When a chunk last left for the peer, or it took this node as upstream. */
    long sentNanos;

    boolean mapReceived;
    /** The peer has been told where the stream ends. */
    boolean toldEnd;
    /** So many pages the peer is to get as soon as they are there. */
    int pagesWanted;
    /** For so many pages it was asked. */
    int pagesAsked;
    /** The peer has said that it has the whole file. */
    boolean complete;
    /** Both ends have it, and the shell knows. */
    boolean done;

    /** As the upstream, the peer offered chunks but did not send them; see {@link CatchUp}. */
    boolean stalled;

    boolean suspected;
    boolean pureRelay;
    /** Chunks of the peer's that were wrong: as far as it knows it need not send them again. */
    final BitSet wrong = new BitSet();

    int badChunks;
    /** Payload bytes the peer has sent, and may send in total. */
    long receivedBytes;

    long grantedBytes;
    /** Payload bytes the peer had sent when it last stopped; the last of them may still be on their way. */
    long settledBytes;
    /** Answers to an Upstream of no stripes still to come; until then the credit is unsettled and no more is given. */
    int stopsDue;
    /** The stripes of which the peer was told that it is the upstream. */
    StripeSet toldStripes = StripeSet.NONE;

    /** The stripes that the peer was last told to stop, and when. */
    StripeSet stoppedStripes = StripeSet.NONE;

    long stoppedNanos;

    BulkPeer(int number, NodeId peer, LinkRole role) {
        this.number = number;
        this.peer = peer;
        this.role = role;
    }

    /** The file has so many chunks: what was said of those behind them is void. */
    void endsAt(int chunkCount) {
        for (BitSet chunks : List.of(peerHas, news, wanted)) {
            chunks.clear(chunkCount, Math.max(chunkCount, chunks.length()));
        }
        downstream.countAnew();
    }

    /** Payload bytes the peer may still send. */
    long creditBytes() {
        return grantedBytes - receivedBytes;
    }

    /** Payload bytes the peer may still send and has not sent already, as far as it has said. */
    long unusedBytes() {
        return grantedBytes - Math.max(receivedBytes, settledBytes);
    }

    /** Whether chunks may still arrive that the peer pushed before it was stopped. */
    boolean isDraining() {
        return stopsDue > 0 || receivedBytes < settledBytes;
    }

    /** Whether the peer has spoken and nothing is wrong with the link. */
    boolean isUsable() {
        return mapReceived && !suspected;
    }

    /** Whether this node may pull from the peer now. */
    boolean serves() {
        return status.serves() && isUsable() && !pureRelay && badChunks == 0;
    }

    /** Whether the peer is known to relay nothing, so that it is only a last resort. */
    boolean isLeaf() {
        return hasSeenPulls && !hasServed && !toSource && !pureRelay;
    }

    /** Whether the peer pulls any stripe. */
    boolean isPulling() {
        return !status.pulled().isEmpty();
    }

    /** Whether the peer says that it has the chunk to give. */
    boolean offers(int index) {
        return !pureRelay && peerHas.get(index);
    }

    /** How many of the chunks the peer has to give. */
    int offersOf(BitSet chunks) {
        return pureRelay ? 0 : offered(chunks).cardinality();
    }

    /** Which of the chunks the peer has to give; a new set. */
    BitSet offered(BitSet chunks) {
        if (pureRelay) {
            return new BitSet();
        }
        BitSet offered = (BitSet) peerHas.clone();
        offered.and(chunks);
        return offered;
    }
}

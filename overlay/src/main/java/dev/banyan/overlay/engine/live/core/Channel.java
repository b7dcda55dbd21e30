package dev.banyan.overlay.engine.live.core;

import org.jspecify.annotations.Nullable;

/** The state of one stream on one link to a neighbour, the peer. */
final class Channel {
    /** The delay before a stream is announced again to a peer that had no room for it. */
    static final long REANNOUNCE_DELAY_NANOS = 10_000_000_000L;
    /** The value of {@link #peerLogEnd} or {@link #ownAdvertisedLogEnd} if no log has been advertised. */
    static final long NO_LOG = -1;

    final PeerLink link;
    final StreamState stream;
    final Cursor sendCursor;

    /** This node's alias for the stream; 0 while unannounced. {@link #peerAlias} is the peer's. */
    int ownAlias;

    int peerAlias;

    /** Whether the peer is a child whose latest announcement or report places the publisher in its subtree. */
    boolean publisherBelow;

    /** The number of times that forged messages were found while this node received the stream from this peer. */
    int forgeryCount;

    /** The latest low watermark that the peer has sent while it was this node's parent; null if there is none. */
    @Nullable
    Floor parentFloor;

    /** The highest offset awaiting acknowledgement that a {@link LiveFrame.Awaited} on this channel has carried. */
    long awaitedOffset;

    /**
     * Whether the peer has sent {@code Awaited}, which implies that the publisher is or was on its side of the link.
     */
    boolean peerAwaits;

    /** Whether the peer's refusal of the stream is in effect, so that the peer keeps no state for the stream. */
    boolean refusedByPeer;
    /** Set by a refusal. While it is set, another refusal is retried only at {@link #reannounceNanos}, not at once. */
    boolean immediateRetryUsed;
    /** The time of the peer's latest refusal of the stream, an {@code Ignored} frame. */
    long refusedNanos;

    // The peer's log, as far as this node knows: its first and last message boundaries, and its end offset.
    StreamPosition peerFirstBoundary = StreamPosition.START;
    StreamPosition peerLastBoundary = StreamPosition.START;
    long peerLogEnd = NO_LOG;

    /** The first offset that the peer can send; at most that of {@link #peerFirstBoundary}. */
    long peerLogStart;

    long ownAdvertisedLogEnd = NO_LOG;

    /** The highest offset up to which the peer has ever had credit. Bytes up to that offset may be in flight. */
    long grantedUntil;
    /** Whether this node has sent {@link LiveFrame.GrantAhead}, which it does at most once per channel. */
    boolean grantedAhead;
    /** Whether the peer has delivered new bytes since it became the upstream. */
    boolean deliveredAsUpstream;

    /** When the peer became the upstream, or last sent data as the upstream. */
    long upstreamActiveNanos;

    /** Whether the child has reported an {@link Extent}, whose components the next three fields hold. */
    boolean hasExtent;

    long lowestOffset = Extent.NOBODY;
    StreamPosition highestPosition = StreamPosition.START;
    int demotedMembers;
    /** The value of {@link #lowestOffset} when {@link SlowReaderDetector} began to measure the subtree's progress. */
    long watchedLowestOffset;
    /** Whether the child's subtree is demoted: it is too slow, or wants the topic but refused this closed stream. */
    boolean excluded;

    void setPeerLog(StreamPosition first, long logEnd) {
        peerFirstBoundary = first;
        LiveFrame.LogStart start = link.pendingLogStart;
        peerLogStart = start != null && start.stream().equals(stream.id)
                ? Math.min(first.offset(), start.offset())
                : first.offset();
        peerLogEnd = logEnd;
    }

    /** Towards a child, whether the stream has not ended; otherwise, whether it is published in this node's subtree. */
    boolean isStreamActive() {
        return link.isChild() ? !stream.isEnded() : stream.isPublishedBelow();
    }

    /** Returns when to announce a refused stream again; {@link Long#MAX_VALUE} for never. */
    long reannounceNanos() {
        return refusedByPeer && (isStreamActive() || !(link.isChild() || stream.markedForArchiving))
                ? refusedNanos + REANNOUNCE_DELAY_NANOS
                : Long.MAX_VALUE;
    }

    boolean isAnnouncedToChild() {
        return link.isChild() && ownAlias != 0;
    }

    /** Whether the publisher may be on the peer's side of the link, waiting for acknowledgements. */
    boolean mayLeadToPublisher() {
        return peerAwaits || publisherBelow;
    }

    Channel(PeerLink link, StreamState stream) {
        this.link = link;
        this.stream = stream;
        this.sendCursor = new Cursor(stream, link, this);
    }
}

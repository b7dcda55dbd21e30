package dev.banyan.overlay.engine.live.core;

import org.jspecify.annotations.Nullable;

/**
 * The state of one stream on one link to a neighbour, the peer.
 *
 * <p>Each end announces the stream to the other, and advertises the range of bytes in its <em>log</em>, the buffer in
 * which it stores the stream. The peer may refuse an announcement with {@link LiveFrame.Ignored}. The stream's <em>low
 * watermark</em> is the offset up to which all subscribing members have received the stream, except for members that
 * are no longer waited for, such as slow ones. The root of the tree computes that offset from its children's reports.
 */
final class Channel {
    /** The delay before a stream is announced again to a peer that had no room for it. */
    private static final long NO_ROOM_NANOS = 10_000_000_000L;
    /**
     * The value of {@link #peerHave} or {@link #toldHave} if the peer or this node, respectively, has advertised no
     * log.
     */
    static final long NOTHING_SAID = -1;

    final PeerLink link;
    final StreamState stream;
    /** The cursor from which this node sends the stream to the peer. */
    final Cursor out;

    /**
     * The number by which this node identifies the stream on this link, or 0 if this node has not announced the stream.
     * {@link #peerAlias} is the number that the peer has assigned.
     */
    int ownAlias;

    int peerAlias;

    /**
     * Whether the peer is a child whose subtree contains the publisher, according to the peer's latest announcement or
     * report.
     */
    boolean publisherBelow;

    /** The number of times that forged messages were found while this node received the stream from this peer. */
    int forgeries;

    /**
     * The latest low watermark that the peer, as this node's parent, has sent on this channel; null if there is none.
     */
    @Nullable
    Floor floorTold;

    /**
     * The highest offset for which a {@link LiveFrame.Awaited} frame was sent or received on this channel. That frame
     * signals that the publisher is waiting for an acknowledgement up to the offset.
     */
    long awaited;

    /**
     * Whether the peer has sent {@code Awaited}, which implies that the publisher is or was on its side of the link.
     */
    boolean peerAwaits;

    /** Whether the peer's refusal of the stream is in effect, so that the peer keeps no state for the stream. */
    boolean ignored;
    /**
     * Whether this node has already repeated a refused announcement without delay. It does so after the first refusal
     * if {@link #goesOn} is true, and this flag prevents further immediate retries.
     */
    boolean insisted;
    /** The time of the peer's latest {@code Ignored}. */
    long ignoredNanos;

    StreamPosition peerLow = StreamPosition.START;
    StreamPosition peerLast = StreamPosition.START;
    long peerHave = NOTHING_SAID;
    /** The end of this node's log, as last advertised to the peer. */
    long toldHave = NOTHING_SAID;

    /**
     * The highest offset up to which this node has ever allowed the peer to send. Bytes up to that offset may be in
     * flight.
     */
    long grantedUntil;
    /**
     * Whether this node has granted the peer flow-control credit before the peer announced the stream. This happens at
     * most once per channel.
     */
    boolean grantedAhead;
    /** Whether the peer has delivered new bytes since this node chose to receive the stream from it. */
    boolean proven;

    long activeNanos;

    /**
     * Whether the peer, a child, has reported its subtree's progress. {@link #least}, {@link #most} and {@link
     * #demoted} hold the components of the same names from that report ({@link Extent}). Before the first report,
     * {@code least} is {@link Extent#NOBODY}.
     */
    boolean reported;

    long least = Extent.NOBODY;
    StreamPosition most = StreamPosition.START;
    int demoted;
    long watchedLeast;
    /**
     * Whether the peer is a child whose subtree is left out when the low watermark is computed. A child is excluded if
     * it is too slow, or if it wants the topic but has refused this stream and the publisher has closed the stream.
     */
    boolean excluded;

    /**
     * Whether this node has reason to believe that the stream is still active, even if the peer considers it finished.
     * The peer may have ended the stream because the publisher seemed to be gone. If the peer is a child, it is enough
     * that the stream has not ended at this node. If the peer is the parent, the publisher must be in this node's
     * subtree.
     */
    boolean goesOn() {
        return link.isChild() ? !stream.isEnded() : stream.isPublishedBelow();
    }

    /**
     * Returns when to announce a refused stream again, or {@link Long#MAX_VALUE} if no refusal is in effect or the
     * announcement is not to be repeated. It is repeated if {@link #goesOn} is true. To the parent, it is also repeated
     * until this node begins to remove the stream from its table of active streams.
     */
    long tellAgainNanos() {
        return ignored && (goesOn() || !(link.isChild() || stream.forgetting))
                ? ignoredNanos + NO_ROOM_NANOS
                : Long.MAX_VALUE;
    }

    /** Whether the peer is a child to which the stream has been announced. */
    boolean isToldBelow() {
        return link.isChild() && ownAlias != 0;
    }

    /**
     * Whether the publisher may be on the peer's side of the link, waiting for acknowledgements. An acknowledgement
     * lists the members that were skipped as too slow. If a member is reported as too slow a second time, this node
     * forwards the repeated report only to children for which this method returns true.
     */
    boolean leadsToReceipts() {
        return peerAwaits || publisherBelow;
    }

    Channel(PeerLink link, StreamState stream) {
        this.link = link;
        this.stream = stream;
        this.out = new Cursor(stream, link, this);
    }
}

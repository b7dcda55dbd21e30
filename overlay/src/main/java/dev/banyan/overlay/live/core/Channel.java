package dev.banyan.overlay.live.core;

import org.jspecify.annotations.Nullable;

/** One stream on one link. */
final class Channel {
    /** A peer that had no room for the stream is left alone for so long. */
    private static final long NO_ROOM_NANOS = 10_000_000_000L;
    /** The peer has not said what it has. */
    static final long NOTHING_SAID = -1;

    final PeerLink link;
    final StreamState stream;
    /** What the peer takes from this node. */
    final Cursor out;

    /** The stream's name where this node says it, and where the peer does; 0: not told. */
    int ownAlias;

    int peerAlias;

    /** A child says that the publisher is there or below, as of its last word: when it told the stream, or in a report since then. */
    boolean publisherBelow;

    /** How often a forgery was found while this was the upstream. */
    int forgeries;

    /** What a parent's last word on the floor says besides the offset. */
    @Nullable
    Floor floorTold;

    /** Both ends know that somebody waits to hear that all have the stream up to here. */
    long awaited;

    /** The peer has said so, so the publisher is or was on its side. */
    boolean peerAwaits;

    /** The peer does not keep what it is told of the stream. */
    boolean ignored;
    /** That is its answer to what it was told since it last told the stream itself. */
    boolean insisted;
    /** Since then it ignores it. */
    long ignoredNanos;

    StreamPosition peerLow = StreamPosition.START;
    StreamPosition peerLast = StreamPosition.START;
    long peerHave = NOTHING_SAID;
    /** What the peer was told that this node has. */
    long toldHave = NOTHING_SAID;

    /** The most that was ever granted to the peer: what it may have under way. */
    long grantedUntil;
    /** The peer was allowed to send before it said what it has; once for each link. */
    boolean grantedAhead;
    /** As upstream it has sent something. */
    boolean proven;

    long activeNanos;

    /** What a child's last report says; least is {@link Extent#NOBODY} before it does. */
    boolean reported;

    long least = Extent.NOBODY;
    StreamPosition most = StreamPosition.START;
    int demoted;
    long watchedLeast;
    /** The floor does not wait for what is below this child. */
    boolean excluded;

    /** Whether the stream goes on, whatever the peer believes: a parent knows better unless the publisher is below. */
    boolean goesOn() {
        return link.isChild() ? !stream.isEnded() : stream.isPublishedBelow();
    }

    /** When the peer may have room for what it ignores. */
    long tellAgainNanos() {
        return ignored && (goesOn() || !(link.isChild() || stream.forgetting))
                ? ignoredNanos + NO_ROOM_NANOS
                : Long.MAX_VALUE;
    }

    /** It leads to a child, which was told of the stream. */
    boolean isToldBelow() {
        return link.isChild() && ownAlias != 0;
    }

    /** Whether receipts may be pending below this child. An older one would fill its list of evictions with repeated names. */
    boolean leadsToReceipts() {
        return peerAwaits || (publisherBelow && !link.older);
    }

    Channel(PeerLink link, StreamState stream) {
        this.link = link;
        this.stream = stream;
        this.out = new Cursor(stream, link, this);
    }
}

package dev.banyan.overlay.state.core;

import java.util.BitSet;
import java.util.LinkedHashSet;

/** One open tree link: what its peer is yet to be sent, and when. */
final class Neighbour {
    final int link;
    /** Whether the peer is this node's parent in the tree. */
    final boolean isParent;
    /** What is news for the peer, the oldest first. A value that changes often is in here once, and keeps nobody else waiting. */
    LinkedHashSet<Key> due = new LinkedHashSet<>();

    /** Not before that time. */
    long nextNanos;
    /** News that the peer has not taken yet, of those that others followed. */
    int untaken;
    /** The peer was sent the digests of all buckets. */
    boolean toldBuckets;
    /** Those in which this node had something then. */
    final BitSet toldFull = new BitSet();

    Neighbour(int link, boolean isParent, long nowNanos) {
        this.link = link;
        this.isParent = isParent;
        this.nextNanos = nowNanos;
    }
}

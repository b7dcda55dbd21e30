package dev.banyan.overlay.engine.state.core;

import java.util.BitSet;
import java.util.LinkedHashSet;
import org.jspecify.annotations.Nullable;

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

    final Unverified unverified = new Unverified();
    /** Messages of the peer that are confirmed when {@link #unverified} is empty. */
    int unconfirmed;

    private @Nullable SealTable sentSeals;
    private @Nullable SealTable receivedSeals;

    Neighbour(int link, boolean isParent, long nowNanos) {
        this.link = link;
        this.isParent = isParent;
        this.nextNanos = nowNanos;
    }

    /** See {@link SealTable#abbreviate}. */
    Entry abbreviate(Entry entry) {
        if (entry.seal().isEmpty()) {
            return entry;
        }
        if (sentSeals == null) {
            sentSeals = new SealTable();
        }
        return sentSeals.abbreviate(entry);
    }

    /** See {@link SealTable#restore}. */
    Entry restore(Entry entry) {
        if (entry.seal().isEmpty()) {
            return entry;
        }
        if (receivedSeals == null) {
            receivedSeals = new SealTable();
        }
        return receivedSeals.restore(entry);
    }
}

package dev.banyan.overlay.engine.state.core;

import java.util.BitSet;
import java.util.LinkedHashSet;

/** The replication state of one open tree link. */
final class Neighbour {
    final int link;
    final boolean isParent;
    /** The keys to send, oldest first. A key is queued at most once, so its frequent changes delay no other key. */
    LinkedHashSet<Key> keysToSend = new LinkedHashSet<>();

    long earliestSendNanos;
    /** The number of sent batches whose acknowledgement ({@link StateMessage.Taken}) has not arrived. */
    int unacknowledgedBatches;
    /** Whether the bucket digests have been sent in the current round of anti-entropy; see {@link Reconciler}. */
    boolean hasSentBucketDigests;
    /** The buckets that were not empty according to those digests. */
    final BitSet bucketsSentAsNonEmpty = new BitSet();

    final SealTable sentSeals = new SealTable();
    final SealTable receivedSeals = new SealTable();
    final UnverifiedEntries unverified = new UnverifiedEntries();
    /** The number of received batches to acknowledge once {@link #unverified} is empty. */
    int acknowledgementsOwed;
    /** Whether the link has closed. Entries received over it may still be waiting for verification. */
    boolean closed;

    Neighbour(int link, boolean isParent, long nowNanos) {
        this.link = link;
        this.isParent = isParent;
        this.earliestSendNanos = nowNanos;
    }
}

package dev.banyan.overlay.engine.bulk.transfer;

import java.util.BitSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The queue of chunks for one peer, and the credit for sending them. The <em>pushed stripes</em> are those for which
 * the peer has made this node its upstream.
 *
 * <p>Requested chunks are sent before pushed ones. The lowest index is always pushed first, because a peer with a
 * partial copy grants credit only up to the first chunk that it may already have (see {@link HoldBack}).
 */
final class Downstream {
    /** The chunks, of any stripe, that this node has, and that the peer lacks and is not being sent. */
    private final BitSet toSend = new BitSet();
    /** The subset of {@link #toSend} that belongs to the pushed stripes. */
    private final BitSet toPush = new BitSet();

    private final BitSet requested = new BitSet();

    /** The chunks that were handed to the link but not yet sent, with the credit in bytes that each has used. */
    private final TreeMap<Integer, Integer> unsent = new TreeMap<>();

    private final BitSet handedToLink = new BitSet();
    /** All chunks of the pushed stripes; computed lazily. */
    private @Nullable BitSet ofPushedStripes;

    private int toPushCount;
    private StripeSet stripes = StripeSet.NONE;
    /** The cumulative credit that the peer has granted; {@link #spentCreditBytes} is the part that has been used. */
    private long grantBytes;

    private long spentCreditBytes;

    /** Whether this node pushes any stripe to the peer. */
    boolean isPushing() {
        return !stripes.isEmpty();
    }

    boolean isInPushedStripes(int index) {
        return stripes.has(index);
    }

    boolean pushesAll() {
        return isPushing() && stripes.size() == stripes.count();
    }

    /**
     * Returns all chunks below {@code chunkCount} that belong to the pushed stripes. Callers must not modify the set.
     */
    BitSet ofPushedStripes(int chunkCount) {
        BitSet cached = ofPushedStripes;
        if (cached == null) {
            cached = new BitSet(chunkCount);
            for (int index = 0; index < chunkCount; index++) {
                cached.set(index, isInPushedStripes(index));
            }
            ofPushedStripes = cached;
        }
        return cached;
    }

    void chunkCountChanged() {
        ofPushedStripes = null;
    }

    /** Replaces the pushed stripes. An empty set cancels unused credit and outstanding requests. */
    void setPushedStripes(StripeSet stripeSet) {
        stripes = stripeSet;
        ofPushedStripes = null;
        if (stripes.isEmpty()) {
            requested.clear();
            grantBytes = spentCreditBytes;
        }
        rebuildToPush();
    }

    private void rebuildToPush() {
        toPush.clear();
        for (int index = stripes.isEmpty() ? -1 : toSend.nextSetBit(0);
                index >= 0;
                index = toSend.nextSetBit(index + 1)) {
            if (isInPushedStripes(index)) {
                toPush.set(index);
            }
        }
        toPushCount = toPush.cardinality();
    }

    void replaceQueue(BitSet chunks) {
        toSend.clear();
        toSend.or(chunks);
        rebuildToPush();
    }

    void enqueue(int index) {
        toSend.set(index);
        if (isInPushedStripes(index) && !toPush.get(index)) {
            toPush.set(index);
            toPushCount++;
        }
    }

    void remove(int index) {
        toSend.clear(index);
        if (toPush.get(index)) {
            toPush.clear(index);
            toPushCount--;
        }
        requested.clear(index);
    }

    void retain(BitSet chunks) {
        toSend.and(chunks);
        requested.and(chunks);
        rebuildToPush();
    }

    void markRequested(int index) {
        requested.set(index);
    }

    /** Whether the peer has, or is being sent, every chunk that this node has. */
    boolean isEmpty() {
        return toSend.isEmpty();
    }

    int toPushCount() {
        return toPushCount;
    }

    /** Returns the number of chunks that wait to be pushed or that the peer has requested. */
    int dueCount() {
        return toPushCount
                + (int) requested.stream().filter(index -> !toPush.get(index)).count();
    }

    int unsentCount() {
        return unsent.size();
    }

    /** Whether the chunk is being sent, is requested or is to be pushed. The peer's waiting pulls do not count. */
    boolean needs(int index) {
        return unsent.containsKey(index) || requested.get(index) || toPush.get(index);
    }

    /**
     * Returns the lowest requested chunk, or else the lowest chunk to push if it is below {@code limit}; otherwise -1.
     */
    int nextToSend(int limit) {
        int index = requested.nextSetBit(0);
        if (index >= 0) {
            return index;
        }
        int first = firstToPush();
        return first < limit ? first : -1;
    }

    /** The first chunk that is to be pushed; -1 if there is none. */
    int firstToPush() {
        return toPush.nextSetBit(0);
    }

    StripeSet stripes() {
        return stripes;
    }

    boolean hasCreditFor(int bytes) {
        return spentCreditBytes + bytes <= grantBytes;
    }

    /** Records that a chunk was handed to the link; {@code creditBytes} is 0 for a pulled chunk. */
    void markSending(int index, int creditBytes) {
        remove(index);
        unsent.put(index, creditBytes);
        handedToLink.set(index);
        spentCreditBytes += creditBytes;
    }

    /** The index after the highest chunk that was handed to the link. */
    int sentEnd() {
        return handedToLink.length();
    }

    /** Whether the chunk is being sent in response to a {@link BulkFrame.Pull}. */
    boolean isSendingPulled(int index) {
        return unsent.getOrDefault(index, -1) == 0;
    }

    /** Adds the chunks that the link has yet to send to the given set. */
    void addUnsentTo(BitSet chunks) {
        unsent.keySet().forEach(chunks::set);
    }

    /** Adds the chunks that were handed to the link, and not requested again, to the given set. */
    void addSentTo(BitSet chunks) {
        chunks.or(handedToLink);
    }

    /** Marks the chunk as not sent, because the peer has requested it. */
    void clearSent(int index) {
        handedToLink.clear(index);
    }

    /**
     * Records that the link has finished sending the chunk, and returns whether the chunk was in {@link #unsent}.
     */
    boolean finishSending(int index) {
        return unsent.remove(index) != null;
    }

    /**
     * Reverts {@link #markSending} for a chunk that could not be sent, but does not queue it again. Returns whether the
     * chunk was in {@link #unsent}.
     */
    boolean revertSending(int index) {
        Integer creditBytes = unsent.remove(index);
        if (creditBytes != null) {
            handedToLink.clear(index);
            spentCreditBytes -= creditBytes;
        }
        return creditBytes != null;
    }

    long grantBytes() {
        return grantBytes;
    }

    void setGrant(long bytes) {
        grantBytes = bytes;
    }

    long spentCreditBytes() {
        return spentCreditBytes;
    }
}

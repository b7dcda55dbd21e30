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
    /** The chunks of all stripes that this node has and the peer lacks. */
    private final BitSet toSend = new BitSet();
    /** The subset of {@link #toSend} that belongs to the pushed stripes. */
    private final BitSet toPush = new BitSet();

    private final BitSet asked = new BitSet();

    /** The chunks that the link has yet to send, with the credit in bytes that each has used. */
    private final TreeMap<Integer, Integer> unsent = new TreeMap<>();

    private final BitSet sent = new BitSet();
    /** All chunks of the pushed stripes; computed lazily. */
    private @Nullable BitSet ofPushedStripes;

    private int toPushCount;
    private StripeSet stripes = StripeSet.NONE;
    private long grantBytes;
    private long sentBytes;

    /** Whether this node pushes any stripe to the peer. */
    boolean isOn() {
        return !stripes.isEmpty();
    }

    boolean pushes(int index) {
        return stripes.has(index);
    }

    boolean pushesAll() {
        return isOn() && stripes.size() == stripes.count();
    }

    /**
     * Returns all chunks below {@code chunkCount} that belong to the pushed stripes. Callers must not modify the set.
     */
    BitSet ofPushedStripes(int chunkCount) {
        BitSet cached = ofPushedStripes;
        if (cached == null) {
            cached = new BitSet(chunkCount);
            for (int index = 0; index < chunkCount; index++) {
                cached.set(index, pushes(index));
            }
            ofPushedStripes = cached;
        }
        return cached;
    }

    void chunkCountChanged() {
        ofPushedStripes = null;
    }

    /** Replaces the pushed stripes. An empty set cancels unused credit and outstanding requests. */
    void push(StripeSet stripeSet) {
        stripes = stripeSet;
        ofPushedStripes = null;
        if (stripes.isEmpty()) {
            asked.clear();
            grantBytes = sentBytes;
        }
        rebuildToPush();
    }

    private void rebuildToPush() {
        toPush.clear();
        for (int index = stripes.isEmpty() ? -1 : toSend.nextSetBit(0);
                index >= 0;
                index = toSend.nextSetBit(index + 1)) {
            if (pushes(index)) {
                toPush.set(index);
            }
        }
        toPushCount = toPush.cardinality();
    }

    void replace(BitSet chunks) {
        toSend.clear();
        toSend.or(chunks);
        rebuildToPush();
    }

    void add(int index) {
        toSend.set(index);
        if (pushes(index) && !toPush.get(index)) {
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
        asked.clear(index);
    }

    void retain(BitSet chunks) {
        toSend.and(chunks);
        asked.and(chunks);
        rebuildToPush();
    }

    void ask(int index) {
        asked.set(index);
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
                + (int) asked.stream().filter(index -> !toPush.get(index)).count();
    }

    int unsentCount() {
        return unsent.size();
    }

    /** Whether the chunk's bytes are still needed for this peer. */
    boolean needs(int index) {
        return unsent.containsKey(index) || asked.get(index) || toPush.get(index);
    }

    /**
     * Returns the lowest requested chunk, or else the lowest chunk to push if it is below {@code limit}; otherwise -1.
     */
    int next(int limit) {
        int index = asked.nextSetBit(0);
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

    boolean maySend(int bytes) {
        return sentBytes + bytes <= grantBytes;
    }

    /** Records that a chunk was handed to the link; {@code creditBytes} is 0 for a pulled chunk. */
    void sending(int index, int creditBytes) {
        remove(index);
        unsent.put(index, creditBytes);
        sent.set(index);
        sentBytes += creditBytes;
    }

    /** The index after the highest chunk that was sent. */
    int sentEnd() {
        return sent.length();
    }

    /** Whether the chunk is being sent in response to a {@link BulkFrame.Pull}. */
    boolean isSendingPulled(int index) {
        return unsent.getOrDefault(index, -1) == 0;
    }

    /** Adds the chunks that the link has yet to send to the given set. */
    void addUnsentTo(BitSet chunks) {
        unsent.keySet().forEach(chunks::set);
    }

    /** Adds the chunks that were sent to the peer, and not requested again, to the given set. */
    void addSentTo(BitSet chunks) {
        chunks.or(sent);
    }

    /** Marks the chunk as not sent, because the peer has requested it. */
    void notReceived(int index) {
        sent.clear(index);
    }

    /**
     * Records that the link has finished sending the chunk, and returns whether the link had been handed that chunk.
     */
    boolean sent(int index) {
        return unsent.remove(index) != null;
    }

    /**
     * Reverts {@link #sending} for a chunk that could not be sent, and returns whether the link had been handed that
     * chunk.
     */
    boolean notSent(int index) {
        Integer creditBytes = unsent.remove(index);
        if (creditBytes != null) {
            sent.clear(index);
            sentBytes -= creditBytes;
        }
        return creditBytes != null;
    }

    long grantBytes() {
        return grantBytes;
    }

    void grant(long bytes) {
        grantBytes = bytes;
    }

    long sentBytes() {
        return sentBytes;
    }
}

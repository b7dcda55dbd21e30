package dev.banyan.overlay.bulk.transfer;

import java.util.BitSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What one peer is to be sent, and how far that is. Chunks that the peer asks for go first. Then this node pushes what it has and the peer
 * lacks of the stripes for which the peer takes it as upstream, always the lowest chunk first: a peer that has part of the file grants only
 * as much as it lacks below the first chunk that it may have.
 */
final class Downstream {
    /** What this node has and the peer lacks, of all stripes. */
    private final BitSet toSend = new BitSet();
    /** Those of them that are pushed. */
    private final BitSet toPush = new BitSet();

    private final BitSet asked = new BitSet();

    /** The chunks that the link has yet to send, with the credit that each has cost. */
    private final TreeMap<Integer, Integer> unsent = new TreeMap<>();

    private final BitSet sent = new BitSet();
    /** All chunks of the stripes that are pushed; null until somebody asks. */
    private @Nullable BitSet ofPushedStripes;

    private int toPushCount;
    private StripeSet stripes = StripeSet.NONE;
    private long grantBytes;
    private long sentBytes;

    /** Whether the peer takes this node as its upstream of any stripe. */
    boolean isOn() {
        return !stripes.isEmpty();
    }

    /** Whether the peer takes this node as its upstream of the chunk's stripe. */
    boolean pushes(int index) {
        return stripes.has(index);
    }

    /** Whether the peer takes all chunks from this node. */
    boolean pushesAll() {
        return isOn() && stripes.size() == stripes.count();
    }

    /** Of so many chunks, all whose stripe the peer takes from this node; not to be changed. */
    BitSet ofPushedStripes(int chunkCount) {
        BitSet known = ofPushedStripes;
        if (known == null) {
            known = new BitSet(chunkCount);
            for (int index = 0; index < chunkCount; index++) {
                known.set(index, pushes(index));
            }
            ofPushedStripes = known;
        }
        return known;
    }

    /** The file has another number of chunks than it seemed. */
    void countAnew() {
        ofPushedStripes = null;
    }

    /** From now on exactly these stripes are pushed. With none, unused credit and open requests lapse. */
    void push(StripeSet stripeSet) {
        stripes = stripeSet;
        ofPushedStripes = null;
        if (stripes.isEmpty()) {
            asked.clear();
            grantBytes = sentBytes;
        }
        choosePushed();
    }

    private void choosePushed() {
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
        choosePushed();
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
        choosePushed();
    }

    void ask(int index) {
        asked.set(index);
    }

    /** Whether the peer has, or is being sent, all that this node has. */
    boolean isEmpty() {
        return toSend.isEmpty();
    }

    /** Chunks that this node has, the peer lacks and need not ask for. */
    int toPushCount() {
        return toPushCount;
    }

    /** The number of chunks that are to be pushed or were asked for. */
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

    /** The next chunk to send, those asked for first, of others only what is below the limit; -1 if there is none. */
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

    /** The stripes of which the peer takes this node as its upstream. */
    StripeSet stripes() {
        return stripes;
    }

    boolean maySend(int bytes) {
        return sentBytes + bytes <= grantBytes;
    }

    /** @param creditBytes what the chunk costs; 0 if it was pulled */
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

    /** Whether the chunk is being sent in response to a pull. */
    boolean isSendingPulled(int index) {
        return unsent.getOrDefault(index, -1) == 0;
    }

    /** Adds to {@code chunks} what waits to be sent to the peer. */
    void addUnsentTo(BitSet chunks) {
        unsent.keySet().forEach(chunks::set);
    }

    /** Adds to {@code chunks} all that was sent to the peer and that it did not ask for again. */
    void addSentTo(BitSet chunks) {
        chunks.or(sent);
    }

    /** The peer wants the chunk, whether it was sent or not. */
    void notReceived(int index) {
        sent.clear(index);
    }

    /** Removes a chunk from those in flight, and returns whether it was one. */
    boolean sent(int index) {
        return unsent.remove(index) != null;
    }

    /** The chunk given to {@link #sending} was not sent after all. */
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

package dev.banyan.overlay.engine.bulk.transfer;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The state of every chunk of one file transfer on this node. A chunk is first <em>received</em>, then
 * <em>verified</em> against its digest, and then <em>stored</em> in the file. A chunk is <em>lacking</em> if this node
 * wants it and has not received it. A lacking chunk that has not been requested is <em>missing</em>.
 */
final class ChunkTable {
    /** An outstanding request for a chunk. */
    record Request(int link, long deadlineNanos) {}

    private TransferHeader header;
    /** The received chunks, whether verified or still being verified. */
    private final BitSet received = new BitSet();

    private final BitSet verified = new BitSet();
    private final BitSet stored = new BitSet();
    /** The chunks that this node does not want; empty unless it is a pure relay. */
    private final BitSet unwanted = new BitSet();

    private final TreeMap<Integer, Integer> linkOfUnverifiedChunk = new TreeMap<>();
    private final NavigableMap<Integer, Request> requests = new TreeMap<>();
    /** The number of lacking chunks in each stripe. */
    private int[] lackingPerStripe;

    private long verifiedBytes;
    private long unstoredBytes;

    ChunkTable(TransferHeader header) {
        this.header = header;
        this.lackingPerStripe = new int[header.stripes()];
        recountLacking();
    }

    /** Applies the exact length of piped input, and drops the requests for chunks beyond it. */
    void setExactLength(TransferHeader exact) {
        header = exact;
        unwanted.clear(exact.chunkCount(), Math.max(exact.chunkCount(), unwanted.length()));
        requests.tailMap(exact.chunkCount(), true).clear();
        recountLacking();
    }

    void setStripeCount(int stripes) {
        lackingPerStripe = new int[stripes];
        recountLacking();
    }

    private int stripeOf(int index) {
        return index % lackingPerStripe.length;
    }

    private void recountLacking() {
        int chunks = header.chunkCount();
        int stripes = lackingPerStripe.length;
        Arrays.setAll(lackingPerStripe, stripe -> (chunks + stripes - 1 - stripe) / stripes);
        // While the length of piped input is unknown, the header may state a million chunks. Iterate only over the set
        // bits.
        BitSet notLacking = (BitSet) received.clone();
        notLacking.or(unwanted);
        notLacking.stream().takeWhile(index -> index < chunks).forEach(index -> lackingPerStripe[stripeOf(index)]--);
    }

    private void addToReceivedSet(int index) {
        if (lacks(index)) {
            lackingPerStripe[stripeOf(index)]--;
        }
        received.set(index);
    }

    private void removeFromReceivedSet(int index) {
        received.clear(index);
        if (lacks(index)) {
            lackingPerStripe[stripeOf(index)]++;
        }
    }

    /** Adds verified chunks that are already in the file: reused local data, or the content at the source. */
    void addStored(BitSet chunks) {
        chunks.stream().forEach(index -> {
            addToReceivedSet(index);
            verified.set(index);
            stored.set(index);
            verifiedBytes += header.chunkLength(index);
        });
    }

    /** Records that a chunk has arrived on the link and has yet to be verified. */
    void addToReceivedSet(int index, int link) {
        addToReceivedSet(index);
        linkOfUnverifiedChunk.put(index, link);
        requests.remove(index);
        unstoredBytes += header.chunkLength(index);
    }

    /** Records that a chunk passed verification, and returns the link that delivered it. */
    int markVerified(int index) {
        verified.set(index);
        verifiedBytes += header.chunkLength(index);
        return takeDeliveringLink(index);
    }

    /** Records that a chunk failed verification, and returns the link that delivered it. */
    int markRejected(int index) {
        removeFromReceivedSet(index);
        unstoredBytes -= header.chunkLength(index);
        return takeDeliveringLink(index);
    }

    private int takeDeliveringLink(int index) {
        Integer link = linkOfUnverifiedChunk.remove(index);
        if (link == null) {
            throw new IllegalStateException("chunk " + index + " of " + header.id() + " is not being verified");
        }
        return link;
    }

    int storedPrefixCount() {
        return stored.nextClearBit(0);
    }

    boolean awaitsStoring(int index) {
        return verified.get(index) && !stored.get(index);
    }

    /** Records that a verified chunk has been written to the file. */
    void markStored(int index) {
        stored.set(index);
        unstoredBytes -= header.chunkLength(index);
    }

    /** Discards a verified chunk that was not stored. It stays unwanted until {@link #setWanted} includes it again. */
    void forget(int index) {
        unwanted.set(index);
        removeFromReceivedSet(index);
        verified.clear(index);
        verifiedBytes -= header.chunkLength(index);
        unstoredBytes -= header.chunkLength(index);
    }

    /** Discards all stored chunks, because the file is lost. */
    void discardStored() {
        stored.stream().forEach(index -> {
            removeFromReceivedSet(index);
            verified.clear(index);
            verifiedBytes -= header.chunkLength(index);
        });
        stored.clear();
    }

    /** Replaces the set of wanted chunks. Received chunks are not affected. */
    void setWanted(BitSet chunks) {
        BitSet changed = (BitSet) unwanted.clone();
        unwanted.clear();
        unwanted.set(0, header.chunkCount());
        unwanted.andNot(chunks);
        requests.keySet().removeIf(unwanted::get);
        changed.xor(unwanted);
        changed.andNot(received);
        // Adjust the counts only for the chunks that have changed, because the file may have a million chunks.
        changed.stream().forEach(index -> lackingPerStripe[stripeOf(index)] += unwanted.get(index) ? -1 : 1);
    }

    void addRequest(int index, int link, long deadlineNanos) {
        requests.put(index, new Request(link, deadlineNanos));
    }

    void cancelRequest(int index) {
        requests.remove(index);
    }

    Map<Integer, Request> requests() {
        return requests;
    }

    boolean hasRequests(int link) {
        return !requests.isEmpty() && requests.values().stream().anyMatch(request -> request.link() == link);
    }

    /** Returns the set, not a copy, of received chunks. Callers must not modify it. */
    BitSet received() {
        return received;
    }

    boolean isReceived(int index) {
        return received.get(index);
    }

    boolean lacks(int index) {
        return !received.get(index) && !unwanted.get(index);
    }

    boolean lacksAnyOf(int stripe) {
        return lackingPerStripe[stripe] > 0;
    }

    boolean lacksAny() {
        return lackingCount() > 0;
    }

    int lackingCountOf(int stripe) {
        return lackingPerStripe[stripe];
    }

    int lackingCount() {
        int count = 0;
        for (int ofStripe : lackingPerStripe) {
            count += ofStripe;
        }
        return count;
    }

    /** Returns a new set of the wanted chunks that have been neither received nor requested. */
    BitSet missing() {
        BitSet missing = lacking();
        requests.keySet().forEach(missing::clear);
        return missing;
    }

    /** Returns a new set of the wanted chunks that have not been received. */
    BitSet lacking() {
        BitSet lacking = new BitSet(header.chunkCount());
        lacking.set(0, header.chunkCount());
        lacking.andNot(received);
        lacking.andNot(unwanted);
        return lacking;
    }

    boolean isVerified(int index) {
        return verified.get(index);
    }

    /** Returns the set, not a copy, of verified chunks. Callers must not modify it. */
    BitSet verified() {
        return verified;
    }

    boolean allStored() {
        return stored.length() == header.chunkCount() && storedPrefixCount() == header.chunkCount();
    }

    boolean hasReceivedNothing() {
        return received.isEmpty();
    }

    long verifiedBytes() {
        return verifiedBytes;
    }

    /** The bytes of the received chunks that are in memory because they are not stored yet. */
    long unstoredBytes() {
        return unstoredBytes;
    }
}

package dev.banyan.overlay.engine.bulk.transfer;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The state of every chunk of one file transfer on this node. The table holds sets of chunk indexes, and no payload. A
 * chunk is first <em>received</em>, then <em>verified</em> against its digest, and then <em>stored</em> in the file. A
 * chunk is <em>lacking</em> if this node wants it and has not received it. A lacking chunk that has not been requested
 * is <em>missing</em>.
 *
 * <p>A <em>stripe</em> is every n-th chunk of the file. A <em>link</em> is a connection to a peer, identified by a
 * number. <em>Piped input</em> is content that the source reads from a pipe. Until it ends, the transfer's header
 * states only an upper bound of its length.
 */
final class ChunkTable {
    /** An outstanding request for a chunk. */
    record Asked(int link, long deadlineNanos) {}

    private TransferHeader header;
    /** The received chunks, whether verified or still being verified. */
    private final BitSet inHand = new BitSet();

    private final BitSet verified = new BitSet();
    private final BitSet stored = new BitSet();
    /**
     * The chunks that this node does not want. The set is empty unless this node cannot store the file and only
     * forwards chunks ({@link PureRelay}).
     */
    private final BitSet unwanted = new BitSet();

    private final TreeMap<Integer, Integer> verifyingFrom = new TreeMap<>();
    private final NavigableMap<Integer, Asked> asked = new TreeMap<>();
    /** The number of lacking chunks in each stripe. */
    private int[] lackingOf;

    private long verifiedBytes;
    private long unstoredBytes;

    ChunkTable(TransferHeader header) {
        this.header = header;
        this.lackingOf = new int[header.stripes()];
        count();
    }

    /** Applies the exact length of piped input, and drops the requests for chunks beyond it. */
    void endsAt(TransferHeader exact) {
        header = exact;
        unwanted.clear(exact.chunkCount(), Math.max(exact.chunkCount(), unwanted.length()));
        asked.tailMap(exact.chunkCount(), true).clear();
        count();
    }

    /** Changes the number of stripes. */
    void deal(int stripes) {
        lackingOf = new int[stripes];
        count();
    }

    private int stripeOf(int index) {
        return index % lackingOf.length;
    }

    private void count() {
        int chunks = header.chunkCount();
        int stripes = lackingOf.length;
        Arrays.setAll(lackingOf, stripe -> (chunks + stripes - 1 - stripe) / stripes);
        // While the length of piped input is unknown, the header may state a million chunks. Iterate only over the set
        // bits.
        BitSet others = (BitSet) inHand.clone();
        others.or(unwanted);
        others.stream().takeWhile(index -> index < chunks).forEach(index -> lackingOf[stripeOf(index)]--);
    }

    private void take(int index) {
        if (lacks(index)) {
            lackingOf[stripeOf(index)]--;
        }
        inHand.set(index);
    }

    private void lose(int index) {
        inHand.clear(index);
        if (lacks(index)) {
            lackingOf[stripeOf(index)]++;
        }
    }

    /**
     * Adds verified chunks that are already in the file. They come from an interrupted transfer or from a previous
     * version of the file, or this node is the source of the transfer.
     */
    void addStored(BitSet chunks) {
        chunks.stream().forEach(index -> {
            take(index);
            verified.set(index);
            stored.set(index);
            verifiedBytes += header.chunkLength(index);
        });
    }

    void received(int index, int link) {
        take(index);
        verifyingFrom.put(index, link);
        asked.remove(index);
        unstoredBytes += header.chunkLength(index);
    }

    /** Records that a chunk passed verification, and returns the link that delivered it. */
    int verified(int index) {
        verified.set(index);
        verifiedBytes += header.chunkLength(index);
        return cameFrom(index);
    }

    /** Records that a chunk failed verification, and returns the link that delivered it. */
    int rejected(int index) {
        lose(index);
        unstoredBytes -= header.chunkLength(index);
        return cameFrom(index);
    }

    private int cameFrom(int index) {
        Integer link = verifyingFrom.remove(index);
        if (link == null) {
            throw new IllegalStateException("chunk " + index + " of " + header.id() + " is not being verified");
        }
        return link;
    }

    /** Returns the number of consecutive stored chunks at the start of the file. */
    int storedFromBegin() {
        return stored.nextClearBit(0);
    }

    boolean isUnstored(int index) {
        return verified.get(index) && !stored.get(index);
    }

    void stored(int index) {
        stored.set(index);
        unstoredBytes -= header.chunkLength(index);
    }

    /** Discards a verified chunk that was not stored. It stays unwanted until {@link #want} includes it again. */
    void forgotten(int index) {
        unwanted.set(index);
        lose(index);
        verified.clear(index);
        verifiedBytes -= header.chunkLength(index);
        unstoredBytes -= header.chunkLength(index);
    }

    /** Discards all stored chunks, because the file is lost. */
    void fileLost() {
        stored.stream().forEach(index -> {
            lose(index);
            verified.clear(index);
            verifiedBytes -= header.chunkLength(index);
        });
        stored.clear();
    }

    /** Replaces the set of wanted chunks. Received chunks are not affected. */
    void want(BitSet chunks) {
        BitSet changed = (BitSet) unwanted.clone();
        unwanted.clear();
        unwanted.set(0, header.chunkCount());
        unwanted.andNot(chunks);
        asked.keySet().removeIf(unwanted::get);
        changed.xor(unwanted);
        changed.andNot(inHand);
        // Adjust the counts only for the chunks that have changed, because the file may have a million chunks.
        changed.stream().forEach(index -> lackingOf[stripeOf(index)] += unwanted.get(index) ? -1 : 1);
    }

    void ask(int index, int link, long deadlineNanos) {
        asked.put(index, new Asked(link, deadlineNanos));
    }

    void unask(int index) {
        asked.remove(index);
    }

    Map<Integer, Asked> asked() {
        return asked;
    }

    /** Whether the link has outstanding requests. */
    boolean isAsked(int link) {
        return !asked.isEmpty() && asked.values().stream().anyMatch(open -> open.link() == link);
    }

    /** Returns the live set of received chunks. Callers must not modify it. */
    BitSet inHand() {
        return inHand;
    }

    boolean isInHand(int index) {
        return inHand.get(index);
    }

    boolean lacks(int index) {
        return !inHand.get(index) && !unwanted.get(index);
    }

    boolean lacksAnyOf(int stripe) {
        return lackingOf[stripe] > 0;
    }

    boolean lacksAny() {
        return lackingCount() > 0;
    }

    int lackingCountOf(int stripe) {
        return lackingOf[stripe];
    }

    int lackingCount() {
        int count = 0;
        for (int ofStripe : lackingOf) {
            count += ofStripe;
        }
        return count;
    }

    /** Returns a new set of the wanted chunks that have been neither received nor requested. */
    BitSet missing() {
        BitSet missing = lacking();
        asked.keySet().forEach(missing::clear);
        return missing;
    }

    /** Returns a new set of the wanted chunks that have not been received. */
    BitSet lacking() {
        BitSet lacking = new BitSet(header.chunkCount());
        lacking.set(0, header.chunkCount());
        lacking.andNot(inHand);
        lacking.andNot(unwanted);
        return lacking;
    }

    boolean isVerified(int index) {
        return verified.get(index);
    }

    /** Returns the live set of verified chunks. Callers must not modify it. */
    BitSet verified() {
        return verified;
    }

    boolean allStored() {
        return stored.length() == header.chunkCount() && storedFromBegin() == header.chunkCount();
    }

    /** Whether this node holds no chunk, verified or not. */
    boolean hasNone() {
        return inHand.isEmpty();
    }

    long verifiedBytes() {
        return verifiedBytes;
    }

    /** Payload that is in memory because it is not stored yet, in bytes. */
    long unstoredBytes() {
        return unstoredBytes;
    }
}

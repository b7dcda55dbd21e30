package dev.banyan.overlay.bulk.transfer;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Where every chunk of one transfer stands at this node. Sets of chunk indexes, no bytes. */
final class ChunkTable {
    /** A chunk asked for on a link, and until when. */
    record Asked(int link, long deadlineNanos) {}

    private TransferHeader header;
    /** Received: being verified, or verified. */
    private final BitSet inHand = new BitSet();

    private final BitSet verified = new BitSet();
    private final BitSet stored = new BitSet();
    /** What this node does not want; empty unless it is a pure relay. */
    private final BitSet unwanted = new BitSet();

    private final TreeMap<Integer, Integer> verifyingFrom = new TreeMap<>();
    private final NavigableMap<Integer, Asked> asked = new TreeMap<>();
    /** How many of each stripe are wanted and not in hand. */
    private int[] lackingOf;

    private long verifiedBytes;
    private long unstoredBytes;

    ChunkTable(TransferHeader header) {
        this.header = header;
        this.lackingOf = new int[header.stripes()];
        count();
    }

    /** The stream has ended: none of the chunks behind its end is wanted. */
    void endsAt(TransferHeader exact) {
        header = exact;
        unwanted.clear(exact.chunkCount(), Math.max(exact.chunkCount(), unwanted.length()));
        asked.tailMap(exact.chunkCount(), true).clear();
        count();
    }

    /** Counts by so many stripes from now on. */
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
        // A stream counts with a million chunks, and mostly has few.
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

    /** Chunks that are in the file from before (resumed, or the source's own). */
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

    /** How many chunks from the first on are in the file without a gap. */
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

    /** The bytes of a verified, unstored chunk go; it is wanted again only when {@link #want} says so. */
    void forgotten(int index) {
        unwanted.set(index);
        lose(index);
        verified.clear(index);
        verifiedBytes -= header.chunkLength(index);
        unstoredBytes -= header.chunkLength(index);
    }

    /** The file is lost, and with it all stored chunks. */
    void fileLost() {
        stored.stream().forEach(index -> {
            lose(index);
            verified.clear(index);
            verifiedBytes -= header.chunkLength(index);
        });
        stored.clear();
    }

    /** From now on exactly these are wanted, besides those in hand. */
    void want(BitSet chunks) {
        BitSet changed = (BitSet) unwanted.clone();
        unwanted.clear();
        unwanted.set(0, header.chunkCount());
        unwanted.andNot(chunks);
        asked.keySet().removeIf(unwanted::get);
        changed.xor(unwanted);
        changed.andNot(inHand);
        // Most stay as they are, and there may be a million.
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

    /** Whether anything was asked for on the link that has not come yet. */
    boolean isAsked(int link) {
        return !asked.isEmpty() && asked.values().stream().anyMatch(open -> open.link() == link);
    }

    /** The live set of what was received; not to be changed. */
    BitSet inHand() {
        return inHand;
    }

    boolean isInHand(int index) {
        return inHand.get(index);
    }

    boolean lacks(int index) {
        return !inHand.get(index) && !unwanted.get(index);
    }

    /** Whether anything of the stripe is wanted and not in hand. */
    boolean lacksAnyOf(int stripe) {
        return lackingOf[stripe] > 0;
    }

    /** Whether anything is wanted and not in hand. */
    boolean lacksAny() {
        return lackingCount() > 0;
    }

    /** How many of the stripe are wanted and not in hand. */
    int lackingCountOf(int stripe) {
        return lackingOf[stripe];
    }

    /** How many are wanted and not in hand. */
    int lackingCount() {
        int count = 0;
        for (int ofStripe : lackingOf) {
            count += ofStripe;
        }
        return count;
    }

    /** A new set of what is wanted, not in hand and not asked for. */
    BitSet missing() {
        BitSet missing = lacking();
        asked.keySet().forEach(missing::clear);
        return missing;
    }

    /** A new set of what is wanted and not in hand. */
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

    /** The live set; not to be changed. */
    BitSet verified() {
        return verified;
    }

    boolean allStored() {
        return stored.length() == header.chunkCount() && storedFromBegin() == header.chunkCount();
    }

    /** Whether no chunk has come yet. */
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

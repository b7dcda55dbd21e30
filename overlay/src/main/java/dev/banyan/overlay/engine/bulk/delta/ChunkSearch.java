package dev.banyan.overlay.engine.bulk.delta;

import java.util.Arrays;
import java.util.zip.CRC32;

/**
 * Searches a previous version of a file for the chunks of the new version. It finds a chunk at any offset, so that
 * insertions and deletions before the chunk do not matter. It reads the previous version once, sequentially, and slides
 * a window of one chunk's length over it.
 *
 * <p>Needs about 32 bytes for each chunk, and a buffer of one chunk plus {@link #PIECE_BYTES}. Blocking; not
 * thread-safe.
 */
public final class ChunkSearch {
    /**
     * The approximate number of bytes that one call of {@link #next(PreviousVersion, CandidateVerifier)} scans, which
     * takes a few milliseconds. A call may advance by up to one chunk more.
     */
    static final int PIECE_BYTES = 1 << 20;

    private static final int NONE = -1;
    private static final int FILTER_BITS_MIN = 16;

    /** Reads the previous version. */
    @FunctionalInterface
    public interface PreviousVersion<E extends Exception> {
        /** Reads exactly {@code length} bytes at {@code position} into {@code into}, starting at index {@code from}. */
        void read(long position, byte[] into, int from, int length) throws E;
    }

    /** Verifies candidates: windows whose checksums match those of a wanted chunk. */
    public interface CandidateVerifier<E extends Exception> {
        /**
         * Returns whether the bytes are the content of the chunk with index {@code chunk}; if so, the search for that
         * chunk ends.
         */
        boolean verify(int chunk, byte[] bytes, int from, int length) throws E;

        /**
         * Reports that chunk {@code other} has the same checksums as the just verified chunk {@code verified}, and so
         * probably the same content. The search for {@code other} ends too.
         */
        void duplicate(int verified, int other);
    }

    private final int chunkBytes;
    private final long previousBytes;
    private final RollingSum rolling;
    private final int[] chunks;
    private final long[] sums;
    /**
     * A chained hash table of the wanted chunks by rolling sum. An entry is an index into {@link #chunks}; this array
     * holds the first entry of each slot, and {@code nextInSlot} each entry's successor.
     */
    private final int[] slotHeads;

    private final int[] nextInSlot;
    /** Chains the entries that have identical checksums. Only the head of each chain is in the hash table. */
    private final int[] nextDuplicate;

    /**
     * A bit filter of the wanted chunks' rolling sums, like a Bloom filter with one hash. It is tested at every byte,
     * and is small enough for the CPU cache.
     */
    private final long[] filter;

    private final int filterShift;
    private final byte[] buffer;
    /** The offset of the buffer in the previous version. */
    private long bufferOffset;

    private int bufferedBytes;
    /** The start of the next window in the buffer. */
    private int windowStart;
    /** The rolling sum of the window at {@link #windowStart}. */
    private int sum;

    private int wantedCount;

    /**
     * Creates a search.
     *
     * @param chunkBytes length of each of the chunks
     * @param chunks indexes of the chunks to find
     * @param sums their checksums, from {@link ChunkSums#of}
     * @param previousBytes length of the previous version
     */
    public ChunkSearch(int chunkBytes, int[] chunks, long[] sums, long previousBytes) {
        this.chunkBytes = chunkBytes;
        this.previousBytes = previousBytes;
        this.rolling = new RollingSum(chunkBytes);
        this.chunks = chunks.clone();
        this.sums = sums.clone();
        this.wantedCount = chunks.length;
        int bits = Math.max(FILTER_BITS_MIN, Integer.SIZE - Integer.numberOfLeadingZeros(chunks.length) + 5);
        this.filterShift = Integer.SIZE - bits;
        this.filter = new long[1 << (bits - 6)];
        this.slotHeads = new int[Integer.highestOneBit(Math.max(1, chunks.length)) * 2];
        this.nextInSlot = new int[chunks.length];
        this.buffer = new byte[(int) Math.min(previousBytes, (long) chunkBytes + PIECE_BYTES)];
        this.nextDuplicate = new int[chunks.length];
        Arrays.fill(slotHeads, NONE);
        Arrays.fill(nextDuplicate, NONE);
        for (int entry = chunks.length - 1; entry >= 0; entry--) {
            add(entry);
        }
    }

    private void add(int entry) {
        int rollingSum = rolling.ofCrc(ChunkSums.crc32c(sums[entry]));
        int slot = slot(rollingSum);
        for (int other = slotHeads[slot]; other != NONE; other = nextInSlot[other]) {
            if (sums[other] == sums[entry]) {
                nextDuplicate[entry] = nextDuplicate[other];
                nextDuplicate[other] = entry;
                return;
            }
        }
        filter[rollingSum >>> filterShift >>> 6] |= 1L << (rollingSum >>> filterShift);
        nextInSlot[entry] = slotHeads[slot];
        slotHeads[slot] = entry;
    }

    private int slot(int sum) {
        return sum & (slotHeads.length - 1);
    }

    /** Returns the number of bytes of the previous version that have been scanned. */
    public long searchedBytes() {
        return bufferOffset + windowStart;
    }

    /**
     * Scans the next part of the previous version; see {@link #PIECE_BYTES}.
     *
     * @return whether both unscanned bytes and wanted chunks remain
     */
    public <E extends Exception> boolean next(PreviousVersion<E> previous, CandidateVerifier<E> verifier) throws E {
        fill(previous);
        if (bufferedBytes < chunkBytes || wantedCount == 0) {
            return false;
        }
        int lastWindowStart = bufferedBytes - chunkBytes;
        sum = rolling.of(buffer, windowStart);
        while (advanceToCandidate(lastWindowStart)) {
            if (takeWindowIfWanted(verifier)) {
                windowStart += chunkBytes;
                if (windowStart > lastWindowStart) {
                    break;
                }
                sum = rolling.of(buffer, windowStart);
            } else if (windowStart < lastWindowStart) {
                sum = rolling.roll(sum, buffer[windowStart], buffer[windowStart + chunkBytes]);
                windowStart++;
            } else {
                windowStart++;
                break;
            }
        }
        return wantedCount > 0 && bufferOffset + windowStart + chunkBytes <= previousBytes;
    }

    /** Moves the unscanned bytes to the start of the buffer, and fills the rest. */
    private <E extends Exception> void fill(PreviousVersion<E> previous) throws E {
        int kept = Math.max(0, bufferedBytes - windowStart);
        System.arraycopy(buffer, bufferedBytes - kept, buffer, 0, kept);
        bufferOffset += windowStart;
        windowStart = 0;
        bufferedBytes = kept;
        int more = (int) Math.min(buffer.length - kept, previousBytes - bufferOffset - kept);
        if (more > 0) {
            previous.read(bufferOffset + kept, buffer, kept, more);
            bufferedBytes += more;
        }
    }

    /**
     * Advances to the next window whose sum passes the filter.
     *
     * @return false if there is none up to and including the window at {@code lastWindowStart}
     */
    private boolean advanceToCandidate(int lastWindowStart) {
        byte[] bytes = buffer;
        long[] bits = filter;
        int shift = filterShift;
        int windowBytes = chunkBytes;
        int windowSum = sum;
        int from = windowStart;
        while ((bits[windowSum >>> shift >>> 6] & 1L << (windowSum >>> shift)) == 0) {
            if (from == lastWindowStart) {
                windowStart = lastWindowStart + 1;
                return false;
            }
            windowSum = rolling.roll(windowSum, bytes[from], bytes[from + windowBytes]);
            from++;
        }
        windowStart = from;
        sum = windowSum;
        return true;
    }

    /** Whether the window is a wanted chunk. If so, removes the chunk and its duplicates from the search. */
    private <E extends Exception> boolean takeWindowIfWanted(CandidateVerifier<E> verifier) throws E {
        int slot = slot(sum);
        int previousEntry = NONE;
        for (int entry = slotHeads[slot]; entry != NONE; previousEntry = entry, entry = nextInSlot[entry]) {
            boolean rollingSumMatches = rolling.ofCrc(ChunkSums.crc32c(sums[entry])) == sum;
            if (rollingSumMatches
                    && windowCrc32() == ChunkSums.crc32(sums[entry])
                    && verifier.verify(chunks[entry], buffer, windowStart, chunkBytes)) {
                if (previousEntry == NONE) {
                    slotHeads[slot] = nextInSlot[entry];
                } else {
                    nextInSlot[previousEntry] = nextInSlot[entry];
                }
                wantedCount--;
                for (int other = nextDuplicate[entry]; other != NONE; other = nextDuplicate[other]) {
                    verifier.duplicate(chunks[entry], chunks[other]);
                    wantedCount--;
                }
                return true;
            }
        }
        return false;
    }

    private int windowCrc32() {
        CRC32 crc = new CRC32();
        crc.update(buffer, windowStart, chunkBytes);
        return (int) crc.getValue();
    }
}

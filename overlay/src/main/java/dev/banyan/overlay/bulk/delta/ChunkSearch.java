package dev.banyan.overlay.bulk.delta;

import java.util.Arrays;
import java.util.zip.CRC32;

/**
 * Looks for chunks of a file in an earlier version of it, at any offset: what was inserted or removed before them does not matter. Reads the
 * earlier version once, from its begin to its end.
 *
 * <p>Needs up to 32 bytes for each chunk, and memory for a chunk and a piece. Blocking; one thread at a time.
 */
public final class ChunkSearch {
    /** Bytes that one call of {@link #next} goes through, or a single chunk: some milliseconds of work. */
    static final int PIECE_BYTES = 1 << 20;

    private static final int NONE = -1;
    private static final int BITS_OF_FILTER_MIN = 16;

    /** The earlier version. */
    @FunctionalInterface
    public interface Reading<E extends Exception> {
        /** Fills {@code into} from {@code from} on with so many bytes that begin at {@code position}. */
        void read(long position, byte[] into, int from, int length) throws E;
    }

    /** Says whether what was found is the chunk. */
    public interface Hit<E extends Exception> {
        /** Returns whether the bytes are the chunk; if so, the search for that chunk ends. */
        boolean isRight(int chunk, byte[] bytes, int from, int length) throws E;

        /** Another chunk has the sums of the one that was right just now, so mostly it is the same. Nothing looks for it any more, either. */
        void alike(int right, int other);
    }

    private final int chunkBytes;
    private final long earlierBytes;
    private final RollingSum rolling;
    private final int[] chunks;
    private final long[] sums;
    /** The chunks by their sum: the first of each slot, then the next of the same slot. */
    private final int[] first;

    private final int[] next;
    /** Those that have the same sums as one in a slot, which stands for them. */
    private final int[] alike;

    /** Which sums there may be: small enough for the processor's cache, and asked for each byte. */
    private final long[] filter;

    private final int filterShift;
    private final byte[] buffer;
    /** Where the buffer begins in the earlier version, and how much of it is filled. */
    private long bufferAt;

    private int filled;
    /** Where the next window begins in the buffer. */
    private int at;
    /** Its sum. */
    private int sum;

    private int left;

    /**
     * @param chunkBytes length of each of the chunks
     * @param chunks numbers of those that are looked for
     * @param sums of each of them, as {@link ChunkSums#of} gives them
     * @param earlierBytes length of the earlier version
     */
    public ChunkSearch(int chunkBytes, int[] chunks, long[] sums, long earlierBytes) {
        this.chunkBytes = chunkBytes;
        this.earlierBytes = earlierBytes;
        this.rolling = new RollingSum(chunkBytes);
        this.chunks = chunks.clone();
        this.sums = sums.clone();
        this.left = chunks.length;
        int bits = Math.max(BITS_OF_FILTER_MIN, Integer.SIZE - Integer.numberOfLeadingZeros(chunks.length) + 5);
        this.filterShift = Integer.SIZE - bits;
        this.filter = new long[1 << (bits - 6)];
        this.first = new int[Integer.highestOneBit(Math.max(1, chunks.length)) * 2];
        this.next = new int[chunks.length];
        this.buffer = new byte[(int) Math.min(earlierBytes, (long) chunkBytes + PIECE_BYTES)];
        this.alike = new int[chunks.length];
        Arrays.fill(first, NONE);
        Arrays.fill(alike, NONE);
        for (int entry = chunks.length - 1; entry >= 0; entry--) {
            add(entry);
        }
    }

    private void add(int entry) {
        int sumOfIt = rolling.ofCrc(ChunkSums.crc32c(sums[entry]));
        int slot = slot(sumOfIt);
        for (int other = first[slot]; other != NONE; other = next[other]) {
            if (sums[other] == sums[entry]) {
                alike[entry] = alike[other];
                alike[other] = entry;
                return;
            }
        }
        filter[sumOfIt >>> filterShift >>> 6] |= 1L << (sumOfIt >>> filterShift);
        next[entry] = first[slot];
        first[slot] = entry;
    }

    private int slot(int sum) {
        return sum & (first.length - 1);
    }

    /** Bytes of the earlier version that were gone through. */
    public long searchedBytes() {
        return bufferAt + at;
    }

    /**
     * Goes through the next piece.
     *
     * @return whether there is more to go through, and something left to look for
     */
    public <E extends Exception> boolean next(Reading<E> earlier, Hit<E> hit) throws E {
        fill(earlier);
        if (filled < chunkBytes || left == 0) {
            return false;
        }
        int last = filled - chunkBytes;
        sum = rolling.of(buffer, at);
        while (goOn(last)) {
            if (isChunk(hit)) {
                at += chunkBytes;
                if (at > last) {
                    break;
                }
                sum = rolling.of(buffer, at);
            } else if (at < last) {
                sum = rolling.moved(sum, buffer[at], buffer[at + chunkBytes]);
                at++;
            } else {
                at++;
                break;
            }
        }
        return left > 0 && bufferAt + at + chunkBytes <= earlierBytes;
    }

    /** Keeps what the next windows need of the buffer, and fills the rest. */
    private <E extends Exception> void fill(Reading<E> earlier) throws E {
        int kept = Math.max(0, filled - at);
        System.arraycopy(buffer, filled - kept, buffer, 0, kept);
        bufferAt += at;
        at = 0;
        filled = kept;
        int more = (int) Math.min(buffer.length - kept, earlierBytes - bufferAt - kept);
        if (more > 0) {
            earlier.read(bufferAt + kept, buffer, kept, more);
            filled += more;
        }
    }

    /**
     * Moves to the next window whose sum may be that of a chunk.
     *
     * @return whether there is one; if not, all up to the last are done
     */
    private boolean goOn(int last) {
        byte[] bytes = buffer;
        long[] there = filter;
        int shift = filterShift;
        int ahead = chunkBytes;
        int moved = sum;
        int from = at;
        while ((there[moved >>> shift >>> 6] & 1L << (moved >>> shift)) == 0) {
            if (from == last) {
                at = last + 1;
                return false;
            }
            moved = rolling.moved(moved, bytes[from], bytes[from + ahead]);
            from++;
        }
        at = from;
        sum = moved;
        return true;
    }

    /** Whether the window is a chunk that is looked for. */
    private <E extends Exception> boolean isChunk(Hit<E> hit) throws E {
        int slot = slot(sum);
        int before = NONE;
        for (int entry = first[slot]; entry != NONE; before = entry, entry = next[entry]) {
            boolean same = rolling.ofCrc(ChunkSums.crc32c(sums[entry])) == sum;
            if (same && crc32() == ChunkSums.crc32(sums[entry]) && hit.isRight(chunks[entry], buffer, at, chunkBytes)) {
                if (before == NONE) {
                    first[slot] = next[entry];
                } else {
                    next[before] = next[entry];
                }
                left--;
                for (int other = alike[entry]; other != NONE; other = alike[other]) {
                    hit.alike(chunks[entry], chunks[other]);
                    left--;
                }
                return true;
            }
        }
        return false;
    }

    private int crc32() {
        CRC32 crc = new CRC32();
        crc.update(buffer, at, chunkBytes);
        return (int) crc.getValue();
    }
}

package dev.banyan.overlay.engine.bulk.patch;

import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A direct-mapped cache with read-ahead over a {@link PatchInput} (the <em>input</em>), which it divides into pages of
 * 4 KiB. Reads of the input may be expensive, so each miss loads a <em>batch</em> of consecutive pages. If scattered
 * reads keep missing, the input is copied once to a temporary file, from which single pages are cheap to read.
 */
final class PageCache implements PatchInput {
    private static final int PAGE_BITS = 12;
    private static final int PAGE_BYTES = 1 << PAGE_BITS;
    private static final int SCATTERED_BATCH_BYTES = 1 << 15;
    private static final int BATCH_BYTES_MAX = 1 << 18;
    private static final int SCATTERED_READS_BEFORE_SPILL = 1024;

    private final byte[] data;

    /** For each slot of the cache, the number of the page that it holds, plus one; 0 if the slot is empty. */
    private final long[] tags;

    private PatchInput input;
    private @Nullable ScratchFile spill;
    private long scatteredReadCount;
    private long batchEnd;

    /**
     * The number of bytes copied or matched since the last miss. The batch size doubles only if at least an eighth of
     * the last batch was used; otherwise each read of a few bytes could cost a whole batch.
     */
    private long usedBytes;

    private int batchBytes = SCATTERED_BATCH_BYTES;

    /**
     * Creates a cache. {@code spill} is the temporary file to which the input may be copied; null if {@code input} is
     * itself a temporary file.
     */
    PageCache(PatchInput input, long capacityBytes, @Nullable ScratchFile spill) {
        this.input = input;
        this.spill = spill;
        data = new byte[Words.clampedPowerOfTwo(capacityBytes, SCATTERED_BATCH_BYTES, 1 << 30)];
        tags = new long[data.length >>> PAGE_BITS];
    }

    @Override
    public long sizeBytes() {
        return input.sizeBytes();
    }

    @Override
    public void read(long position, byte[] into, int from, int length) throws IOException {
        for (int done = 0; done < length; ) {
            int offset = offsetAfterLoading(position + done);
            int count = Math.min(length - done, restOfPage(offset));
            System.arraycopy(data, offset, into, from + done, count);
            usedBytes += count;
            done += count;
        }
    }

    byte get(long position) throws IOException {
        return data[offsetAfterLoading(position)];
    }

    /**
     * Returns the length of the common prefix of the input at {@code position} and {@code other} at {@code from}, up to
     * {@code length}. The input must have {@code length} bytes there.
     */
    int commonLength(long position, byte[] other, int from, int length) throws IOException {
        for (int done = 0; done < length; ) {
            int offset = offsetAfterLoading(position + done);
            if (data[offset] != other[from + done]) {
                return done;
            }
            int count = Math.min(length - done, restOfPage(offset));
            int equal = Arrays.mismatch(data, offset, offset + count, other, from + done, from + done + count);
            if (equal >= 0) {
                usedBytes += equal;
                return done + equal;
            }
            usedBytes += count;
            done += count;
        }
        return length;
    }

    /** Drops the cached pages of a range that the caller has written, and sizes the next read-ahead to that range. */
    void invalidate(long from, long to) {
        for (long page = from >>> PAGE_BITS; page <= to >>> PAGE_BITS; page++) {
            tags[(int) page & (tags.length - 1)] = 0;
        }
        batchEnd = from & -PAGE_BYTES;
        batchBytes = Words.clampedPowerOfTwo(to - from, PAGE_BYTES, BATCH_BYTES_MAX);
    }

    private static int restOfPage(int offset) {
        return PAGE_BYTES - (offset & (PAGE_BYTES - 1));
    }

    private int offsetAfterLoading(long position) throws IOException {
        int offset = (int) position & (data.length - 1);
        if (tags[offset >>> PAGE_BITS] != (position >>> PAGE_BITS) + 1) {
            load(position);
        }
        return offset;
    }

    private void load(long position) throws IOException {
        int unit = spill == null ? PAGE_BYTES : SCATTERED_BATCH_BYTES;
        long start = position & -unit;
        if (start == batchEnd && usedBytes >= batchBytes / 8) {
            batchBytes = Math.min(BATCH_BYTES_MAX, 2 * batchBytes);
        } else {
            batchBytes = unit;
            if (spill != null
                    && ++scatteredReadCount > SCATTERED_READS_BEFORE_SPILL + sizeBytes() / SCATTERED_BATCH_BYTES) {
                spillTo(spill);
            }
        }
        int offset = (int) start & (data.length - 1);
        int count = (int) Math.min(Math.min(batchBytes, data.length - offset), sizeBytes() - start);
        input.read(start, data, offset, count);
        for (int done = 0; done < count; done += PAGE_BYTES) {
            tags[(offset + done) >>> PAGE_BITS] = ((start + done) >>> PAGE_BITS) + 1;
        }
        batchEnd = start + count;
        usedBytes = 0;
    }

    private void spillTo(ScratchFile file) throws IOException {
        byte[] batch = new byte[BATCH_BYTES_MAX];
        for (long at = 0; at < sizeBytes(); at += batch.length) {
            int count = (int) Math.min(batch.length, sizeBytes() - at);
            input.read(at, batch, 0, count);
            file.write(at, batch, count);
        }
        input = file;
        spill = null;
    }
}

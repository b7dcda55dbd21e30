package dev.banyan.overlay.engine.bulk.patch;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Helps to build a patch by finding the ranges of the new content that can be copied from the old content, which is
 * called the <em>source</em>. The new content is passed in successive buffers, called <em>windows</em>. The
 * <em>displacement</em> of a copy is its position in the source minus its position in the new content.
 *
 * <p>After a mismatch, the finder first tries the displacement of the previous copy, and only then searches the source
 * with a {@link HashIndex}. A small changed field, such as a timestamp or an offset in an archive, therefore costs few
 * bytes of the patch, although the archive is not parsed.
 */
final class CopyFinder {
    /** Receives the copies of a window in order. */
    @FunctionalInterface
    interface CopyListener {
        /**
         * Reports that {@code length} bytes at the window's index {@code at} can be copied from {@code sourcePosition}.
         * The preceding bytes, from {@code insertFrom} to {@code at}, cannot be copied. {@code displacementChange} is this copy's
         * displacement minus that of the previous copy.
         */
        void add(int insertFrom, int at, int length, long sourcePosition, long displacementChange) throws IOException;
    }

    private static final int CHANGED_FIELD_BYTES = 8;

    /** A shorter window, such as a gzip header, does not justify building the index. */
    private static final int INDEXED_WINDOW_BYTES_MIN = 128;

    private static final int SAMPLE_COUNT = 128;
    private static final int SAMPLE_BYTES_MIN = 2048;

    private final PageCache source;
    private final long sourceBytes;
    private final int indexSlotsMax;
    private @Nullable HashIndex index;

    /** The source position that corresponds to the start of the window under the latest displacement. */
    private long windowStartInSource;

    private long missCount;

    CopyFinder(PageCache source, int indexSlotsMax) {
        this.indexSlotsMax = indexSlotsMax;
        this.source = source;
        sourceBytes = source.sizeBytes();
    }

    /**
     * Reports the copies for the next window, and returns the index in the window at which the last copy ends; 0 if
     * there is none.
     */
    int find(byte[] window, int windowEnd, CopyListener copies) throws IOException {
        if (index == null && windowEnd >= INDEXED_WINDOW_BYTES_MIN) {
            index = new HashIndex(source, indexSlotsMax);
        }
        int lastCopyEnd = 0;
        for (int at = 0; at < windowEnd; ) {
            long from = windowStartInSource + at;
            int length = commonLength(from, window, at, windowEnd);
            if (length < PatchFormat.COPY_BYTES_MIN) {
                from = index != null && at + HashIndex.KEY_BYTES <= windowEnd ? index.find(window, at) : -1;
                length = commonLength(from, window, at, windowEnd);
                if (length < HashIndex.KEY_BYTES || continuesAfterField(window, at, length)) {
                    // The step grows with consecutive misses, to skip new content quickly. The index holds only every
                    // n-th position of the source, where n is a power of two. The step is always odd, so that the
                    // search cannot skip all indexed positions.
                    at += (int) Math.min(++missCount >>> 13, 16) | 1;
                    continue;
                }
            }
            while (at > lastCopyEnd && from > 0 && source.get(from - 1) == window[at - 1]) {
                at--;
                from--;
                length++;
            }
            copies.add(lastCopyEnd, at, length, from, from - at - windowStartInSource);
            windowStartInSource = from - at;
            at += length;
            lastCopyEnd = at;
            missCount = 0;
        }
        windowStartInSource += windowEnd;
        return lastCopyEnd;
    }

    /**
     * Estimates, from evenly spaced samples, the fraction of a range of the new content that can be copied. Call it
     * before {@link #find}.
     */
    double estimateCopyableShare(PatchInput content, long from, long to) throws IOException {
        int size = Words.clampedPowerOfTwo(
                16L * HashIndex.strideBytes(sourceBytes, indexSlotsMax), SAMPLE_BYTES_MIN, PatchFormat.WINDOW_BYTES);
        byte[] sample = new byte[size];
        long[] copiedBytes = {0};
        long sampledBytes = 0;
        for (long start = from; start < to; start += Math.max(size, (to - from) / SAMPLE_COUNT)) {
            int count = (int) Math.min(size, to - start);
            content.read(start, sample, 0, count);
            windowStartInSource = start;
            find(sample, count, (_, _, length, _, _) -> copiedBytes[0] += length);
            sampledBytes += count;
            missCount = 0;
        }
        windowStartInSource = 0;
        return (double) copiedBytes[0] / Math.max(1, sampledBytes);
    }

    /**
     * Whether the previous copy's displacement also matches the {@code length} bytes at {@code at}, apart from the
     * first {@link #CHANGED_FIELD_BYTES}. If so, only a field has changed, and no new displacement is needed.
     */
    private boolean continuesAfterField(byte[] window, int at, int length) throws IOException {
        return commonLength(
                        windowStartInSource + at + CHANGED_FIELD_BYTES, window, at + CHANGED_FIELD_BYTES, at + length)
                == length - CHANGED_FIELD_BYTES;
    }

    private int commonLength(long from, byte[] window, int at, int end) throws IOException {
        return from < 0 || from >= sourceBytes
                ? 0
                : source.commonLength(from, window, at, (int) Math.min(end - at, sourceBytes - from));
    }
}

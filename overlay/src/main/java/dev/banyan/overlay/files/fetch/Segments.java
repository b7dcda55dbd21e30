package dev.banyan.overlay.files.fetch;

import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.files.fetch.cache.OutputFiles;
import dev.banyan.overlay.files.fetch.origin.OriginContent;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Content that does not fit into the cache, as a series of byte ranges that are each shared like a file.
 *
 * @param whole the whole content, identified by a strong validator
 * @param options the options of the client's request
 * @param output opens the client's output file, if there is one that the node can read
 */
record Segments(
        OriginContent whole,
        FetchOptions options,
        int segmentBytes,
        FetchRequests requests,
        Supplier<Optional<OutputFiles.Output>> output) {
    /** The number of segments that a reader requests at a time. Reading ahead hides the time that a transfer takes to start. */
    static final int READ_WINDOW_SEGMENTS = 3;

    /** Returns the segment at {@code offset}, a multiple of the segment size. Its download waits {@code delay} before using the origin. */
    OriginContent segmentAt(long offset, Duration delay) {
        return whole.withSegment(new OriginContent.Segment(
                offset, (int) Math.min(segmentBytes, whole.bytes() - offset), options.digest(), delay));
    }

    /** Finds a segment in the cache, or requests it from the group. Blocking. */
    SharedCopy obtainCopy(OriginContent segment) throws SharedCopy.Failure {
        return requests.obtainSharedCopy(segment, options, null);
    }

    /** Returns the key of the segment that lies half a cache size before {@code offset}. Evicting it keeps one file from filling the cache. */
    Optional<String> keyToEvictBehind(long offset) {
        long evictedOffset =
                offset - requests.requireCache().space().unpinnedLimitBytes() / 2 / segmentBytes * segmentBytes;
        return evictedOffset < 0 ? Optional.empty() : Optional.of(keyAt(evictedOffset));
    }

    /** After a digest mismatch, evicts all segments, as any may be wrong. For a limited time, requests then use the origin. Blocking. */
    void reject() {
        requests.rejectSegments(this);
        for (long offset = 0; offset < whole.bytes(); offset += segmentBytes) {
            requests.evict(keyAt(offset));
        }
    }

    String firstKey() {
        return keyAt(0);
    }

    private String keyAt(long offset) {
        return segmentAt(offset, Duration.ZERO).cacheKey().orElseThrow();
    }
}

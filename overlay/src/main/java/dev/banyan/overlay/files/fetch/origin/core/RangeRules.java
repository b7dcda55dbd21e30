package dev.banyan.overlay.files.fetch.origin.core;

/**
 * Decides which downloads use parallel range requests, and how large the ranges are.
 *
 * @param connections per download; 1 to {@link #CONNECTIONS_MAX}, where 1 disables range requests
 * @param withCredentials whether requests with credentials use parallel ranges too, which fail if those expire
 * @param thresholdBytes smaller downloads use one connection; positive
 */
public record RangeRules(int connections, boolean withCredentials, long thresholdBytes) {
    /** The connection limit for one download, and also for all of a node's parallel downloads together. */
    public static final int CONNECTIONS_MAX = 16;

    /** Limits heap use, because each connection buffers one whole range. */
    public static final int RANGE_BYTES_MAX = 8 << 20;

    /** Keeps at most 1/16 of a download in buffers. Members get the content in order, so buffering delays them. */
    private static final int RANGES_PER_CONNECTION_MIN = 16;

    /** The download of each segment allocates new buffers, so each buffer should be reused for several ranges. */
    private static final int SEGMENT_RANGES_PER_CONNECTION = 4;

    private static final int SEGMENT_RANGE_BYTES_MIN = 256 << 10;

    /** Returns whether to download the last {@code remainingBytes} of the content in parallel. */
    public boolean allowsParallelDownload(OriginRequest request, Representation content, long remainingBytes) {
        // Origins check credentials when a request starts. One long response survives a token's expiry, but later range
        // requests would fail.
        return remainingBytes >= thresholdBytes
                && content.identity().isPresent()
                && connections > 1
                && (withCredentials || Credentials.areAbsent(request.url(), request.headers()));
    }

    /** Returns the size of a range, from 1 to {@link #RANGE_BYTES_MAX}. */
    public int rangeBytes(long remainingBytes) {
        return (int) Math.max(1, Math.min(RANGE_BYTES_MAX, remainingBytes / connections / RANGES_PER_CONNECTION_MIN));
    }

    /** Returns the maximum size of a range within a segment. */
    public int segmentRangeBytes(int segmentBytes) {
        return Math.max(SEGMENT_RANGE_BYTES_MIN, segmentBytes / connections / SEGMENT_RANGES_PER_CONNECTION);
    }
}

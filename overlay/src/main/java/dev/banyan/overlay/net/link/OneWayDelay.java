package dev.banyan.overlay.net.link;

import java.util.ArrayDeque;

/**
 * Measures the queueing delay towards the peer, excluding any delay on the reverse path (RFC 6817). The peer sends
 * <em>receipts</em>, which state when a byte of the TCP stream arrived, by the peer's clock. The lowest difference
 * between arrival and sending time is the <em>base delay</em>: the clock offset plus the propagation delay. Any delay
 * above it is queueing. A lost segment delays the bytes behind it, so packet loss inflates the result. This class does
 * no I/O and reads no clock. It is not thread-safe.
 */
final class OneWayDelay {
    /**
     * The top byte of a receipt. A receipt is sent in a PONG frame, in the field that normally echoes the timestamp of
     * a PING. Older releases read a receipt as a timestamp a century in the future, and therefore ignore it.
     */
    private static final long RECEIPT_TAG = 0x40;

    private static final int TAG_SHIFT = 56;
    private static final int TIME_BITS = 24;
    private static final long NANOS_PER_MILLI = 1_000_000;

    /** The maximum number of batches kept: about 10 s if {@link #recordSent} is called every 20 ms. */
    private static final int BATCHES_MAX = 512;

    /** The base delay is raised by 1 ms per this interval, which compensates for a clock drift of up to 200 ppm. */
    private static final long DRIFT_INTERVAL_NANOS = 5_000_000_000L;

    /**
     * The bytes sent between two calls of {@link #recordSent}: those after offset {@code fromBytes}, up to {@code toBytes}.
     * They were sent after {@code fromNanos}, and the last of them at {@code toNanos}.
     */
    private record Batch(long fromBytes, long toBytes, long fromNanos, long toNanos) {}

    private final ArrayDeque<Batch> batches = new ArrayDeque<>();
    private long sentBytes;
    private long sentNanos;
    private boolean hasBase;
    private long baseMillis;
    private long baseMeasuredNanos;
    private long queueNanos;
    private long measuredNanos;

    /** @param startNanos a time before the first byte was sent */
    OneWayDelay(long startNanos) {
        sentNanos = startNanos;
        measuredNanos = startNanos;
    }

    /** Encodes a receipt: the tag, 24 bits of the time in milliseconds, and 32 bits of the byte count. */
    static long encodeReceipt(long arrivedNanos, long totalBytes) {
        long millis = (arrivedNanos / NANOS_PER_MILLI) & ((1L << TIME_BITS) - 1);
        return (RECEIPT_TAG << TAG_SHIFT) | (millis << Integer.SIZE) | Integer.toUnsignedLong((int) totalBytes);
    }

    static boolean isReceipt(long pong) {
        return pong >>> TAG_SHIFT == RECEIPT_TAG;
    }

    /** Records the total number of bytes sent so far, and the time at which the last of them was sent. */
    void recordSent(long atNanos, long totalBytes) {
        if (totalBytes > sentBytes) {
            if (batches.size() == BATCHES_MAX) {
                batches.remove();
            }
            batches.add(new Batch(sentBytes, totalBytes, sentNanos, atNanos));
            sentBytes = totalBytes;
            sentNanos = atNanos;
        }
    }

    /** Applies a receipt, unless it acknowledges bytes that were never sent or whose {@link Batch} is no longer kept. */
    void onReceipt(long receipt) {
        long bytes = sentBytes - Integer.toUnsignedLong((int) (sentBytes - receipt));
        while (!batches.isEmpty() && batches.element().toBytes() < bytes) {
            batches.remove();
        }
        Batch batch = batches.peek();
        if (batch == null || bytes <= batch.fromBytes()) {
            return;
        }
        // The byte's sending time is known only to lie within the batch's interval. The base delay is computed from the
        // earliest possible sending time, and the current delay from the latest, so that this uncertainty never looks
        // like queueing.
        long arrivedMillis = receipt >>> Integer.SIZE;
        long longestDelayMillis =
                arrivedMillis - (bytes == batch.toBytes() ? batch.toNanos() : batch.fromNanos()) / NANOS_PER_MILLI;
        measuredNanos = batch.toNanos();
        if (!hasBase || millisAboveBase(longestDelayMillis) < 0) {
            hasBase = true;
            baseMillis = longestDelayMillis;
            baseMeasuredNanos = measuredNanos;
        }
        queueNanos = NANOS_PER_MILLI * Math.max(0, millisAboveBase(arrivedMillis - measuredNanos / NANOS_PER_MILLI));
    }

    /** The latest queueing delay; 0 without receipts. */
    long queueNanos() {
        return queueNanos;
    }

    /** The sending time of the bytes for which {@link #queueNanos} was measured. */
    long measuredNanos() {
        return measuredNanos;
    }

    private long millisAboveBase(long delayMillis) {
        long wrapped = delayMillis - baseMillis - (measuredNanos - baseMeasuredNanos) / DRIFT_INTERVAL_NANOS;
        return (wrapped << (Long.SIZE - TIME_BITS)) >> (Long.SIZE - TIME_BITS);
    }
}

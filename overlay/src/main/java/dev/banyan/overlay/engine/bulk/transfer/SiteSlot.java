package dev.banyan.overlay.engine.bulk.transfer;

/**
 * A period in which one transfer on one node may use its site's limited bandwidth to or from other sites, in one
 * direction.
 *
 * @param delayNanos the time until the slot begins
 * @param bytes the payload that the slot permits, counted after compression
 */
public record SiteSlot(long delayNanos, long durationNanos, long bytes) {
    /** The longest delay and duration: one day. */
    public static final long NANOS_MAX = 86_400_000_000_000L;

    public static final long BYTES_MAX = TransferSettings.WINDOW_BYTES_MAX;

    /** The time that one byte takes at one bit per second. */
    public static final double NANOS_PER_BYTE_AT_1_BPS = 8e9;

    /** Throws {@link IllegalArgumentException} for invalid values, because slots come from the wire. */
    public SiteSlot {
        if (Math.min(delayNanos, durationNanos) < 0 || Math.max(delayNanos, durationNanos) > NANOS_MAX) {
            throw new IllegalArgumentException(
                    "a slot of " + durationNanos + " ns in " + delayNanos + " ns is invalid");
        }
        if (bytes < 1 || bytes > BYTES_MAX) {
            throw new IllegalArgumentException("a slot must have 1.." + BYTES_MAX + " bytes, was " + bytes);
        }
    }

    /**
     * A request for a slot.
     *
     * @param inbound whether the data enters the site
     * @param leastBytes the smallest slot that may be granted. The granted size is a multiple of this value, or equals
     *     {@code mostBytes}
     * @param mostBytes the largest slot that the requester can use
     */
    public record Request(boolean inbound, long leastBytes, long mostBytes) {
        public Request {
            if (leastBytes < 1 || leastBytes > mostBytes || mostBytes > BYTES_MAX) {
                throw new IllegalArgumentException(
                        "a request for " + leastBytes + " to " + mostBytes + " bytes is invalid");
            }
        }
    }
}

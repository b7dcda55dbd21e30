package dev.banyan.overlay.engine.bulk.transfer;

/**
 * A subset of the stripes of a transfer.
 *
 * @param count the total number of stripes; 1..{@value #COUNT_MAX}
 * @param stripes a bit mask in which bit s stands for stripe s
 */
public record StripeSet(int count, long stripes) {
    /** Maximum number of stripes: the width of the bit mask. */
    public static final int COUNT_MAX = Long.SIZE;

    static final StripeSet NONE = new StripeSet(1, 0);

    /** Every chunk, whatever the number of stripes. */
    static final StripeSet ALL = new StripeSet(1, 1);

    /** Throws {@link IllegalArgumentException} for an invalid count or mask, because sets come from the wire. */
    public StripeSet {
        if (count < 1 || count > COUNT_MAX) {
            throw new IllegalArgumentException("stripes must be 1.." + COUNT_MAX + ", was " + count);
        }
        if (count < COUNT_MAX && stripes >>> count != 0) {
            throw new IllegalArgumentException(
                    "stripe mask " + Long.toBinaryString(stripes) + " exceeds the stripe count " + count);
        }
    }

    public boolean isEmpty() {
        return stripes == 0;
    }

    int size() {
        return Long.bitCount(stripes);
    }

    /** Whether the chunk belongs to a stripe in this set. A stripe number works too, because chunk s belongs to stripe s. */
    boolean has(int index) {
        return (stripes & 1L << index % count) != 0;
    }

    /** Whether a chunk may belong to both sets. Non-empty sets with different stripe counts are assumed to overlap. */
    boolean overlaps(StripeSet other) {
        return count == other.count ? (stripes & other.stripes) != 0 : !isEmpty() && !other.isEmpty();
    }
}

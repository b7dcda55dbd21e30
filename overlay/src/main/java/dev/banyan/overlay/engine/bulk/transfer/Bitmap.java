package dev.banyan.overlay.engine.bulk.transfer;

import java.util.Arrays;
import java.util.BitSet;

/**
 * An immutable set of indexes below a fixed size. On the wire, index {@code i} is bit {@code i % 8} of byte {@code i /
 * 8}, lowest bit first.
 */
public final class Bitmap {
    private final int size;
    private final BitSet bits;

    private Bitmap(int size, BitSet bits) {
        this.size = size;
        this.bits = bits;
    }

    /** Returns a copy of {@code bits}, whose indexes must all be below {@code size}. */
    public static Bitmap of(int size, BitSet bits) {
        if (size < 0 || bits.length() > size) {
            throw new IllegalArgumentException("a bitmap of " + size + " bits cannot hold bit " + (bits.length() - 1));
        }
        return new Bitmap(size, (BitSet) bits.clone());
    }

    public static Bitmap none(int size) {
        return of(size, new BitSet());
    }

    public static Bitmap all(int size) {
        BitSet bits = new BitSet(size);
        bits.set(0, size);
        return of(size, bits);
    }

    /**
     * Reads the bytes of {@link #toBytes}.
     *
     * @throws IllegalArgumentException if the length is not that of {@code size} bits or a bit beyond them is set
     */
    public static Bitmap fromBytes(int size, byte[] bytes) {
        if (size < 0 || bytes.length != bytesFor(size)) {
            throw new IllegalArgumentException("a bitmap of " + size + " bits cannot have " + bytes.length + " bytes");
        }
        return of(size, BitSet.valueOf(bytes));
    }

    /** Returns the encoded length in bytes of a bitmap of {@code size} bits. */
    public static int bytesFor(int size) {
        return size / 8 + (size % 8 == 0 ? 0 : 1);
    }

    /** Returns the wire form, which has exactly {@code bytesFor(size())} bytes. */
    public byte[] toBytes() {
        return Arrays.copyOf(bits.toByteArray(), bytesFor(size));
    }

    /** Number of indexes that could be in the set. */
    public int size() {
        return size;
    }

    public int cardinality() {
        return bits.cardinality();
    }

    public boolean isFull() {
        return cardinality() == size;
    }

    public boolean get(int index) {
        return bits.get(index);
    }

    public BitSet toBitSet() {
        return (BitSet) bits.clone();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Bitmap map && map.size == size && map.bits.equals(bits);
    }

    @Override
    public int hashCode() {
        return 31 * size + bits.hashCode();
    }

    @Override
    public String toString() {
        return cardinality() + " of " + size;
    }
}

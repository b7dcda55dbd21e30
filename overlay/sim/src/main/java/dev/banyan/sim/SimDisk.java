package dev.banyan.sim;

import java.util.BitSet;
import java.util.Optional;

/**
 * How long a simulated node takes to check, store and read; and how it fails, if it is told to.
 *
 * <p>Digests and writes of a node are one after another, as with one disk thread.
 */
public final class SimDisk {
    /**
     * Speeds of a node.
     *
     * @param digestBytesPerSecond SHA-256
     * @param storeBytesPerSecond writing to the file
     * @param finishNanos for the sync and the renaming at the end
     */
    public record Rates(long digestBytesPerSecond, long storeBytesPerSecond, long finishNanos) {}

    private static final double SECOND_NANOS = 1e9;
    /** To look for an earlier copy and to make a new file. */
    private static final long OPEN_NANOS = 1_000_000;

    private final Rates rates;
    private long digestFreeNanos;
    private long storeFreeNanos;
    private long compareFreeNanos;
    private long compareBytesPerSecond;
    private long freeBytes = Long.MAX_VALUE;
    private double corruptChance;
    private boolean keepsNothing;
    private Leftover leftover = new Leftover(new BitSet(), false);
    private Optional<BitSet> former = Optional.empty();

    /**
     * What there is of a file before it is sent.
     *
     * @param chunks that are right
     * @param finished whether a whole file of that name and size is there, as far as one can tell without its digests
     */
    public record Leftover(BitSet chunks, boolean finished) {}

    SimDisk(Rates rates) {
        this.rates = rates;
        this.compareBytesPerSecond = rates.digestBytesPerSecond();
    }

    /** From now on only so many more bytes can be stored; then the disk is full. */
    public void limit(long bytes) {
        freeBytes = bytes;
    }

    /** From now on each chunk that the node sends is wrong by that chance, 0 to 1. */
    public void corruptSent(double chance) {
        corruptChance = chance;
    }

    /** From now on the node has no place for files and only passes them on. */
    public void keepNothing() {
        keepsNothing = true;
    }

    boolean keepsNothing() {
        return keepsNothing;
    }

    /** That much there is of the next file that comes. */
    public void leave(Leftover what) {
        leftover = what;
    }

    /** The node has an earlier version of the next file that comes, which holds these chunks of it at any place. */
    public void leaveFormer(BitSet chunks) {
        former = Optional.of((BitSet) chunks.clone());
    }

    /** What an earlier version holds; empty if there is none. */
    Optional<BitSet> former() {
        return former;
    }

    /** From now on the node reads at that speed what there is of a file before it is sent. */
    public void compareAt(long bytesPerSecond) {
        compareBytesPerSecond = bytesPerSecond;
    }

    Leftover leftover() {
        return leftover;
    }

    double corruptChance() {
        return corruptChance;
    }

    /** How long until that much is digested. */
    long digestNanos(long now, long bytes) {
        digestFreeNanos = Math.max(now, digestFreeNanos) + nanos(bytes, rates.digestBytesPerSecond());
        return digestFreeNanos - now;
    }

    /** How long until that much of what was there is read and digested. */
    long compareNanos(long now, long bytes) {
        compareFreeNanos = Math.max(now, compareFreeNanos) + nanos(bytes, compareBytesPerSecond);
        return compareFreeNanos - now;
    }

    /** How long until that much is written, or the write has failed. */
    long storeNanos(long now, long bytes) {
        storeFreeNanos = Math.max(now, storeFreeNanos) + nanos(bytes, rates.storeBytesPerSecond());
        return storeFreeNanos - now;
    }

    /**
     * Allocates disk space.
     *
     * @return whether there was room
     */
    boolean store(long bytes) {
        if (bytes > freeBytes) {
            return false;
        }
        freeBytes -= bytes;
        return true;
    }

    /** How long until it is known what there is of a file. */
    long openNanos() {
        return OPEN_NANOS;
    }

    long finishNanos() {
        return rates.finishNanos();
    }

    private static long nanos(long bytes, long bytesPerSecond) {
        return (long) (bytes * (SECOND_NANOS / bytesPerSecond));
    }
}

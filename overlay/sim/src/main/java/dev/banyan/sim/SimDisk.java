package dev.banyan.sim;

import java.util.BitSet;
import java.util.Optional;

/**
 * Models the time that a simulated node takes to hash, write and read files, and injects disk faults.
 *
 * <p>Three kinds of work each have their own queue, which is served sequentially: hashing, writing, and comparing
 * existing data on disk with an incoming file.
 */
public final class SimDisk {
    /**
     * The speeds of a node's hashing and disk.
     *
     * @param digestBytesPerSecond the SHA-256 throughput
     * @param storeBytesPerSecond the write throughput
     * @param finishNanos the time to sync and rename a complete file
     */
    public record Rates(long digestBytesPerSecond, long storeBytesPerSecond, long finishNanos) {}

    private static final double SECOND_NANOS = 1e9;
    /** The time to look for an existing copy and to create a new file. */
    private static final long OPEN_NANOS = 1_000_000;

    private final Rates rates;
    // The times at which the three queues become empty.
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
     * The data of a file that is already on disk before its transfer starts.
     *
     * @param chunks the indices of the valid chunks
     * @param finished whether a complete file with the same name and size exists; its content may differ
     */
    public record Leftover(BitSet chunks, boolean finished) {}

    SimDisk(Rates rates) {
        this.rates = rates;
        this.compareBytesPerSecond = rates.digestBytesPerSecond();
    }

    /** Sets the free disk space in bytes. Writes beyond it fail. */
    public void limit(long bytes) {
        freeBytes = bytes;
    }

    /** Sets the probability, from 0 to 1, that a chunk which the node sends is corrupt. */
    public void corruptSent(double chance) {
        corruptChance = chance;
    }

    /** Makes the node a pure relay, which forwards files to other nodes but does not store them. */
    public void keepNothing() {
        keepsNothing = true;
    }

    boolean keepsNothing() {
        return keepsNothing;
    }

    /** Sets the data that the node already has of the files that it receives from now on. */
    public void leave(Leftover existingData) {
        leftover = existingData;
    }

    /** Gives the node an earlier version, containing the given chunks, of each file that it receives from now on. */
    public void leaveFormer(BitSet chunks) {
        former = Optional.of((BitSet) chunks.clone());
    }

    /** Returns the chunks that were passed to {@link #leaveFormer}; empty if the node has no earlier version. */
    Optional<BitSet> former() {
        return former;
    }

    /** Sets the rate at which the node reads existing data to compare it with an incoming file. */
    public void compareAt(long bytesPerSecond) {
        compareBytesPerSecond = bytesPerSecond;
    }

    Leftover leftover() {
        return leftover;
    }

    double corruptChance() {
        return corruptChance;
    }

    /** Queues bytes for hashing, and returns the nanoseconds until they are hashed. */
    long digestNanos(long now, long bytes) {
        digestFreeNanos = Math.max(now, digestFreeNanos) + nanos(bytes, rates.digestBytesPerSecond());
        return digestFreeNanos - now;
    }

    /** Queues existing data for comparison, and returns the nanoseconds until it is read and hashed. */
    long compareNanos(long now, long bytes) {
        compareFreeNanos = Math.max(now, compareFreeNanos) + nanos(bytes, compareBytesPerSecond);
        return compareFreeNanos - now;
    }

    /** Queues a write, and returns the nanoseconds until it completes or fails. */
    long storeNanos(long now, long bytes) {
        storeFreeNanos = Math.max(now, storeFreeNanos) + nanos(bytes, rates.storeBytesPerSecond());
        return storeFreeNanos - now;
    }

    /** Allocates disk space, and returns whether there was room. */
    boolean store(long bytes) {
        if (bytes > freeBytes) {
            return false;
        }
        freeBytes -= bytes;
        return true;
    }

    /** The time to open a file and to find any existing data. */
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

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
    /** The time to look for an existing copy and to create a new file. */
    static final long OPEN_NANOS = 1_000_000;
    /** The time to sync and rename a complete file. */
    static final long FINISH_NANOS = 5_000_000;
    /** The SHA-256 throughput. */
    private static final long DIGEST_BYTES_PER_SECOND = 1_500_000_000;

    private static final long WRITE_BYTES_PER_SECOND = 800_000_000;
    private static final double SECOND_NANOS = 1e9;

    // The times at which the three queues become empty.
    private long digestIdleAtNanos;
    private long writeIdleAtNanos;
    private long compareIdleAtNanos;
    private long compareBytesPerSecond = DIGEST_BYTES_PER_SECOND;
    private long freeBytes = Long.MAX_VALUE;
    private double corruptChance;
    private boolean keepsNothing;
    private Leftover leftover = new Leftover(new BitSet(), false);
    private Optional<BitSet> earlierVersion = Optional.empty();

    /**
     * The part of a file that is already on disk before the file's transfer starts.
     *
     * @param chunks the indices of the valid chunks
     * @param finished whether a complete file with the same name and size exists; its content may differ
     */
    public record Leftover(BitSet chunks, boolean finished) {}

    /** Sets the free disk space in bytes. Writes beyond it fail. */
    public void setFreeBytes(long bytes) {
        freeBytes = bytes;
    }

    /** Sets the probability, from 0 to 1, that a chunk which the node sends is corrupt. */
    public void setCorruptChance(double chance) {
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
    public void setLeftover(Leftover existingData) {
        leftover = existingData;
    }

    /** Gives the node an earlier version, containing the given chunks, of each file that it receives from now on. */
    public void setEarlierVersion(BitSet chunks) {
        earlierVersion = Optional.of((BitSet) chunks.clone());
    }

    /** Returns the chunks that were passed to {@link #setEarlierVersion}; empty if the node has no earlier version. */
    Optional<BitSet> earlierVersion() {
        return earlierVersion;
    }

    /** Sets the rate at which the node reads existing data to compare it with an incoming file. */
    public void setCompareRate(long bytesPerSecond) {
        compareBytesPerSecond = bytesPerSecond;
    }

    Leftover leftover() {
        return leftover;
    }

    double corruptChance() {
        return corruptChance;
    }

    /** Queues bytes for hashing, and returns the nanoseconds until they are hashed. */
    long queueDigest(long now, long bytes) {
        digestIdleAtNanos = Math.max(now, digestIdleAtNanos) + nanos(bytes, DIGEST_BYTES_PER_SECOND);
        return digestIdleAtNanos - now;
    }

    /** Queues existing data for comparison, and returns the nanoseconds until it is read and hashed. */
    long queueCompare(long now, long bytes) {
        compareIdleAtNanos = Math.max(now, compareIdleAtNanos) + nanos(bytes, compareBytesPerSecond);
        return compareIdleAtNanos - now;
    }

    /** Queues a write, and returns the nanoseconds until it completes or fails. */
    long queueWrite(long now, long bytes) {
        writeIdleAtNanos = Math.max(now, writeIdleAtNanos) + nanos(bytes, WRITE_BYTES_PER_SECOND);
        return writeIdleAtNanos - now;
    }

    /** Allocates disk space, and returns whether there was room. */
    boolean tryAllocate(long bytes) {
        if (bytes > freeBytes) {
            return false;
        }
        freeBytes -= bytes;
        return true;
    }

    private static long nanos(long bytes, long bytesPerSecond) {
        return (long) (bytes * (SECOND_NANOS / bytesPerSecond));
    }
}

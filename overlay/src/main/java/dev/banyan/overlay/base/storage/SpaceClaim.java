package dev.banyan.overlay.base.storage;

import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Disk space that the {@link DiskBudget} has granted to one writer, until it is used or the claim is closed. Thread-safe: while one thread
 * evicts content to make room for the claim, the claim's other writing threads wait, because the space is not free yet.
 */
public final class SpaceClaim implements AutoCloseable {
    /** Other programs write too, so the free space is checked again after this many bytes. */
    private static final long RECHECK_INTERVAL_BYTES = 16 << 20;

    /** If a write does not fit into the rest of the claim, the claim is resized to at least this many bytes. */
    private static final long GROWTH_BYTES = 1 << 20;

    private final DiskBudget budget;
    private final AtomicLong remainingBytes = new AtomicLong();
    private final AtomicLong uncheckedBytes = new AtomicLong();
    final Path file;
    final Path directory;
    final Object fileSystem;
    final String contentName;

    SpaceClaim(DiskBudget budget, Path file, String contentName) {
        this.budget = budget;
        this.file = file;
        this.directory = Objects.requireNonNullElse(file.toAbsolutePath().getParent(), file);
        this.fileSystem = FileSystemSpace.idOf(directory);
        this.contentName = contentName;
    }

    /** The directory in which the space is claimed. */
    public Path directory() {
        return directory;
    }

    /**
     * Sets the number of bytes that remain to be written, and evicts content if they do not fit. Blocking.
     *
     * @throws NoSpaceException if eviction would not be enough; the claim is then unchanged
     */
    public synchronized void resize(long bytes) throws NoSpaceException {
        budget.grant(this, bytes, true);
    }

    /** Like {@link #resize}, but adds {@code bytes} to the number that remain to be written. */
    public synchronized void grow(long bytes) throws NoSpaceException {
        resize(remainingBytes() + bytes);
    }

    /** Deducts an imminent write from the claim, after extending the claim if necessary. Blocking. */
    public synchronized void beforeWrite(int bytes) throws NoSpaceException {
        if (remainingBytes() < bytes) {
            resize(Math.max(bytes, GROWTH_BYTES));
        } else if (uncheckedBytes.addAndGet(bytes) > RECHECK_INTERVAL_BYTES) {
            uncheckedBytes.set(0);
            budget.protectReserve(this, Math.min(remainingBytes(), RECHECK_INTERVAL_BYTES));
        }
        deduct(bytes);
    }

    /** Deducts space that is now in use, and that the budget would otherwise count twice. Does not block. */
    public void deduct(long bytes) {
        remainingBytes.addAndGet(-bytes);
    }

    /** Evicts content after a write has failed despite the claim, so that a retry may succeed. Blocking. */
    public void evictForRetry() {
        budget.evictAfterFailedWrite(this);
    }

    long remainingBytes() {
        return Math.max(0, remainingBytes.get());
    }

    void setRemainingBytes(long bytes) {
        remainingBytes.set(bytes);
    }

    /** Releases the unused space. Idempotent; does not block. */
    @Override
    public void close() {
        budget.release(this);
    }
}

package dev.banyan.overlay.topic.store;

import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/**
 * Keeps {@code messages.db} from growing into the free space that {@code banyan.storage.reserve} protects. A write that does not fit is
 * refused; lack of disk space never deletes a message. Blocks; one thread at a time.
 */
final class StoreSpace {
    /** The file stops growing this far from the reserve, so that the write-ahead log has room for a large transaction. */
    private static final long HEADROOM_BYTES_MAX = 10 << 20;

    /** On a small disk, the headroom is instead the disk's size divided by this number. */
    private static final int HEADROOM_DIVISOR = 8;

    /** The most that one transaction deletes or frees, because it needs about as much write-ahead log space. */
    private static final long STEP_BYTES_MAX = 1 << 20;

    private static final long STEP_BYTES_MIN = 64 << 10;

    /**
     * Half of a schema migration's fixed cost, which is 19 table and index pages and 43 pages of the write-ahead log.
     * {@link #prepareMigration} requires twice its estimate, and so covers the whole cost.
     */
    private static final long MIGRATION_BASE_BYTES = 512 << 10;

    /** The initial estimate of the space that a migration adds for each chunk and each stream. */
    private static final int MIGRATION_ROW_BYTES = 72;

    /** The cap on that estimate. The estimate is raised after a failure, as long stream names take more space. */
    private static final int MIGRATION_ROW_BYTES_MAX = 8 * MIGRATION_ROW_BYTES;

    private static final Duration RECLAIM_RETRY_PAUSE = Duration.ofSeconds(10);

    private final StoreHost host;
    private final Path file;
    private final Path directory;
    private final StoreVolume volume;
    private final BooleanSupplier deleteDamagedCopy;
    private long migrationRowBytes = MIGRATION_ROW_BYTES;
    private long reclaimFailedNanos;

    /** @param deleteDamagedCopy tries to delete the copy kept of a damaged database; returns whether it did */
    StoreSpace(StoreHost host, Path file, StoreVolume volume, BooleanSupplier deleteDamagedCopy) {
        this.host = host;
        this.file = file;
        this.directory = Objects.requireNonNull(file.getParent());
        this.volume = volume;
        this.deleteDamagedCopy = deleteDamagedCopy;
        this.reclaimFailedNanos = host.nanos() - RECLAIM_RETRY_PAUSE.toNanos();
    }

    /** Fails unless a write fits. If necessary, first makes the node evict other content from its disk. */
    void requireSpace(Sqlite sql, List<StoreUpdate> updates) throws SQLException {
        // Double the size, because database pages can be half empty.
        long bytes = 2
                * StoreUpdate.chunksOf(updates).mapToLong(Chunk::accountedBytes).sum();
        if (bytes == 0 || mayGrow(sql, bytes)) {
            return;
        }
        // After a checkpoint, the next transaction overwrites the write-ahead log instead of extending it.
        sql.checkpoint();
        // At durable-max-bytes, each write deletes as many old bytes as it adds, so the file does not grow.
        boolean atLimit = storedBytes(sql) + bytes / 2 > host.settings().maxBytes();
        if (atLimit || mayGrow(sql, bytes) || tryEvictOtherContent(headroomBytes(diskSpace()) + 2 * bytes)) {
            return;
        }
        if (sql.reusableBytes() < bytes && diskSpace().spareBytes() < 2 * bytes - sql.reusableBytes()) {
            throw new SQLException("the disk is full; free some space in " + directory
                    + " (see 'banyan store usage'), delete messages with 'banyan topic purge', or set"
                    + " banyan.topic.durable-max-bytes or durable-max-age to delete the oldest ones");
        }
    }

    private boolean mayGrow(Sqlite sql, long bytes) throws SQLException {
        StoreVolume.Space space = diskSpace();
        long onlyInLog = Math.max(0, sql.sizeBytes() - file.toFile().length());
        return space.spareBytes() - onlyInLog >= headroomBytes(space) + 2 * bytes;
    }

    /** Makes room for a migration, or fails. */
    void prepareMigration(Sqlite sql) throws SQLException {
        long growthBytes = MIGRATION_BASE_BYTES
                + migrationRowBytes
                        * sql.queryLong("SELECT (SELECT count(*) FROM chunks) + (SELECT count(*) FROM streams)");
        // The write-ahead log of the migration is temporary, so it may use the reserve.
        long neededSpareBytes = growthBytes
                + Math.max(headroomBytes(diskSpace()), growthBytes - diskSpace().reserveBytes());
        if (diskSpace().spareBytes() >= neededSpareBytes) {
            return;
        }
        sql.truncateWal();
        if (diskSpace().spareBytes() >= neededSpareBytes || tryEvictOtherContent(neededSpareBytes)) {
            return;
        }
        shrink(sql, neededSpareBytes - diskSpace().spareBytes());
        if (diskSpace().freeBytes() < 2 * growthBytes) {
            throw new SQLException(
                    "its migration needs " + 2 * growthBytes + " bytes, but the disk has "
                            + diskSpace().freeBytes()
                            + "; free some space, or set banyan.topic.durable-max-bytes below the store's size to delete the oldest messages");
        }
    }

    /** Shrinks the file by up to {@code bytes}. Deletes only messages beyond {@code durable-max-bytes}. */
    private void shrink(Sqlite sql, long bytes) throws SQLException {
        StoreExpiry expiry = new StoreExpiry(sql, host.settings());
        long target = sql.sizeBytes() - bytes;
        for (long size = sql.sizeBytes(); size > target; size = sql.sizeBytes()) {
            long excess = storedBytes(sql) - host.settings().maxBytes();
            if (sql.reusableBytes() > 0) {
                sql.shrink(stepBytes());
                if (sql.sizeBytes() == size) {
                    return;
                }
            } else if (excess <= 0 || !expiry.evictUnmigrated(Math.min(excess, stepBytes()))) {
                return;
            }
            sql.truncateWal();
        }
    }

    /** Raises the estimate for the next {@link #prepareMigration}. */
    void raiseMigrationEstimate() {
        migrationRowBytes = Math.min(2 * migrationRowBytes, MIGRATION_ROW_BYTES_MAX);
    }

    private boolean tryEvictOtherContent(long spareBytes) {
        if (!host.hasElapsed(RECLAIM_RETRY_PAUSE, reclaimFailedNanos)) {
            return false;
        }
        boolean enough = volume.reclaim(directory, spareBytes)
                || (deleteDamagedCopy.getAsBoolean() && diskSpace().spareBytes() >= spareBytes);
        if (!enough) {
            reclaimFailedNanos = host.nanos();
        }
        return enough;
    }

    private StoreVolume.Space diskSpace() {
        return volume.spaceOf(directory);
    }

    private static long storedBytes(Sqlite sql) throws SQLException {
        return new StoreCounters(sql).get("bytes");
    }

    private static long headroomBytes(StoreVolume.Space space) {
        return Math.min(HEADROOM_BYTES_MAX, space.sizeBytes() / HEADROOM_DIVISOR);
    }

    private long stepBytes() {
        return Math.clamp(diskSpace().freeBytes() / 4, STEP_BYTES_MIN, STEP_BYTES_MAX);
    }
}

package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.base.platform.AtomicFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens {@code messages.db}, tries again while that fails, and replaces it when it is damaged. Blocks; one thread at a time, unless stated otherwise. */
final class StoreFile {
    private static final Logger LOG = LoggerFactory.getLogger(StoreFile.class);
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(5);

    /** After a slow failure, such as a migration that ran out of space, the pause is this multiple of its duration. */
    private static final int RETRY_FACTOR = 3;

    /** The minimum time between replacements, so that a disk that damages every file does not keep other stores busy refilling it. */
    static final Duration REPLACEMENT_PAUSE = Duration.ofMinutes(10);

    /** Names a stored counter that is 1 while a salvage is unfinished, so that the salvage resumes after a restart. */
    private static final String SALVAGING = "salvaging";

    private record OpenDatabase(Sqlite sql, MessageDatabase database) {}

    private final StoreHost host;
    private final Path file;

    /** The path to which a damaged file is moved. Only the latest damaged file is kept. */
    private final Path damagedCopy;

    private final BooleanSupplier isOnlyCopy;
    private final StoreVolume volume;
    private final StoreSpace space;
    private final StoreClock clock;
    private @Nullable OpenDatabase openDatabase;
    private boolean damaged;
    private boolean salvaging;
    private long nextRetryNanos;
    private long replacedNanos;
    private volatile String unavailableReason = "it is not open";
    private volatile long id;
    private volatile boolean hasDamagedCopy;

    /** @param isOnlyCopy whether some of the topics have no other store */
    StoreFile(StoreHost host, Path file, StoreVolume volume, BooleanSupplier isOnlyCopy) {
        this.host = host;
        this.file = file;
        this.damagedCopy = Path.of(file + ".damaged");
        this.isOnlyCopy = isOnlyCopy;
        this.volume = volume;
        this.space = new StoreSpace(
                host, file, volume, () -> !isOnlyCopy.getAsBoolean() && deleteDamagedCopy("to make room"));
        this.clock = StoreClock.of(host);
        this.nextRetryNanos = host.nanos();
        this.replacedNanos = host.nanos() - REPLACEMENT_PAUSE.toNanos();
    }

    /** The ID of the database that was last open; 0 if none was. Any thread. */
    long id() {
        return id;
    }

    /** The clock, which keeps running across a replacement of the database. Any thread. */
    StoreClock clock() {
        return clock;
    }

    /** The reason why the database cannot be used; empty if it can. Any thread. */
    String unavailableReason() {
        return unavailableReason;
    }

    /** The path of the damaged file that was set aside; empty if there is none. Any thread. */
    String damagedCopy() {
        return hasDamagedCopy ? damagedCopy.toString() : "";
    }

    MessageDatabase database() throws SQLException {
        return requireOpen().database();
    }

    Sqlite connection() throws SQLException {
        return requireOpen().sql();
    }

    private OpenDatabase requireOpen() throws SQLException {
        if (openDatabase == null || !unavailableReason.isEmpty()) {
            throw new SQLException(unavailableReason);
        }
        return openDatabase;
    }

    void requireSpace(List<StoreUpdate> updates) throws SQLException {
        space.requireSpace(connection(), updates);
    }

    /** Returns the cause to report for a failed access. If the file is damaged, also marks it for replacement. */
    String recordFailure(Exception e) {
        if (Sqlite.isDamage(e)) {
            damaged = true;
            unavailableReason = file + " is damaged, and will be replaced: " + e.getMessage();
        }
        return unavailableReason.isEmpty() ? String.valueOf(e.getMessage()) : unavailableReason;
    }

    /** Opens the database. A failure is not thrown, but reported by {@link #unavailableReason}. */
    void open() {
        tryOpen(false);
    }

    /** If due, deletes the damaged copy, and reopens or replaces the file. Returns whether it has become usable. */
    boolean recover() {
        expireDamagedCopy();
        boolean due = damaged
                ? host.hasElapsed(REPLACEMENT_PAUSE, replacedNanos)
                : openDatabase == null && host.nanos() - nextRetryNanos >= 0;
        if (due) {
            tryOpen(damaged);
        }
        return due && unavailableReason.isEmpty();
    }

    private void expireDamagedCopy() {
        hasDamagedCopy = Files.exists(damagedCopy);
        if (!hasDamagedCopy) {
            return;
        }
        long movedMillis = damagedCopy.toFile().lastModified();
        try {
            if (host.millis() - movedMillis > host.settings().longestAge().toMillis()) {
                deleteDamagedCopy("because its messages have expired");
            } else if (connection().queryLong("SELECT max(stamp) FROM purges")
                            > TimeUnit.MILLISECONDS.toMicros(movedMillis)
                    && new StoreCounters(connection()).get(SALVAGING) == 0) {
                deleteDamagedCopy("because it may contain purged messages");
            }
        } catch (SQLException e) {
            LOG.debug("cannot look for purges: {}", e.getMessage());
        }
    }

    private void tryOpen(boolean replace) {
        long beganNanos = host.nanos();
        try {
            if (replace) {
                setAside();
            }
            OpenDatabase opened = connect();
            openDatabase = opened;
            if (salvaging || (Files.exists(damagedCopy) && new StoreCounters(opened.sql()).get(SALVAGING) != 0)) {
                salvage(opened);
            }
            id = opened.database().id();
            unavailableReason = "";
        } catch (IOException | SQLException | RuntimeException e) {
            close();
            unavailableReason = "cannot open " + file + ": " + e.getMessage();
            recordFailure(e);
            nextRetryNanos = host.nanos() + Math.max(RETRY_PAUSE.toNanos(), RETRY_FACTOR * (host.nanos() - beganNanos));
        }
    }

    private OpenDatabase connect() throws IOException, SQLException {
        AtomicFile.at(Objects.requireNonNull(file.getParent()))
                .withPermissions("rwx------")
                .createDirectories();
        Sqlite sql = connectWithEmptyWal();
        try {
            if (StoreSchema.isOutdated(sql)) {
                space.prepareMigration(sql);
            }
            MessageDatabase database = new MessageDatabase(sql, host.settings(), clock);
            if (database.id() == StoreBackup.NO_ID) {
                // The file is a restored backup, which lacks the later messages. It gets a new ID, so that subscribers
                // do not mistake it for the store that they have read.
                if (isOnlyCopy.getAsBoolean()) {
                    database.recordUnknownLoss(host.millis());
                }
                StoreSchema.assignId(sql);
                database = new MessageDatabase(sql, host.settings(), clock);
                LOG.info("the store of durable topics continues from the backup in {}", file);
            }
            return new OpenDatabase(sql, database);
        } catch (IOException | SQLException | RuntimeException e) {
            if (Sqlite.isFull(e)) {
                space.raiseMigrationEstimate();
            }
            sql.close();
            throw e;
        }
    }

    private Sqlite connectWithEmptyWal() throws IOException, SQLException {
        StuckLog.applyDetached(file, FileChannel::open);
        Sqlite sql = new Sqlite(file);
        long stuckFrames;
        try {
            sql.checkpoint();
            return sql;
        } catch (SQLException e) {
            try (sql) {
                if (!Sqlite.isFull(e)) {
                    throw e;
                }
                stuckFrames = sql.committedFrames();
            }
        }
        // Closing retries the checkpoint. If the write-ahead log still exists, the disk is still full.
        if (Files.exists(Sqlite.walOf(file))) {
            StuckLog.detach(file, stuckFrames);
            StuckLog.applyDetached(file, FileChannel::open);
        }
        return new Sqlite(file);
    }

    private void setAside() throws IOException {
        close();
        replacedNanos = host.nanos();
        Files.deleteIfExists(Sqlite.walOf(damagedCopy));
        AtomicFile.at(damagedCopy).moveFrom(file);
        damaged = false;
        hasDamagedCopy = true;
        salvaging = true;
        if (Files.exists(Sqlite.walOf(file))) {
            AtomicFile.at(Sqlite.walOf(damagedCopy)).moveFrom(Sqlite.walOf(file));
        }
        Files.setLastModifiedTime(damagedCopy, FileTime.fromMillis(host.millis()));
        LOG.warn(
                "moved the damaged store of durable topics to {}; {}; check this node's disk",
                damagedCopy,
                isOnlyCopy.getAsBoolean()
                        ? "no other node has all of its topics, so messages may be lost"
                        : "unreadable messages will be copied from the other stores");
    }

    /**
     * Copies the damaged file's readable purges and messages. Other stores may be offline, full or behind, so this is
     * done even if they exist, but the messages are then copied only if the whole file would fit.
     */
    private void salvage(OpenDatabase into) throws SQLException {
        StoreCounters counters = new StoreCounters(into.sql());
        counters.set(SALVAGING, 1);
        boolean lacksOtherStore = isOnlyCopy.getAsBoolean();
        if (lacksOtherStore) {
            into.database().recordUnknownLoss(host.millis());
        }
        long messages = 0;
        boolean fits = true;
        try (StoreSalvage salvage = new StoreSalvage(damagedCopy)) {
            into.database().purges().apply(salvage.purges());
            List<StoreUpdate> first = lacksOtherStore || hasRoomForSalvage() ? salvage.nextBatch() : List.of();
            for (List<StoreUpdate> batch = first; !batch.isEmpty(); batch = salvage.nextBatch()) {
                if (!hasRoomForBatch(into, batch)) {
                    fits = false;
                    break;
                }
                into.database().restoreMarks(salvage.takeMarks());
                into.database().write(batch, List.of(), host.millis());
                messages += StoreUpdate.chunksOf(batch)
                        .mapToLong(chunk -> chunk.last() - chunk.first() + 1)
                        .sum();
            }
        } catch (SQLException e) {
            LOG.warn("cannot salvage more from {}: {}", damagedCopy, e.getMessage());
        }
        counters.set(SALVAGING, fits ? 0 : 1);
        salvaging = false;
        LOG.warn("salvaged {} messages from {}", messages, damagedCopy);
    }

    private boolean hasRoomForBatch(OpenDatabase into, List<StoreUpdate> batch) {
        try {
            space.requireSpace(into.sql(), batch);
            return true;
        } catch (SQLException full) {
            LOG.warn(
                    "no room for the remaining messages of {}; keep that file, free some space, and restart the node to salvage them",
                    damagedCopy);
            return false;
        }
    }

    private boolean hasRoomForSalvage() {
        return volume.spaceOf(Objects.requireNonNull(file.getParent())).spareBytes()
                > damagedCopy.toFile().length()
                        + Sqlite.walOf(damagedCopy).toFile().length();
    }

    private boolean deleteDamagedCopy(String reason) {
        try {
            Files.deleteIfExists(Sqlite.walOf(damagedCopy));
            if (Files.deleteIfExists(damagedCopy)) {
                hasDamagedCopy = false;
                LOG.info("deleted {} {}", damagedCopy, reason);
                return true;
            }
        } catch (IOException e) {
            LOG.debug("cannot delete {}: {}", damagedCopy, e.toString());
        }
        return false;
    }

    void close() {
        OpenDatabase closing = openDatabase;
        openDatabase = null;
        if (unavailableReason.isEmpty()) {
            unavailableReason = "it is closed";
        }
        try {
            if (closing != null) {
                closing.database().close();
            }
        } catch (SQLException e) {
            LOG.warn("cannot close the store of durable topics: {}", e.getMessage());
        }
    }
}

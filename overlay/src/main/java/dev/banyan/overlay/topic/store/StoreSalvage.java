package dev.banyan.overlay.topic.store;

import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads the intact chunks of a damaged database, in order of arrival. Blocks; one thread at a time. */
final class StoreSalvage implements AutoCloseable {
    private static final int BATCH_BYTES = 1 << 20;

    /** After this many consecutive unreadable rows (more than a page holds), each failure skips twice as many IDs. */
    private static final int SINGLE_STEPS_MAX = 4096;

    private static final int STREAMS_MAX = 200_000;

    private final Sqlite sql;
    private @Nullable Map<Long, StreamKey> keysFromIndex;
    private long lastChunkId;
    private boolean ended;

    /**
     * For each partly read stream, the update that states its last message number. These updates are returned last,
     * because an earlier one would give all of its stream's messages the same stamp.
     */
    private final Map<StreamKey, StoreUpdate> deferredStreamEnds = new HashMap<>();

    private final List<UnwrittenUpdates.Arrival> marks = new ArrayList<>();

    StoreSalvage(Path file) throws SQLException {
        this.sql = Sqlite.openDamaged(file);
    }

    /** Returns the next chunks, and after the last ones the {@link #deferredStreamEnds}; then an empty list. */
    List<StoreUpdate> nextBatch() {
        List<StoreUpdate> batch = new ArrayList<>();
        long bytes = 0;
        long step = 1;
        for (int failures = 0; !ended && bytes < BATCH_BYTES; ) {
            try {
                List<StoredChunk> found = sql.query(
                        "SELECT * FROM chunks WHERE id > ? ORDER BY id LIMIT 1", StoredChunk::read, lastChunkId);
                ended = found.isEmpty();
                for (StoredChunk stored : found) {
                    lastChunkId = Math.max(lastChunkId + 1, stored.id());
                    long purged = lastPurgedNumber(stored.stream());
                    if (stored.intact() && stored.chunk().last() > purged) {
                        toUpdate(stored.stream(), stored.chunk().slice(purged + 1, Long.MAX_VALUE))
                                .ifPresent(update -> {
                                    batch.add(update);
                                    readMarks(stored, update.stream());
                                });
                        bytes += batch.isEmpty() ? 0 : stored.chunk().accountedBytes();
                    }
                }
                failures = 0;
                step = 1;
            } catch (SQLException | RuntimeException unreadable) {
                step = ++failures > SINGLE_STEPS_MAX ? 2 * step : 1;
                lastChunkId += step;
                ended = lastChunkId < 0;
            }
        }
        if (ended) {
            batch.addAll(deferredStreamEnds.values());
            deferredStreamEnds.clear();
        }
        return batch;
    }

    /** Returns the readable purges. They must be kept, because an offline store may not have learned them yet. */
    List<Purge> purges() {
        List<Purge> purges = new ArrayList<>();
        try {
            sql.query("SELECT * FROM purges LIMIT ?", row -> purges.add(StorePurges.read(row)), StorePurges.PURGES_MAX);
        } catch (SQLException | RuntimeException unreadable) {
            return purges;
        }
        return purges;
    }

    /** Returns the marks of the last result of {@link #nextBatch}. Without the marks, the salvaged messages would be ordered after later messages of other stores. */
    List<UnwrittenUpdates.Arrival> takeMarks() {
        List<UnwrittenUpdates.Arrival> taken = List.copyOf(marks);
        marks.clear();
        return taken;
    }

    private void readMarks(StoredChunk stored, StreamKey key) {
        long last = stored.chunk().last();
        try {
            marks.addAll(sql.query(
                    "SELECT last, stamp FROM marks WHERE stream = ? AND last >= ? AND last < ? ORDER BY last",
                    row -> new UnwrittenUpdates.Arrival(key, row.getLong(1), row.getLong(2)),
                    stored.stream(),
                    stored.chunk().first(),
                    last));
            marks.add(new UnwrittenUpdates.Arrival(key, last, new StoreLog(sql).stampOf(stored.stream(), last)));
        } catch (SQLException | RuntimeException unreadable) {
            // The messages get new stamps.
        }
    }

    /** Returns a stream's last purged number. Purged messages may still be in the file, because deletion follows some time after the purge. */
    private long lastPurgedNumber(long streamRowId) {
        try {
            return sql.queryLong("SELECT purged FROM streams WHERE id = ?", streamRowId);
        } catch (SQLException unknown) {
            return 0;
        }
    }

    private Optional<StoreUpdate> toUpdate(long streamRowId, Chunk chunk) {
        try {
            return sql.queryFirst(
                            "SELECT topic, node, life, number, last, closed FROM streams WHERE id = ?",
                            row -> StoreUpdate.ofLastNumber(StreamRow.readKey(row), row.getLong(5), row.getBoolean(6)),
                            streamRowId)
                    .map(streamEnd -> toUpdate(streamEnd, chunk));
        } catch (SQLException | RuntimeException unreadable) {
            return Optional.ofNullable(readKeyIndex().get(streamRowId)).map(key -> StoreUpdate.ofChunk(key, chunk));
        }
    }

    private StoreUpdate toUpdate(StoreUpdate streamEnd, Chunk chunk) {
        boolean isLast = chunk.last() >= streamEnd.last();
        if (isLast) {
            deferredStreamEnds.remove(streamEnd.stream());
        } else if (deferredStreamEnds.size() < STREAMS_MAX) {
            deferredStreamEnds.put(streamEnd.stream(), streamEnd);
        }
        return new StoreUpdate(
                streamEnd.stream(), List.of(chunk), chunk.last(), isLast && streamEnd.closed(), chunk.micros());
    }

    /** Reads the streams' keys from the table's unique index, which might be intact even if the table is not. */
    private Map<Long, StreamKey> readKeyIndex() {
        if (keysFromIndex == null) {
            Map<Long, StreamKey> keys = new HashMap<>();
            keysFromIndex = keys;
            try {
                sql.query(
                        "SELECT topic, node, life, number, id FROM streams ORDER BY 1, 2, 3, 4 LIMIT ?",
                        row -> keys.put(row.getLong(5), StreamRow.readKey(row)) == null,
                        STREAMS_MAX);
            } catch (SQLException | RuntimeException unreadable) {
                return keys;
            }
        }
        return keysFromIndex;
    }

    @Override
    public void close() throws SQLException {
        sql.close();
    }
}

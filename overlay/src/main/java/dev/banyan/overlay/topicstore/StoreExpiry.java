package dev.banyan.overlay.topicstore;

import static dev.banyan.overlay.topicstore.MessageDatabase.ROW_BYTES;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;

/** Deletes the stored messages that exceed a limit. Blocks; one thread at a time. */
final class StoreExpiry {

    /** Streams without messages that are kept, so that subscribers get exact gaps. */
    static final int TOMBSTONES_MAX = 100_000;

    private static final int ROWS_MAX = 512;
    private static final int TRANSACTION_BYTES = 1 << 20;
    private static final int FREE_PAGES_MAX = 1024;

    private static final String CHUNKS = "SELECT id, stream, first, last, micros, stored, length(content) FROM chunks ";

    private record ChunkRow(long id, long stream, long first, long last, long micros, long storedMillis, long bytes) {
        static ChunkRow read(ResultSet row) throws SQLException {
            return new ChunkRow(
                    row.getLong(1),
                    row.getLong(2),
                    row.getLong(3),
                    row.getLong(4),
                    row.getLong(5),
                    row.getLong(6),
                    row.getLong(7));
        }
    }

    private final Sqlite sql;
    private final DurableSettings settings;
    private final StoreCounters counters;

    StoreExpiry(Sqlite sql, DurableSettings settings) {
        this.sql = sql;
        this.settings = settings;
        this.counters = new StoreCounters(sql);
    }

    /** Deletes the oldest chunks that exceed the size limit, in the caller's transaction. */
    void enforceSizeLimit() throws SQLException {
        while (counters.get("bytes") > settings.maxBytes()) {
            delete(sql.query(CHUNKS + "ORDER BY stored LIMIT 1", ChunkRow::read).get(0));
        }
    }

    /**
     * Deletes the oldest messages to make room, in one small transaction of its own.
     *
     * @param bytes how much to free; one call frees at least one chunk, and may free less than this
     * @return whether anything was deleted
     */
    boolean evictOldest(long bytes) throws SQLException {
        List<ChunkRow> oldest = sql.query(CHUNKS + "ORDER BY stored LIMIT ?", ChunkRow::read, ROWS_MAX);
        sql.transaction(() -> {
            long freed = 0;
            for (ChunkRow chunk : oldest) {
                delete(chunk);
                freed += chunk.bytes() + ROW_BYTES;
                if (freed >= Math.min(bytes, TRANSACTION_BYTES)) {
                    break;
                }
            }
        });
        return !oldest.isEmpty();
    }

    private void delete(ChunkRow chunk) throws SQLException {
        sql.update("DELETE FROM chunks WHERE id = ?", chunk.id());
        sql.update(
                "UPDATE streams SET messages = messages - ?, bytes = bytes - ?, expired = max(expired, ?), expired_micros = max(expired_micros, ?) WHERE id = ?",
                chunk.last() - chunk.first() + 1,
                chunk.bytes() + ROW_BYTES,
                chunk.last(),
                chunk.micros(),
                chunk.stream());
        counters.add("bytes", -chunk.bytes() - ROW_BYTES);
    }

    /** Deletes some of what is too old, and returns free pages to the file system. Returns whether more may be due. */
    boolean expire(long nowMillis, int tombstonesMax) throws SQLException {
        List<ChunkRow> old = sql.query(
                CHUNKS + "WHERE stored <= ? ORDER BY stored LIMIT ?",
                ChunkRow::read,
                nowMillis - settings.maxAge().toMillis(),
                ROWS_MAX);
        sql.transaction(() -> {
            for (ChunkRow chunk : old) {
                delete(chunk);
            }
            long excess = sql.number(
                    "SELECT revision FROM streams WHERE messages = 0 ORDER BY revision DESC LIMIT 1 OFFSET ?",
                    tombstonesMax);
            if (excess > 0) {
                counters.raise("forgotten-revision", excess);
                counters.raise(
                        "forgotten-micros",
                        sql.number("SELECT max(micros) FROM streams WHERE messages = 0 AND revision <= ?", excess));
                sql.update("DELETE FROM streams WHERE messages = 0 AND revision <= ?", excess);
            }
        });
        if (sql.number("PRAGMA freelist_count") > FREE_PAGES_MAX) {
            sql.script("PRAGMA incremental_vacuum(" + FREE_PAGES_MAX + "); PRAGMA wal_checkpoint");
        }
        return old.size() == ROWS_MAX;
    }
}

package dev.banyan.overlay.topic.store;

import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Deletes the oldest messages of a stream from the store's database, in the caller's transaction. Blocks; one thread at a time. */
final class ChunkDeleter {
    private record Head(long id, long first, long last, long micros, long bytes) {}

    private final Sqlite sql;
    private final StoreCounters counters;
    private long deletions;

    ChunkDeleter(Sqlite sql) {
        this.sql = sql;
        this.counters = new StoreCounters(sql);
    }

    /** The number of deletions, including those of failed transactions. */
    long deletions() {
        return deletions;
    }

    /** Deletes the first chunk's messages up to {@code upTo}. Returns its former size; 0 if nothing was deleted. */
    long deleteHead(long stream, long upTo) throws SQLException {
        List<Head> found = sql.query(
                "SELECT id, first, last, micros, length(content) FROM chunks WHERE stream = ? ORDER BY last LIMIT 1",
                row -> new Head(row.getLong(1), row.getLong(2), row.getLong(3), row.getLong(4), row.getLong(5)),
                stream);
        if (found.isEmpty() || found.getFirst().first() > upTo) {
            return 0;
        }
        Head head = found.getFirst();
        long last = head.last();
        long micros = head.micros();
        long size = head.bytes() + MessageDatabase.ROW_BYTES;
        long freed = size;
        Chunk whole = upTo < last ? readIntact(head.id()) : null;
        if (whole == null) {
            sql.update("DELETE FROM chunks WHERE id = ?", head.id());
        } else {
            Chunk rest = whole.slice(upTo + 1, last);
            sql.update(
                    "UPDATE chunks SET first = ?, micros = ?, content = ?, checksum = ? WHERE id = ?",
                    rest.first(),
                    rest.micros(),
                    rest.bytes(),
                    StoredChunk.checksum(stream, rest),
                    head.id());
            last = upTo;
            micros = whole.slice(head.first(), upTo).micros();
            freed = head.bytes() - rest.bytes().length;
        }
        if (last > upTo) {
            markMissing(stream, upTo + 1, last);
        }
        sql.update(
                "UPDATE streams SET messages = messages - ?, bytes = bytes - ?, expired = max(expired, ?), expired_micros = max(expired_micros, ?) WHERE id = ?",
                last - head.first() + 1,
                freed,
                Math.min(last, upTo),
                micros,
                stream);
        counters.add("bytes", -freed);
        deletions++;
        return size;
    }

    /** Reads a chunk; null if it is corrupt, because rewriting it with a new checksum would hide the corruption. */
    private @Nullable Chunk readIntact(long id) throws SQLException {
        StoredChunk stored = sql.query("SELECT * FROM chunks WHERE id = ?", StoredChunk::read, id)
                .getFirst();
        return stored.intact() ? stored.chunk() : null;
    }

    /** Marks the rest of a corrupt chunk as missing, so that {@link StoreRepair} copies it again. */
    private void markMissing(long stream, long from, long to) throws SQLException {
        NumberRanges synced = sql.query(
                        "SELECT synced FROM streams WHERE id = ?", row -> NumberRanges.decode(row.getBytes(1)), stream)
                .getFirst();
        sql.update(
                "UPDATE streams SET synced = ? WHERE id = ?",
                synced.minus(from, to).encode(),
                stream);
        // Forget the progress of copying from other stores, so that the next pass finds the missing messages.
        sql.update("DELETE FROM peers");
    }
}

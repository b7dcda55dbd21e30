package dev.banyan.overlay.topic.store;

import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Deletes the oldest messages of a stream from the store's database, in the caller's transaction. Blocks; one thread at a time. */
final class ChunkDeleter {
    private record FirstChunk(long id, long first, long last, long publishedMicros, long bytes) {}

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

    /**
     * Deletes the first chunk's messages up to {@code upTo}, or the whole chunk if it is corrupt. Returns the chunk's
     * former size in bytes, even if part of it remains; 0 if nothing was deleted.
     */
    long deleteFromFirstChunk(long stream, long upTo) throws SQLException {
        List<FirstChunk> found = sql.query(
                "SELECT id, first, last, micros, length(content) FROM chunks WHERE stream = ? ORDER BY last LIMIT 1",
                row -> new FirstChunk(row.getLong(1), row.getLong(2), row.getLong(3), row.getLong(4), row.getLong(5)),
                stream);
        if (found.isEmpty() || found.getFirst().first() > upTo) {
            return 0;
        }
        FirstChunk firstChunk = found.getFirst();
        long lastDeleted = firstChunk.last();
        long publishedMicros = firstChunk.publishedMicros();
        long size = firstChunk.bytes() + MessageDatabase.CHUNK_OVERHEAD_BYTES;
        long freed = size;
        Chunk chunkToSplit = upTo < lastDeleted ? readIntact(firstChunk.id()) : null;
        if (chunkToSplit == null) {
            sql.update("DELETE FROM chunks WHERE id = ?", firstChunk.id());
        } else {
            Chunk rest = chunkToSplit.slice(upTo + 1, lastDeleted);
            sql.update(
                    "UPDATE chunks SET first = ?, micros = ?, content = ?, checksum = ? WHERE id = ?",
                    rest.first(),
                    rest.micros(),
                    rest.bytes(),
                    StoredChunk.checksum(stream, rest),
                    firstChunk.id());
            lastDeleted = upTo;
            publishedMicros = chunkToSplit.slice(firstChunk.first(), upTo).micros();
            freed = firstChunk.bytes() - rest.bytes().length;
        }
        if (lastDeleted > upTo) {
            markMissing(stream, upTo + 1, lastDeleted);
        }
        sql.update(
                "UPDATE streams SET messages = messages - ?, bytes = bytes - ?, expired = max(expired, ?), expired_micros = max(expired_micros, ?) WHERE id = ?",
                lastDeleted - firstChunk.first() + 1,
                freed,
                Math.min(lastDeleted, upTo),
                publishedMicros,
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

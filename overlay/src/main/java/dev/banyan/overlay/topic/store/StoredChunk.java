package dev.banyan.overlay.topic.store;

import java.nio.ByteBuffer;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Objects;
import java.util.zip.CRC32C;

/** A chunk from the database. It is intact if its checksum matches or, without a checksum, if it is well formed. */
record StoredChunk(long id, long stream, Chunk chunk, boolean intact) {
    static StoredChunk read(ResultSet row) throws SQLException {
        Chunk chunk = new Chunk(
                row.getLong("first"),
                row.getLong("last"),
                row.getLong("micros"),
                row.getLong("stored"),
                Objects.requireNonNullElse(row.getBytes("content"), new byte[0]));
        long stream = row.getLong("stream");
        long checksum = row.getLong("checksum");
        return new StoredChunk(
                row.getLong("id"),
                stream,
                chunk,
                row.getObject("checksum") == null ? chunk.isWellFormed() : checksum == checksum(stream, chunk));
    }

    static long checksum(long stream, Chunk chunk) {
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(3 * Long.BYTES)
                .putLong(stream)
                .putLong(chunk.first())
                .putLong(chunk.last())
                .flip());
        crc.update(chunk.bytes());
        return crc.getValue();
    }
}

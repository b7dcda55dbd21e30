package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.PublisherId;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** A {@code streams} row. The {@code expired} fields hold the deleted messages' highest number and publish time. */
record StreamRow(long id, StreamSummary summary, long bytes, long expired, long expiredMicros, Removed removed) {
    static StreamRow read(ResultSet row) throws SQLException {
        NumberRanges synced = NumberRanges.decode(Objects.requireNonNullElse(row.getBytes("synced"), new byte[0]));
        Removed removed = new Removed(row.getLong("purged"), row.getLong("trimmed"));
        StreamSummary summary = new StreamSummary(
                readKey(row),
                row.getLong("revision"),
                // Removed messages count as stored ("synced"), so that the store neither records nor copies them again.
                removed.lastRemoved() == 0 ? synced : synced.plus(1, removed.lastRemoved()),
                row.getLong("last"),
                row.getBoolean("closed"),
                row.getLong("micros"),
                0,
                List.of(),
                removed.nullIfNone());
        return new StreamRow(
                row.getLong("id"),
                summary,
                row.getLong("bytes"),
                row.getLong("expired"),
                row.getLong("expired_micros"),
                removed);
    }

    static StreamKey readKey(ResultSet row) throws SQLException {
        return new StreamKey(
                row.getString("topic"),
                new PublisherId(row.getString("node"), row.getLong("life"), row.getInt("number")));
    }

    static Optional<StreamRow> find(Sqlite sql, StreamKey key) throws SQLException {
        return sql.queryFirst(
                "SELECT * FROM streams WHERE topic = ? AND node = ? AND life = ? AND number = ?",
                StreamRow::read,
                key.topic(),
                key.publisher().node(),
                key.publisher().life(),
                key.publisher().number());
    }
}

package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.engine.live.core.TopicFilter;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A store's table of marks, which defines the order of messages across streams. A mark states that a stream's messages up to a number existed
 * at a stamp, a time of the {@link StoreClock}. A message has the lowest stamp among the marks that cover it, so marks can be copied between
 * stores in any order. Blocks; one thread at a time.
 */
record StoreLog(Sqlite sql) {

    /** A mark: messages up to {@code last} existed at {@code stamp}. {@code stream} is the stream's row ID. */
    record Row(long stream, long last, long stamp) {}

    /** If more topics than this start with a pattern's literal prefix, all topics are scanned. */
    private static final int TOPICS_MAX = 512;

    private static final String SELECT_MARKS = "SELECT stream, last, stamp FROM marks ";
    private static final String JSON_IDS = "(SELECT value FROM json_each(?))";

    /**
     * Adds a mark, unless its messages already have this or a lower stamp, and deletes the marks that the new mark
     * makes redundant. In the caller's transaction.
     */
    void add(long stream, String topic, long last, long stamp) throws SQLException {
        long existingStamp = stampOf(stream, last);
        if (existingStamp != 0 && existingStamp <= stamp) {
            return;
        }
        if (existingStamp != 0) {
            sql.update(
                    "DELETE FROM marks WHERE stream = ? AND last > ? AND last <= ?",
                    stream,
                    lastAt(stream, stamp - 1, last),
                    last);
        }
        sql.update(
                "INSERT INTO marks VALUES (?, ?, ?, (SELECT id FROM topics WHERE name = ?))",
                stream,
                last,
                stamp,
                topic);
    }

    /** Returns the stamp of a message; 0 if no mark covers it. */
    long stampOf(long stream, long number) throws SQLException {
        return sql.queryLong(
                "SELECT stamp FROM marks WHERE stream = ? AND last >= ? ORDER BY last LIMIT 1", stream, number);
    }

    /** Returns the number of the last message up to {@code upTo} with at most this stamp; 0 if there is none. */
    long lastAt(long stream, long stamp, long upTo) throws SQLException {
        return sql.queryLong(
                "SELECT last FROM marks WHERE stream = ? AND last <= ? AND +stamp <= ? ORDER BY last DESC LIMIT 1",
                stream,
                upTo,
                stamp);
    }

    /**
     * Returns the first marks after a stamp, for the topics that the keys match. If a pattern may match too many
     * topics, marks of all topics are returned.
     */
    List<Row> marksAfter(List<String> keys, long stamp, int limit) throws SQLException {
        Sqlite.RowReader<Row> reader = row -> new Row(row.getLong(1), row.getLong(2), row.getLong(3));
        Optional<String> topics = topicIds(keys);
        return topics.isEmpty()
                ? sql.query(SELECT_MARKS + "WHERE stamp > ? ORDER BY stamp LIMIT ?", reader, stamp, limit)
                : sql.query(
                        SELECT_MARKS + "INDEXED BY topic_log WHERE topic IN " + JSON_IDS
                                + " AND stamp > ? ORDER BY stamp LIMIT ?",
                        reader,
                        topics.get(),
                        stamp,
                        limit);
    }

    /** Like {@link #marksAfter}, for the rows of the streams that have changed after a revision. */
    <T> List<T> streamsChangedAfter(List<String> keys, long revision, int limit, Sqlite.RowReader<T> reader)
            throws SQLException {
        Optional<String> topics = topicIds(keys);
        return topics.isEmpty()
                ? sql.query(
                        "SELECT * FROM streams WHERE revision > ? ORDER BY revision LIMIT ?", reader, revision, limit)
                : sql.query(
                        "SELECT * FROM streams INDEXED BY topic_changes WHERE topic IN (SELECT name FROM topics WHERE id IN "
                                + JSON_IDS + ") AND revision > ? ORDER BY revision LIMIT ?",
                        reader,
                        topics.get(),
                        revision,
                        limit);
    }

    /** Returns the IDs of the topics that match, as a JSON array; empty if there may be too many. */
    private Optional<String> topicIds(List<String> keys) throws SQLException {
        List<Long> ids = new ArrayList<>();
        for (String key : keys) {
            TopicFilter pattern = TopicFilter.ofKey(key);
            if (pattern == null) {
                ids.add(sql.queryLong("SELECT id FROM topics WHERE name = ?", key));
                continue;
            }
            String prefix = pattern.text().split("[*>]", -1)[0];
            // UTF-8 never contains 0xff, so appending it gives an upper bound for all names with the prefix.
            List<Map.Entry<Long, String>> candidates = sql.query(
                    "SELECT id, name FROM topics WHERE name >= ?1 AND name < ?1 || CAST(x'ff' AS TEXT) LIMIT ?2",
                    row -> Map.entry(row.getLong(1), row.getString(2)),
                    prefix,
                    TOPICS_MAX + 1);
            if (candidates.size() > TOPICS_MAX) {
                return Optional.empty();
            }
            candidates.stream()
                    .filter(topic -> pattern.matches(topic.getValue()))
                    .forEach(topic -> ids.add(topic.getKey()));
        }
        return Optional.of(ids.toString());
    }
}

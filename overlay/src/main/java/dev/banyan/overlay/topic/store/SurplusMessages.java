package dev.banyan.overlay.topic.store;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Finds a topic's surplus: all but its last {@link RetentionRule#maxMessages} messages in the stored order. Blocks; one thread at a time. */
final class SurplusMessages {
    /** The maximum number of marks that one search reads. */
    private static final int MARKS_MAX = 4096;

    /** A mark up to the number {@code last}, with its stream's row ID, first stored number and last number. */
    private record Mark(long stream, long last, long head, long streamLast) {}

    private final Sqlite sql;
    private final DurableSettings settings;

    // The surplus that hiddenUpTo last found, cached because one response covers many streams of a topic.
    private String cachedTopic = "";
    private long cachedChanges;
    private Map<Long, Long> cachedSurplus = Map.of();

    SurplusMessages(Sqlite sql, DurableSettings settings) {
        this.sql = sql;
        this.settings = settings;
    }

    /** Returns up to {@code limit} topics that have a surplus and whose names sort after {@code after}. */
    List<String> topicsWithSurplus(String after, int limit) throws SQLException {
        List<String> topics = new ArrayList<>();
        for (int rule = 1; rule <= settings.retention().size(); rule++) {
            topics.addAll(sql.query(
                    "SELECT topic FROM topic_counts INDEXED BY counts WHERE rule = ? AND messages > ? AND topic > ? ORDER BY topic LIMIT ?",
                    row -> row.getString(1),
                    rule,
                    settings.rule(rule).maxMessages(),
                    after,
                    limit));
        }
        return topics.stream().sorted().limit(limit).toList();
    }

    /** Returns the number up to which a stream's messages are surplus, and are not served although they may still be stored. */
    long hiddenUpTo(String topic, long stream) throws SQLException {
        if (settings.retention().isEmpty()) {
            return 0;
        }
        long changes = sql.queryLong("SELECT total_changes()");
        if (changes != cachedChanges || !topic.equals(cachedTopic)) {
            cachedSurplus = find(topic, Long.MAX_VALUE);
            cachedTopic = topic;
            cachedChanges = changes;
        }
        return cachedSurplus.getOrDefault(stream, 0L);
    }

    /** Maps each stream's row ID to its last surplus message number up to this stamp. May find too few messages. */
    Map<Long, Long> find(String topic, long stampMax) throws SQLException {
        long surplus = sql.queryLong("SELECT messages FROM topic_counts WHERE topic = ?", topic)
                - settings.rule(settings.ruleNumberOf(topic)).maxMessages();
        Map<Long, Long> upTo = new LinkedHashMap<>();
        if (surplus <= 0) {
            return upTo;
        }
        List<Mark> marks = sql.query(
                """
                SELECT stream, marks.last, head, streams.last FROM marks INDEXED BY topic_log CROSS JOIN streams ON streams.id = stream
                WHERE marks.topic = (SELECT id FROM topics WHERE name = ?1) AND marks.last >= head AND stamp <= ?2
                AND stamp >= (SELECT min(head_stamp) FROM streams WHERE topic = ?1 AND head_stamp IS NOT NULL)
                ORDER BY stamp LIMIT ?3""",
                row -> new Mark(row.getLong(1), row.getLong(2), row.getLong(3), row.getLong(4)),
                topic,
                stampMax,
                Math.min(surplus, MARKS_MAX));
        // The numbers in a hole count as if they were messages, so this may find too few messages, but never too many.
        for (Mark mark : marks) {
            long before = upTo.getOrDefault(mark.stream(), mark.head() - 1);
            long taken = Math.min(surplus, Math.min(mark.last(), mark.streamLast()) - before);
            if (taken > 0) {
                upTo.put(mark.stream(), before + taken);
                surplus -= taken;
            }
        }
        return upTo;
    }
}

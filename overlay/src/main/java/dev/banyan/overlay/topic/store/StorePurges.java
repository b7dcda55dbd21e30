package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.engine.live.core.TopicFilter;
import java.nio.charset.StandardCharsets;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The purges that a store knows. Applying a purge only hides messages; {@link StoreExpiry} deletes them. Blocks; one thread at a time. */
final class StorePurges {
    private static final Logger LOG = LoggerFactory.getLogger(StorePurges.class);

    /** With more purges than this, the purge that the store learned first is forgotten. */
    static final int PURGES_MAX = 10_000;

    private static final int PAGE_PURGES_MAX = 256;

    private final Sqlite sql;
    private final StoreLog log;
    private final StoreClock clock;
    private final StoreCounters counters;

    StorePurges(Sqlite sql, StoreLog log, StoreClock clock) {
        this.sql = sql;
        this.log = log;
        this.clock = clock;
        this.counters = new StoreCounters(sql);
    }

    /** Encodes a key as a BLOB, because an encoded pattern starts with a null character, which SQLite does not support in text. */
    private static byte[] encodeKey(String key) {
        return key.getBytes(StandardCharsets.UTF_8);
    }

    static Purge read(ResultSet row) throws SQLException {
        return new Purge(
                new String(row.getBytes("key"), StandardCharsets.UTF_8),
                row.getLong("stamp"),
                row.getString("author"),
                row.getLong("millis"),
                row.getString("proof"));
    }

    private long purgeStampOf(String key) throws SQLException {
        return sql.queryLong("SELECT stamp FROM purges WHERE key = ?", (Object) encodeKey(key));
    }

    /** Whether a purge is valid, and later than any known purge with the same key. */
    boolean isNew(Purge purge) throws SQLException {
        return purge.isValid() && purge.stamp() > purgeStampOf(purge.key());
    }

    /** Applies the purges that are new, each in one transaction. */
    void apply(List<Purge> purges) throws SQLException {
        for (Purge purge : purges) {
            clock.observe(purge.stamp());
            // Ignore a purge whose stamp is too far ahead for the clock to follow; it would cover all future messages.
            if (purge.stamp() < clock.next() && isNew(purge)) {
                sql.transaction(() -> add(purge));
                LOG.info(
                        "purging the stored messages of {}, as requested on node {}",
                        TopicFilter.display(purge.key()),
                        purge.author());
            }
        }
    }

    private void add(Purge purge) throws SQLException {
        TopicFilter pattern = TopicFilter.ofKey(purge.key());
        sql.update(
                "REPLACE INTO purges VALUES (NULL, ?, ?, ?, ?, ?, ?)",
                encodeKey(purge.key()),
                pattern != null,
                purge.stamp(),
                purge.author(),
                purge.millis(),
                purge.proof());
        sql.update(
                "DELETE FROM purges WHERE sequence <= (SELECT sequence FROM purges ORDER BY 1 DESC LIMIT 1 OFFSET ?)",
                PURGES_MAX);
        // Save the clock, so that messages stored after a restart get higher stamps than the purge.
        counters.raise("revision", clock.next());
        counters.add(StoreScrubber.UNSCRUBBED, 1);
        List<String> topics = pattern == null
                ? List.of(purge.key())
                : sql.query("SELECT name FROM topics", row -> row.getString(1)).stream()
                        .filter(pattern::matches)
                        .toList();
        for (String topic : topics) {
            for (long streamId : sql.query("SELECT id FROM streams WHERE topic = ?", row -> row.getLong(1), topic)) {
                markPurgedUpTo(streamId, log.lastAt(streamId, purge.stamp(), Long.MAX_VALUE));
            }
        }
    }

    /** Returns the keys that select no topic. A topic's row outlives its messages, so a repeated purge still matches. */
    List<String> unmatchedKeys(List<Purge> purges) throws SQLException {
        List<String> unmatched = new ArrayList<>();
        List<String> topics = null;
        for (Purge purge : purges.stream().filter(Purge::isValid).toList()) {
            TopicFilter pattern = TopicFilter.ofKey(purge.key());
            boolean matches;
            if (pattern == null) {
                matches = sql.queryLong("SELECT count(*) FROM topics WHERE name = ?", purge.key()) > 0;
            } else {
                topics = topics != null ? topics : sql.query("SELECT name FROM topics", row -> row.getString(1));
                matches = topics.stream().anyMatch(pattern::matches);
            }
            if (!matches) {
                unmatched.add(purge.key());
            }
        }
        return unmatched;
    }

    /**
     * Applies the known purges to messages that are recorded with a past stamp, such as those of another store's mark
     * or of a retried write. Runs in the caller's transaction.
     */
    void applyToMark(long streamId, String topic, long last, long stamp) throws SQLException {
        boolean covered = stamp <= purgeStampOf(topic)
                || sql.query("SELECT * FROM purges WHERE pattern = 1 AND stamp >= ?", StorePurges::read, stamp).stream()
                        .anyMatch(purge -> TopicFilter.selects(purge.key(), topic));
        if (covered) {
            markPurgedUpTo(streamId, last);
        }
    }

    /**
     * Also raises the revision, so that subscriptions learn of the purge. Otherwise they could still obtain the purged
     * messages from other nodes' memory.
     */
    private void markPurgedUpTo(long streamId, long last) throws SQLException {
        if (last > sql.queryLong("SELECT purged FROM streams WHERE id = ?", streamId)) {
            long revision = clock.next();
            counters.raise("revision", revision);
            counters.add(StoreScrubber.UNSCRUBBED, 1);
            sql.update(
                    "UPDATE streams SET purged = ?1, last = max(coalesce(last, 0), ?1), revision = ?2 WHERE id = ?3",
                    last,
                    revision,
                    streamId);
        }
    }

    StoreMessage.Purges list(StoreMessage.ListPurges request) throws SQLException {
        clock.observe(request.clock());
        List<Map.Entry<Long, Purge>> rows = sql.query(
                "SELECT * FROM purges WHERE sequence > ? ORDER BY sequence " + (request.newestFirst() ? "DESC" : "ASC")
                        + " LIMIT ?",
                row -> Map.entry(row.getLong("sequence"), read(row)),
                request.afterSequence(),
                PAGE_PURGES_MAX);
        return new StoreMessage.Purges(
                rows.stream().map(Map.Entry::getValue).toList(),
                rows.stream().mapToLong(Map.Entry::getKey).max().orElse(request.afterSequence()),
                rows.size() == PAGE_PURGES_MAX,
                clock.next());
    }
}

package dev.banyan.overlay.topic.store;

import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;

/** Creates and migrates the tables of {@code messages.db}. */
final class StoreSchema {

    private static final String CREATE = """
    CREATE TABLE counters (name TEXT PRIMARY KEY, value INTEGER) WITHOUT ROWID;
    CREATE TABLE peers (node TEXT PRIMARY KEY, scope TEXT, revision INTEGER) WITHOUT ROWID;
    CREATE TABLE streams (id INTEGER PRIMARY KEY, topic TEXT, node TEXT, life INTEGER, number INTEGER,
        revision INTEGER, synced BLOB, last INTEGER, closed INTEGER, micros INTEGER,
        messages INTEGER DEFAULT 0, bytes INTEGER DEFAULT 0,
        expired INTEGER DEFAULT 0, expired_micros INTEGER DEFAULT 0, UNIQUE (topic, node, life, number));
    CREATE INDEX changes ON streams (revision);
    CREATE INDEX tombstones ON streams (revision) WHERE messages = 0;
    CREATE TABLE chunks (id INTEGER PRIMARY KEY, stream INTEGER, first INTEGER, last INTEGER,
        micros INTEGER, stored INTEGER, content BLOB);
    CREATE INDEX positions ON chunks (stream, last, micros);
    CREATE INDEX ages ON chunks (stored);
    """;

    /** Version 2 adds the checksums, because SQLite has none. The chunks of version 1 get no checksum. */
    private static final String ADD_CHECKSUMS = "ALTER TABLE chunks ADD COLUMN checksum INTEGER;";

    /**
     * Version 3 adds the {@link StoreLog}. Existing chunks get marks in the order in which they were stored. When
     * messages expire, two of their marks are kept: the last one, which positions their gap in the stored order, and
     * that of the last purged message, from which other stores learn what a purge covers.
     */
    private static final String ADD_ORDER = """
    CREATE TABLE topics (id INTEGER PRIMARY KEY, name TEXT UNIQUE);
    INSERT INTO topics (name) SELECT DISTINCT topic FROM streams;
    CREATE INDEX topic_changes ON streams (topic, revision);
    CREATE TABLE marks (stream INTEGER, last INTEGER, stamp INTEGER, topic INTEGER,
        PRIMARY KEY (stream, last)) WITHOUT ROWID;
    INSERT OR IGNORE INTO marks
        SELECT stream, last, min(stamp) OVER (PARTITION BY stream ORDER BY last DESC), topic FROM (
            SELECT chunks.stream, chunks.last, topics.id AS topic,
                stored * 1000 + row_number() OVER (PARTITION BY stored ORDER BY chunks.id) AS stamp
            FROM chunks JOIN streams ON streams.id = chunks.stream JOIN topics ON topics.name = streams.topic);
    INSERT OR IGNORE INTO marks SELECT streams.id, expired, streams.id, topics.id
        FROM streams JOIN topics ON topics.name = streams.topic WHERE expired > 0
        AND NOT EXISTS (SELECT 1 FROM marks WHERE stream = streams.id AND marks.last < expired);
    INSERT OR IGNORE INTO marks SELECT streams.id, last,
        max(revision, coalesce((SELECT max(stamp) FROM marks WHERE stream = streams.id), 0)), topics.id
        FROM streams JOIN topics ON topics.name = streams.topic WHERE last > 0;
    CREATE TABLE peer_logs (node TEXT PRIMARY KEY, scope TEXT, stamp INTEGER) WITHOUT ROWID;
    CREATE TABLE forgotten (topic TEXT PRIMARY KEY, revision INTEGER, micros INTEGER) WITHOUT ROWID;
    CREATE INDEX forgotten_changes ON forgotten (revision);
    CREATE INDEX log ON marks (stamp);
    CREATE INDEX topic_log ON marks (topic, stamp);
    CREATE TRIGGER new_topic AFTER INSERT ON streams BEGIN
        INSERT OR IGNORE INTO topics (name) VALUES (new.topic);
    END;
    CREATE TRIGGER expired_marks AFTER UPDATE OF expired ON streams WHEN new.expired > old.expired BEGIN
        DELETE FROM marks WHERE stream = new.id AND last != new.purged
            AND last < (SELECT max(last) FROM marks WHERE stream = new.id AND last <= new.expired);
    END;
    CREATE TRIGGER forgotten_marks AFTER DELETE ON streams BEGIN
        DELETE FROM marks WHERE stream = old.id;
        DELETE FROM topics WHERE name = old.topic AND NOT EXISTS (SELECT 1 FROM streams WHERE topic = old.topic);
    END;
    """;

    /**
     * Version 3 also adds what {@link StoreExpiry} and {@link StorePurges} need. {@code head} is the number of a stream's first stored message, {@code oldest}
     * the time at which it was stored, and {@code head_stamp} its stamp. The messages up to {@code purged} and up to
     * {@code trimmed} (the last surplus one) are never stored again.
     */
    private static final String ADD_RETENTION = """
    DROP INDEX ages;
    ALTER TABLE streams ADD COLUMN rule INTEGER DEFAULT 0;
    ALTER TABLE streams ADD COLUMN head INTEGER;
    ALTER TABLE streams ADD COLUMN oldest INTEGER;
    ALTER TABLE streams ADD COLUMN head_stamp INTEGER;
    ALTER TABLE streams ADD COLUMN purged INTEGER DEFAULT 0;
    ALTER TABLE streams ADD COLUMN trimmed INTEGER DEFAULT 0;
    UPDATE streams SET (head, oldest) =
        (SELECT first, stored FROM chunks WHERE stream = streams.id ORDER BY last LIMIT 1) WHERE messages > 0;
    CREATE INDEX ages ON streams (rule, oldest) WHERE oldest IS NOT NULL;
    CREATE INDEX heads ON streams (topic, head_stamp) WHERE head_stamp IS NOT NULL;
    CREATE INDEX unerased ON streams (id) WHERE head <= purged;
    CREATE TABLE topic_counts (topic TEXT PRIMARY KEY, rule INTEGER, messages INTEGER) WITHOUT ROWID;
    CREATE INDEX counts ON topic_counts (rule, messages);
    CREATE TABLE purges (sequence INTEGER PRIMARY KEY AUTOINCREMENT, key BLOB UNIQUE, pattern INTEGER, stamp INTEGER,
        author TEXT, millis INTEGER, proof TEXT);
    CREATE INDEX purge_stamps ON purges (pattern, stamp);
    CREATE TRIGGER new_head AFTER UPDATE OF messages ON streams
        WHEN new.head IS NOT (SELECT first FROM chunks WHERE stream = new.id ORDER BY last LIMIT 1) BEGIN
        UPDATE streams SET (head, oldest) =
            (SELECT first, stored FROM chunks WHERE stream = new.id ORDER BY last LIMIT 1) WHERE id = new.id;
    END;
    CREATE TRIGGER new_head_stamp AFTER UPDATE OF head, rule ON streams WHEN new.rule > 0 OR old.rule > 0 BEGIN
        UPDATE streams SET head_stamp = (SELECT stamp FROM marks
            WHERE stream = new.id AND last >= new.head AND new.rule > 0 ORDER BY last LIMIT 1) WHERE id = new.id;
    END;
    CREATE TRIGGER earlier_head_stamp AFTER INSERT ON marks BEGIN
        UPDATE streams SET head_stamp = new.stamp WHERE id = new.stream AND head <= new.last AND head_stamp > new.stamp;
    END;
    CREATE TRIGGER rule_totals AFTER UPDATE OF messages, rule ON streams WHEN new.rule > 0 OR old.rule > 0 BEGIN
        UPDATE counters SET value = value - old.bytes WHERE name = 'bytes-' || old.rule;
        INSERT INTO counters SELECT 'bytes-' || new.rule, new.bytes WHERE new.rule > 0
            ON CONFLICT DO UPDATE SET value = value + excluded.value;
        INSERT INTO topic_counts VALUES (new.topic, new.rule, (new.rule > 0) * new.messages - (old.rule > 0) * old.messages)
            ON CONFLICT DO UPDATE SET rule = excluded.rule, messages = messages + excluded.messages;
        DELETE FROM topic_counts WHERE topic = new.topic AND messages = 0;
    END;
    """;

    /**
     * The table of {@link MessageKeys}. No other table refers to it, so it is added without raising the schema version,
     * and release 0.3.0 can still open the file.
     */
    private static final String ADD_KEYS = """
    CREATE TABLE IF NOT EXISTS message_keys (id INTEGER PRIMARY KEY, key TEXT, topic TEXT, node TEXT, life INTEGER,
        number INTEGER, first INTEGER, count INTEGER, stored INTEGER, UNIQUE (key, topic));
    """;

    /** The script at index i turns version i into version i + 1. */
    private static final List<String> MIGRATIONS = List.of(CREATE, ADD_CHECKSUMS, ADD_ORDER + ADD_RETENTION);

    private StoreSchema() {}

    /** Whether the file has an older schema version. False for a new, empty file. Blocks. */
    static boolean isOutdated(Sqlite sql) throws SQLException {
        long fileVersion = sql.queryLong("PRAGMA user_version");
        return fileVersion > 0 && fileVersion < MIGRATIONS.size();
    }

    /** Gives the store a new ID. Blocks. */
    static void assignId(Sqlite sql) throws SQLException {
        new StoreCounters(sql).set("id", UUID.randomUUID().getMostSignificantBits());
    }

    /**
     * Brings the file to the current version in one transaction, so that a crash leaves the earlier version. Blocks.
     *
     * @throws IOException if the file has a newer schema version
     */
    static void migrate(Sqlite sql) throws SQLException, IOException {
        int fileVersion = (int) sql.queryLong("PRAGMA user_version");
        if (fileVersion < 0 || fileVersion >= MIGRATIONS.size()) {
            Encoding.checkVersion(fileVersion, MIGRATIONS.size());
            sql.executeScript(ADD_KEYS);
            return;
        }
        sql.transaction(() -> {
            for (String script : MIGRATIONS.subList(fileVersion, MIGRATIONS.size())) {
                sql.executeScript(script);
            }
            sql.executeScript(ADD_KEYS);
            if (fileVersion == 0) {
                assignId(sql);
            }
            sql.executeScript("PRAGMA user_version = " + MIGRATIONS.size());
        });
    }
}

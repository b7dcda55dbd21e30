package dev.banyan.overlay.topicstore;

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

    /** Version 2 adds the checksums, because SQLite has none. The chunks of version 1 stay without. */
    private static final String ADD_CHECKSUMS = "ALTER TABLE chunks ADD COLUMN checksum INTEGER;";

    /** The script at index i turns version i into version i + 1. */
    private static final List<String> MIGRATIONS = List.of(CREATE, ADD_CHECKSUMS);

    private StoreSchema() {}

    /**
     * Brings the file to the current version in one transaction, so that a kill leaves the earlier version. Blocks.
     *
     * @throws IOException if the file is of a later release
     */
    static void migrate(Sqlite sql) throws SQLException, IOException {
        int found = (int) sql.number("PRAGMA user_version");
        if (found < 0 || found >= MIGRATIONS.size()) {
            Encoding.checkVersion(found, MIGRATIONS.size());
            return;
        }
        sql.transaction(() -> {
            for (String script : MIGRATIONS.subList(found, MIGRATIONS.size())) {
                sql.script(script);
            }
            if (found == 0) {
                new StoreCounters(sql).set("id", UUID.randomUUID().getMostSignificantBits());
            }
            sql.script("PRAGMA user_version = " + MIGRATIONS.size());
        });
    }
}

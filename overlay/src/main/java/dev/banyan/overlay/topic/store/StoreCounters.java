package dev.banyan.overlay.topic.store;

import java.sql.SQLException;

/** Accesses the table of named integers in {@code messages.db}. A counter that was never written is 0. Blocks; one thread at a time. */
record StoreCounters(Sqlite sql) {

    long get(String name) throws SQLException {
        return sql.queryLong("SELECT value FROM counters WHERE name = ?", name);
    }

    void set(String name, long value) throws SQLException {
        sql.update("REPLACE INTO counters VALUES (?, ?)", name, value);
    }

    /** Sets a counter, unless it is higher already. */
    void raise(String name, long value) throws SQLException {
        sql.update(
                "INSERT INTO counters VALUES (?, ?) ON CONFLICT DO UPDATE SET value = max(value, excluded.value)",
                name,
                value);
    }

    void add(String name, long amount) throws SQLException {
        sql.update(
                "INSERT INTO counters VALUES (?, ?) ON CONFLICT DO UPDATE SET value = value + excluded.value",
                name,
                amount);
    }
}

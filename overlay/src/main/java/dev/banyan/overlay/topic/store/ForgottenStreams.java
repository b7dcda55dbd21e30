package dev.banyan.overlay.topic.store;

import java.sql.SQLException;
import java.util.Map;

/**
 * Deletes a store's rows of streams that have no messages left, and records their {@link Extent} per topic, so that
 * only subscriptions to the affected topics need to report that they may have missed messages. Blocks; one thread at a
 * time.
 */
final class ForgottenStreams {

    /** With more topics than this, the oldest entries are merged into the extent that applies to every topic. */
    private static final int TOPICS_MAX = 4096;

    /** The highest revision, and the latest publication time, among forgotten streams. */
    record Extent(long revision, long micros) {}

    private final Sqlite sql;
    private final StoreCounters counters;

    ForgottenStreams(Sqlite sql) {
        this.sql = sql;
        this.counters = new StoreCounters(sql);
    }

    /**
     * Deletes the rows of empty streams up to {@code revision}, in the caller's transaction. Rows with revision 0 are
     * kept, because their messages have yet to arrive.
     */
    void forgetUpTo(long revision) throws SQLException {
        String fromEmptyStreams = " FROM streams WHERE messages = 0 AND revision BETWEEN 1 AND ?";
        sql.update(
                "INSERT INTO forgotten SELECT topic, max(revision), max(micros)" + fromEmptyStreams
                        + " GROUP BY topic ON CONFLICT DO UPDATE SET revision = excluded.revision, micros = max(micros, excluded.micros)",
                revision);
        sql.update("DELETE" + fromEmptyStreams, revision);
        long mergeUpToRevision =
                sql.queryLong("SELECT revision FROM forgotten ORDER BY revision DESC LIMIT 1 OFFSET ?", TOPICS_MAX);
        if (mergeUpToRevision > 0) {
            addForAllTopics(new Extent(
                    mergeUpToRevision,
                    sql.queryLong("SELECT max(micros) FROM forgotten WHERE revision <= ?", mergeUpToRevision)));
            sql.update("DELETE FROM forgotten WHERE revision <= ?", mergeUpToRevision);
        }
    }

    /** Raises the extent that applies to every topic. Runs in the caller's transaction. */
    void addForAllTopics(Extent extent) throws SQLException {
        counters.raise("forgotten-revision", extent.revision());
        counters.raise("forgotten-micros", extent.micros());
    }

    /** Returns the extent of the forgotten streams that a listing would include. */
    Extent extentFor(StoreMessage.ListStreams request) throws SQLException {
        Extent all = new Extent(counters.get("forgotten-revision"), counters.get("forgotten-micros"));
        return sql
                .query(
                        "SELECT * FROM forgotten WHERE revision > ?",
                        row -> Map.entry(
                                row.getString("topic"), new Extent(row.getLong("revision"), row.getLong("micros"))),
                        request.afterRevision())
                .stream()
                .filter(topic -> request.covers(topic.getKey()))
                .map(Map.Entry::getValue)
                .reduce(
                        all,
                        (one, other) -> new Extent(
                                Math.max(one.revision(), other.revision()), Math.max(one.micros(), other.micros())));
    }
}

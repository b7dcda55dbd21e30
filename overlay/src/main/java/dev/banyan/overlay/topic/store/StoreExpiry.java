package dev.banyan.overlay.topic.store;

import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Deletes the stored messages that exceed a limit or were purged. Each query uses an index that finds them directly, so idle topics cost
 * nothing. Blocks; one thread at a time.
 */
final class StoreExpiry {

    /** The maximum number of tombstones: rows of streams without messages, kept so that subscribers learn exactly what they missed. */
    static final int TOMBSTONES_MAX = 100_000;

    /** In one transaction, each kind of deletion stops at this many bytes or {@link #TRANSACTION_ROWS_MAX} chunks. */
    private static final int TRANSACTION_BYTES = 1 << 20;

    private static final int TRANSACTION_ROWS_MAX = 512;

    /**
     * Eviction picks the retention rule that holds the most bytes. The bytes of a rule with {@code max-messages} are
     * divided by this number, so that other rules are picked first.
     */
    private static final int COUNT_LIMITED_DIVISOR = 9;

    /** Performs one deletion, and returns its size in bytes; 0 if nothing is due. */
    @FunctionalInterface
    private interface Step {
        long run() throws SQLException;
    }

    private final Sqlite sql;
    private final DurableSettings settings;
    private final StoreCounters counters;
    private final ChunkDeleter deleter;
    private final SurplusMessages surplus;
    private final StoreScrubber scrubber;
    private String lastTrimmedTopic = "";
    private long changesAtTombstoneCheck = -1;

    StoreExpiry(Sqlite sql, DurableSettings settings) {
        this.sql = sql;
        this.settings = settings;
        this.counters = new StoreCounters(sql);
        this.deleter = new ChunkDeleter(sql);
        this.scrubber = new StoreScrubber(sql);
        this.surplus = new SurplusMessages(sql, settings);
    }

    /**
     * Stores each stream's retention rule number (0 for none) if the patterns have changed, in one transaction. Must
     * precede all deletion.
     */
    void assignRules() throws SQLException {
        List<String> patterns =
                settings.retention().stream().map(rule -> rule.pattern().text()).toList();
        long fingerprint = patterns.isEmpty()
                ? 0
                : UUID.nameUUIDFromBytes(String.join("\n", patterns).getBytes(StandardCharsets.UTF_8))
                        .getMostSignificantBits();
        if (counters.get("rules") != fingerprint) {
            sql.transaction(() -> {
                for (String topic : sql.query("SELECT name FROM topics", row -> row.getString(1))) {
                    sql.update(
                            "UPDATE streams SET rule = ?1 WHERE topic = ?2 AND rule != ?1",
                            settings.ruleNumberOf(topic),
                            topic);
                }
                counters.set("rules", fingerprint);
            });
        }
    }

    /** Evicts before a write, in its transaction. The write reuses the freed pages, which saves zeroing them. */
    void makeRoom(long bytes) throws SQLException {
        repeatUpTo(() -> deleteOverSizeLimit(bytes), 2 * bytes);
    }

    /**
     * Evicts after a write, in its transaction. The amount is bounded in proportion to the write, so if a limit was
     * lowered, {@link #expire} deletes the remaining excess.
     */
    void enforceSizeLimits(long writtenBytes) throws SQLException {
        repeatUpTo(() -> deleteOverSizeLimit(0), 2 * writtenBytes + TRANSACTION_BYTES);
    }

    /**
     * Makes room for a schema migration in a database that exceeds the size limit, by deleting the oldest messages in
     * one small transaction. Spares the topics whose rule has {@code max-messages}.
     *
     * @param bytes how much to free; positive. One call frees at least one chunk, and may free less than this
     * @return whether anything was deleted
     */
    boolean evictUnmigrated(long bytes) throws SQLException {
        long before = counters.get("bytes");
        sql.transaction(() -> repeatUpTo(this::deleteOldestUnmigrated, Math.min(bytes, TRANSACTION_BYTES)));
        return counters.get("bytes") < before;
    }

    /** Repeats a step until this many bytes are deleted, counting at least 2 KiB per run. False if nothing is left. */
    private static boolean repeatUpTo(Step step, long bytes) throws SQLException {
        for (long left = bytes; left > 0; ) {
            long deleted = step.run();
            if (deleted == 0) {
                return false;
            }
            left -= Math.max(deleted, TRANSACTION_BYTES / TRANSACTION_ROWS_MAX);
        }
        return true;
    }

    private long deleteOverSizeLimit(long incomingBytes) throws SQLException {
        for (int rule = 1; rule <= settings.retention().size(); rule++) {
            long limit = settings.rule(rule).maxBytes();
            if (limit != RetentionRule.UNLIMITED && counters.get("bytes-" + rule) > limit) {
                return deleteOldest(rule, Long.MAX_VALUE);
            }
        }
        return counters.get("bytes") + incomingBytes > settings.maxBytes() ? evict() : 0;
    }

    /**
     * Deletes surplus messages if there are any. Otherwise evicts from the rule that holds the most bytes, so that busy
     * topics displace only their own rule's messages.
     */
    private long evict() throws SQLException {
        if (settings.retention().isEmpty()) {
            return deleteOldest(0, Long.MAX_VALUE);
        }
        for (String topic : surplus.topicsWithSurplus("", 1)) {
            long trimmed = deleteSurplus(topic, Long.MAX_VALUE);
            if (trimmed > 0) {
                return trimmed;
            }
        }
        long bytesWithoutRule = counters.get("bytes");
        int largestRule = 0;
        long largestWeight = 0;
        for (int rule = 1; rule <= settings.retention().size(); rule++) {
            long bytes = counters.get("bytes-" + rule);
            long weight = settings.rule(rule).limitsMessages() ? bytes / COUNT_LIMITED_DIVISOR : bytes;
            bytesWithoutRule -= bytes;
            if (weight > largestWeight) {
                largestRule = rule;
                largestWeight = weight;
            }
        }
        return deleteOldest(bytesWithoutRule >= largestWeight ? 0 : largestRule, Long.MAX_VALUE);
    }

    /** Before schema version 3, only the chunks are indexed by age, not the streams. */
    private long deleteOldestUnmigrated() throws SQLException {
        for (int offset = 0; ; offset += TRANSACTION_ROWS_MAX) {
            List<Map.Entry<Long, String>> oldest = sql.query(
                    "SELECT stream, topic FROM chunks CROSS JOIN streams ON streams.id = stream ORDER BY stored LIMIT ? OFFSET ?",
                    row -> Map.entry(row.getLong(1), row.getString(2)),
                    settings.retention().isEmpty() ? 1 : TRANSACTION_ROWS_MAX,
                    offset);
            if (oldest.isEmpty()) {
                return 0;
            }
            for (Map.Entry<Long, String> stream : oldest) {
                if (!settings.rule(settings.ruleNumberOf(stream.getValue())).limitsMessages()) {
                    return deleter.deleteFromFirstChunk(stream.getKey(), Long.MAX_VALUE);
                }
            }
        }
    }

    private long deleteOldest(int rule, long storedMillisMax) throws SQLException {
        long stream = sql.queryLong(
                "SELECT id FROM streams WHERE rule = ? AND oldest <= ? ORDER BY oldest LIMIT 1", rule, storedMillisMax);
        return stream == 0 ? 0 : deleter.deleteFromFirstChunk(stream, Long.MAX_VALUE);
    }

    private long deleteTooOld(long nowMillis) throws SQLException {
        long deleted = 0;
        for (int rule = 0; rule <= settings.retention().size() && deleted == 0; rule++) {
            deleted =
                    deleteOldest(rule, nowMillis - settings.rule(rule).maxAge().toMillis());
        }
        return deleted;
    }

    private long deletePurged() throws SQLException {
        List<Map.Entry<Long, Long>> due = sql.query(
                "SELECT id, purged FROM streams INDEXED BY unerased WHERE head <= purged LIMIT 1",
                row -> Map.entry(row.getLong(1), row.getLong(2)));
        return due.isEmpty()
                ? 0
                : deleter.deleteFromFirstChunk(
                        due.getFirst().getKey(), due.getFirst().getValue());
    }

    /** Deletes a topic's messages beyond {@code max-messages}, up to the size of a transaction. Returns the deleted bytes. */
    private long deleteSurplus(String topic, long stampMax) throws SQLException {
        long before = counters.get("bytes");
        for (Map.Entry<Long, Long> stream : surplus.find(topic, stampMax).entrySet()) {
            long left = TRANSACTION_BYTES - (before - counters.get("bytes"));
            if (left <= 0) {
                break;
            }
            sql.update("UPDATE streams SET trimmed = max(trimmed, ?) WHERE id = ?", stream.getValue(), stream.getKey());
            repeatUpTo(() -> deleter.deleteFromFirstChunk(stream.getKey(), stream.getValue()), left);
        }
        return before - counters.get("bytes");
    }

    /** Visits the topics in turn, because a topic whose surplus is too recent must not hold up the others. Returns whether more may be due. */
    private boolean deleteSomeSurplus(long stampMax) throws SQLException {
        long left = TRANSACTION_BYTES;
        List<String> topics = surplus.topicsWithSurplus(lastTrimmedTopic, TRANSACTION_ROWS_MAX);
        for (String topic : topics) {
            for (long trimmed = deleteSurplus(topic, stampMax); trimmed > 0; trimmed = deleteSurplus(topic, stampMax)) {
                left -= Math.max(trimmed, TRANSACTION_BYTES / TRANSACTION_ROWS_MAX);
                if (left <= 0) {
                    return true;
                }
            }
            lastTrimmedTopic = topic;
        }
        lastTrimmedTopic = topics.size() == TRANSACTION_ROWS_MAX ? lastTrimmedTopic : "";
        return topics.size() == TRANSACTION_ROWS_MAX;
    }

    /**
     * Deletes a batch of purged, excess or expired messages, and returns free pages to the file system. Returns whether more may be due.
     *
     * @param orderedUpTo the stamp up to which the stored order is final; later surplus messages are kept
     */
    boolean expire(long nowMillis, long orderedUpTo, int tombstonesMax) throws SQLException {
        AtomicBoolean more = new AtomicBoolean();
        sql.transaction(() -> more.set(repeatUpTo(this::deletePurged, TRANSACTION_BYTES)
                || repeatUpTo(() -> deleteOverSizeLimit(0), TRANSACTION_BYTES)
                || repeatUpTo(() -> deleteTooOld(nowMillis), TRANSACTION_BYTES)
                || deleteSomeSurplus(orderedUpTo)));
        if (!more.get()) {
            forgetExcessTombstones(tombstonesMax);
        }
        boolean allPurgedDeleted =
                sql.queryLong("SELECT id FROM streams INDEXED BY unerased WHERE head <= purged LIMIT 1") == 0;
        return scrubber.step(nowMillis, deleter.deletions(), allPurgedDeleted) || more.get();
    }

    private void forgetExcessTombstones(int tombstonesMax) throws SQLException {
        long changes = counters.get("revision") + deleter.deletions();
        if (changes == changesAtTombstoneCheck && tombstonesMax == TOMBSTONES_MAX) {
            return;
        }
        long newestExcessRevision = sql.queryLong(
                "SELECT revision FROM streams WHERE messages = 0 ORDER BY revision DESC LIMIT 1 OFFSET ?",
                tombstonesMax);
        if (newestExcessRevision > 0) {
            sql.transaction(() -> new ForgottenStreams(sql).forgetUpTo(newestExcessRevision));
        }
        changesAtTombstoneCheck = changes;
    }

    /** Whether no purged message is left in the file or its write-ahead log. */
    boolean isScrubbed() throws SQLException {
        return scrubber.isScrubbed();
    }
}

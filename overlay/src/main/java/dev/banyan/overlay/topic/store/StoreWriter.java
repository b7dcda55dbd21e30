package dev.banyan.overlay.topic.store;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Adds messages and marks to a {@link MessageDatabase}. Blocks; one thread at a time. */
final class StoreWriter {

    private final Sqlite sql;
    private final DurableSettings settings;
    private final StoreClock clock;
    private final StoreExpiry expiry;
    private final StorePurges purges;
    private final StoreCounters counters;
    private final StoreLog log;
    private final MessageKeys keys;

    StoreWriter(Sqlite sql, DurableSettings settings, StoreClock clock, StoreExpiry expiry, StorePurges purges) {
        this.sql = sql;
        this.settings = settings;
        this.clock = clock;
        this.expiry = expiry;
        this.purges = purges;
        this.counters = new StoreCounters(sql);
        this.log = new StoreLog(sql);
        this.keys = new MessageKeys(sql);
    }

    /**
     * Applies the updates in one transaction, with one fsync.
     *
     * @param delayed the stamps at which the messages of earlier, failed writes arrived; purges since then apply to those messages
     */
    void write(List<StoreUpdate> updates, List<UnwrittenUpdates.Arrival> delayed, long nowMillis) throws SQLException {
        Collection<StreamBatch> batches = StreamBatch.groupByStream(updates, clock);
        sql.transaction(() -> {
            for (StreamBatch batch : batches) {
                apply(batch, nowMillis);
            }
            for (UnwrittenUpdates.Arrival arrival : delayed) {
                purges.applyToMark(
                        findOrCreate(arrival.stream()).id(), arrival.stream().topic(), arrival.last(), arrival.stamp());
            }
            counters.raise("revision", clock.next());
            expiry.enforceSizeLimits(StoreUpdate.chunksOf(updates)
                    .mapToLong(Chunk::accountedBytes)
                    .sum());
        });
    }

    /** A new row has revision 0, so that listings omit the stream while only its marks are known. */
    private StreamRow findOrCreate(StreamKey key) throws SQLException {
        Optional<StreamRow> known = StreamRow.find(sql, key);
        if (known.isPresent()) {
            return known.get();
        }
        sql.update(
                "INSERT INTO streams (topic, node, life, number, micros, revision, rule) VALUES (?, ?, ?, ?, ?, 0, ?)",
                key.topic(),
                key.publisher().node(),
                key.publisher().life(),
                key.publisher().number(),
                StreamSummary.UNKNOWN_TIME,
                settings.ruleNumberOf(key.topic()));
        return StreamRow.find(sql, key).orElseThrow();
    }

    private void apply(StreamBatch batch, long nowMillis) throws SQLException {
        List<StoreUpdate> updates = batch.updates();
        StreamRow row = findOrCreate(batch.stream());
        StreamSummary before = row.summary();
        NumberRanges synced = before.synced();
        expiry.makeRoom(newBytes(synced, updates));
        long last = before.last();
        long micros = before.micros();
        boolean closed = before.closed();
        long messages = 0;
        long bytes = 0;
        for (StoreUpdate update : updates) {
            for (Chunk chunk : update.chunks()) {
                for (NumberRanges.Range range : synced.missing(chunk.first(), chunk.last())) {
                    Chunk part = chunk.slice(range.from(), range.to());
                    long storedMillis = part.storedMillis() == 0 ? nowMillis : Math.min(nowMillis, part.storedMillis());
                    sql.update(
                            "INSERT INTO chunks VALUES (NULL, ?, ?, ?, ?, ?, ?, ?)",
                            row.id(),
                            part.first(),
                            part.last(),
                            part.micros(),
                            storedMillis,
                            part.bytes(),
                            StoredChunk.checksum(row.id(), part));
                    keys.add(batch.stream(), part, storedMillis);
                    synced = synced.plus(part.first(), part.last());
                    messages += part.last() - part.first() + 1;
                    bytes += part.accountedBytes();
                }
            }
            // A later message reopens a closed stream, because relays can forge a stream's end.
            closed = update.last() > last ? update.closed() : closed || update.closed();
            last = Math.max(last, update.last());
            micros = Math.max(micros, update.micros());
        }
        if (messages == 0 && last == before.last() && closed == before.closed()) {
            return;
        }
        for (Map.Entry<Long, Long> mark :
                batch.stamps().tailMap(before.last(), false).entrySet()) {
            log.add(row.id(), before.stream().topic(), mark.getKey(), mark.getValue());
        }
        long revision = clock.next();
        counters.add("bytes", bytes);

        sql.update(
                "UPDATE streams SET revision = ?, synced = ?, last = ?, closed = ?, micros = ?, messages = messages + ?, bytes = bytes + ? WHERE id = ?",
                revision,
                synced.encode(),
                last,
                closed,
                micros,
                messages,
                bytes,
                row.id());
    }

    /** The size of the chunks that lie beyond the highest stored message. Chunks that fill holes are not counted. */
    private static long newBytes(NumberRanges synced, List<StoreUpdate> updates) {
        long bytes = 0;
        long highest = synced.highest();
        for (StoreUpdate update : updates) {
            for (Chunk chunk : update.chunks()) {
                bytes += chunk.first() > highest ? chunk.accountedBytes() : 0;
                highest = Math.max(highest, chunk.last());
            }
        }
        return bytes;
    }

    /** Adds the marks salvaged from a damaged database, in the caller's transaction. */
    void restoreMarks(List<UnwrittenUpdates.Arrival> marks) throws SQLException {
        for (UnwrittenUpdates.Arrival mark : marks) {
            // Marks have no checksum, so skip implausible stamps; a corrupt one must not advance the clock.
            if (mark.stamp() > 0 && mark.stamp() < clock.next()) {
                long stream = findOrCreate(mark.stream()).id();
                log.add(stream, mark.stream().topic(), mark.last(), mark.stamp());
                purges.applyToMark(stream, mark.stream().topic(), mark.last(), mark.stamp());
            }
        }
    }

    /** Adds the marks of another store, in the caller's transaction. */
    void addMarks(StoreMessage.LogPage page) throws SQLException {
        List<StreamRow> rows = new ArrayList<>();
        for (StreamSummary summary : page.streams()) {
            rows.add(findOrCreate(summary.stream()));
        }
        // Cap the stamps at the present; a future one would advance this store's clock at the next start.
        long now = clock.next();
        for (StoreMessage.Mark mark : page.marks()) {
            StreamRow row = rows.get(mark.stream());
            long stamp = Math.min(mark.stamp(), now);
            if (mark.last() >= row.expired()) {
                log.add(row.id(), row.summary().stream().topic(), mark.last(), stamp);
            }
            purges.applyToMark(row.id(), row.summary().stream().topic(), mark.last(), stamp);
        }
    }
}

package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.group.status.DurableReport;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and writes {@code messages.db}, the SQLite database in which this node stores the durable topics of one group. All state is in the
 * file, so a failed transaction leaves nothing to undo in memory. Blocks; one thread at a time.
 */
final class MessageDatabase implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MessageDatabase.class);

    /** The overhead of a chunk's rows and index entries, which counts against the size limit. */
    static final int CHUNK_OVERHEAD_BYTES = 256;

    /** No further chunk or stream is added to a response once its content has reached this size. */
    private static final int RESPONSE_BYTES = 256 << 10;
    /** A listing that asks for content includes the messages of streams up to this size. */
    private static final int INLINE_BYTES_MAX = 4 << 10;

    private static final int PAGE_STREAMS_MAX = 512;
    private static final int PAGE_MARKS_MAX = 1024;

    private static final long HEARTBEAT_MILLIS = 10_000;

    private final Sqlite sql;
    private final DurableSettings settings;
    private final StoreCounters counters;
    private final StoreExpiry expiry;
    private final SurplusMessages surplus;
    private final StoreLog log;
    private final StorePurges purges;
    private final ForgottenStreams forgotten;
    private final StoreWriter writer;
    private final StoreClock clock;
    private final long id;
    private final boolean hasRunBefore;

    /** Takes ownership of the connection. */
    MessageDatabase(Sqlite sql, DurableSettings settings, StoreClock clock) throws SQLException, IOException {
        this.clock = clock;
        this.log = new StoreLog(sql);
        this.purges = new StorePurges(sql, log, clock);
        this.sql = sql;
        this.settings = settings;
        this.counters = new StoreCounters(sql);
        this.expiry = new StoreExpiry(sql, settings);
        this.surplus = new SurplusMessages(sql, settings);
        this.forgotten = new ForgottenStreams(sql);
        this.writer = new StoreWriter(sql, settings, clock, expiry, purges);
        try {
            StoreSchema.migrate(sql);
            this.id = counters.get("id");
            this.hasRunBefore = counters.get("alive") > 0;
            restoreClock();
            expiry.assignRules();
        } catch (SQLException | IOException e) {
            sql.close();
            throw e;
        }
    }

    /**
     * Restores the clock's lead over the wall clock. If the result is below the last saved time, the clock restarts two
     * heartbeats after that time instead, to exceed the times that it reported but did not save.
     */
    private void restoreClock() throws SQLException {
        long saved = Math.max(
                counters.get("clock"),
                Math.max(counters.get("revision"), sql.queryLong("SELECT max(stamp) FROM marks")));
        long expected = clock.wallMicros() + counters.get("clock-lead");
        clock.observeTrusted(
                expected >= saved ? expected : saved + TimeUnit.MILLISECONDS.toMicros(2 * HEARTBEAT_MILLIS));
    }

    StoreClock clock() {
        return clock;
    }

    /** Returns the random ID of this database; {@link StoreBackup#NO_ID} for a backup that has not been assigned one yet. */
    long id() {
        return id;
    }

    /** Whether a store has used the file before it was opened this time. */
    boolean hasRunBefore() {
        return hasRunBefore;
    }

    MessageKeys keys() {
        return new MessageKeys(sql);
    }

    StorePurges purges() {
        return purges;
    }

    StoreExpiry expiry() {
        return expiry;
    }

    NumberRanges syncedRanges(StreamKey key) throws SQLException {
        return StreamRow.find(sql, key).map(row -> row.summary().synced()).orElse(NumberRanges.NONE);
    }

    void write(List<StoreUpdate> updates, List<UnwrittenUpdates.Arrival> delayed, long nowMillis) throws SQLException {
        writer.write(updates, delayed, nowMillis);
    }

    /** Adds a peer's marks in one transaction. Call before copying their messages, so that each has a stamp. */
    void copyMarks(KnownStore peer, StoreMessage.LogPage page) throws SQLException {
        clock.observe(page.upTo());
        sql.transaction(() -> {
            sql.update("REPLACE INTO peer_logs VALUES (?, ?, ?)", peer.node(), progressScope(peer), page.upTo());
            writer.addMarks(page);
        });
    }

    /** Adds marks that were salvaged from a damaged database. Call before writing their messages. */
    void restoreMarks(List<UnwrittenUpdates.Arrival> marks) throws SQLException {
        sql.transaction(() -> writer.restoreMarks(marks));
    }

    /** Returns the recorded outages, plus one if the last heartbeat is too far from the current time. */
    private long outageCount(long nowMillis) throws SQLException {
        long lastHeartbeatMillis = counters.get("alive");
        return counters.get("outages")
                + (lastHeartbeatMillis > 0
                                && Math.abs(nowMillis - lastHeartbeatMillis)
                                        > Math.max(
                                                2 * HEARTBEAT_MILLIS,
                                                settings.outageMax().toMillis())
                        ? 1
                        : 0);
    }

    /**
     * Records that the store is running. A long time without a successful call counts as an outage, and so does a jump
     * of the wall clock, which can hide an outage. {@code interrupted} adds an outage, because the store may have
     * missed messages.
     */
    void heartbeat(long nowMillis, boolean interrupted) throws SQLException {
        if (interrupted || Math.abs(nowMillis - counters.get("alive")) >= HEARTBEAT_MILLIS) {
            sql.transaction(() -> {
                counters.raise("outages", outageCount(nowMillis) + (interrupted ? 1 : 0));
                counters.set("alive", nowMillis);
                long now = clock.next();
                counters.set("clock", now);
                counters.set("clock-lead", now - clock.wallMicros());
            });
        }
    }

    /** Records that the store has lost or missed streams that it cannot name. Subscriptions report an interruption. */
    void recordUnknownLoss(long nowMillis) throws SQLException {
        sql.transaction(() -> {
            long revision = clock.next();
            counters.raise("revision", revision);
            forgotten.addForAllTopics(new ForgottenStreams.Extent(revision, TimeUnit.MILLISECONDS.toMicros(nowMillis)));
        });
    }

    StoreMessage.Page list(StoreMessage.ListStreams request, long epochRun, long nowMillis) throws SQLException {
        Predicate<StreamSummary> wanted = request.filter();
        List<StreamRow> rows =
                log.streamsChangedAfter(request.keys(), request.afterRevision(), PAGE_STREAMS_MAX, StreamRow::read);
        List<StreamSummary> listed = new ArrayList<>();
        long revision = request.afterRevision();
        long bytes = 0;
        for (int i = 0; i < rows.size() && bytes < RESPONSE_BYTES; i++) {
            StreamRow row = rows.get(i);
            StreamSummary summary = row.summary();
            revision = summary.revision();
            if (wanted.test(summary)) {
                boolean inline = request.withContent() && row.bytes() <= INLINE_BYTES_MAX;
                listed.add(summary.withRemoved(removed(row))
                        .withStampAndContent(
                                log.stampOf(row.id(), summary.last()),
                                inline ? readChunks(row, 1, summary.last(), RESPONSE_BYTES) : List.of()));
                bytes += inline ? row.bytes() : 0;
            }
        }
        // Sort by stamp, because closing a stream raises its revision, but must not move its messages after later ones.
        listed.sort(Comparator.comparingLong(StreamSummary::stamp));
        ForgottenStreams.Extent forgottenExtent = forgotten.extentFor(request);
        return new StoreMessage.Page(
                listed,
                revision,
                rows.size() == PAGE_STREAMS_MAX || bytes >= RESPONSE_BYTES,
                forgottenExtent.revision(),
                forgottenExtent.micros(),
                new StoreEpoch(epochRun, outageCount(nowMillis)),
                clock.next(),
                false);
    }

    StoreMessage.LogPage readLog(StoreMessage.ReadLog request) throws SQLException {
        clock.observe(request.clock());
        List<StoreLog.Row> rows = log.marksAfter(request.streams().keys(), request.afterStamp(), PAGE_MARKS_MAX);
        boolean more = rows.size() == PAGE_MARKS_MAX;
        // Marks of different stores can have the same stamp, and a page must not end between them.
        long upTo = more
                ? Math.max(rows.getFirst().stamp(), rows.get(PAGE_MARKS_MAX - 1).stamp() - 1)
                : clock.next();
        Predicate<StreamSummary> wanted = request.streams().filter();
        List<StreamSummary> streams = new ArrayList<>();
        List<StoreMessage.Mark> marks = new ArrayList<>();
        Map<Long, Integer> indexes = new HashMap<>();
        for (StoreLog.Row row : rows) {
            if (row.stamp() > upTo) {
                break;
            }
            if (!indexes.containsKey(row.stream())) {
                StreamRow stream = sql.query("SELECT * FROM streams WHERE id = ?", StreamRow::read, row.stream())
                        .getFirst();
                Optional<StreamSummary> summary = Optional.of(stream.summary().withRemoved(removed(stream)))
                        .filter(wanted);
                indexes.put(row.stream(), summary.isPresent() ? streams.size() : -1);
                summary.ifPresent(streams::add);
            }
            int index = indexes.getOrDefault(row.stream(), -1);
            if (index >= 0) {
                streams.set(index, streams.get(index).withLastAtLeast(row.last()));
                marks.add(new StoreMessage.Mark(index, row.last(), row.stamp()));
            }
        }
        return new StoreMessage.LogPage(streams, marks, upTo, more);
    }

    StoreMessage.Found findStamps(StoreMessage.FindStamps request) throws SQLException {
        List<Long> stamps = new ArrayList<>();
        for (StoreMessage.Read read : truncateToBatch(request.reads())) {
            StreamRow row = StreamRow.find(sql, read.stream()).orElse(null);
            stamps.add(row == null ? 0 : log.stampOf(row.id(), Math.max(read.from(), lastTooEarly(row, read) + 1)));
        }
        return new StoreMessage.Found(stamps);
    }

    StoreMessage.Found findNumbers(StoreMessage.FindNumbers request) throws SQLException {
        List<Long> numbers = new ArrayList<>();
        for (StreamKey stream : truncateToBatch(request.streams())) {
            StreamRow row = StreamRow.find(sql, stream).orElse(null);
            numbers.add(row == null ? 0 : log.lastAt(row.id(), request.stamp(), Long.MAX_VALUE));
        }
        return new StoreMessage.Found(numbers);
    }

    private static <T> List<T> truncateToBatch(List<T> items) {
        return items.subList(0, Math.min(items.size(), StoreMessage.BATCH_MAX));
    }

    StoreMessage.Contents read(StoreMessage.ReadMany request) throws SQLException {
        List<StoreMessage.Content> contents = new ArrayList<>();
        long remainingBytes = RESPONSE_BYTES;
        for (Iterator<StoreMessage.Read> reads =
                        truncateToBatch(request.reads()).iterator();
                remainingBytes > 0 && reads.hasNext(); ) {
            StoreMessage.Content content = read(reads.next(), remainingBytes);
            contents.add(content);
            remainingBytes -=
                    content.chunks().stream().mapToLong(Chunk::accountedBytes).sum();
        }
        return new StoreMessage.Contents(contents);
    }

    StoreMessage.Content read(StoreMessage.Read request) throws SQLException {
        return read(request, RESPONSE_BYTES);
    }

    private StoreMessage.Content read(StoreMessage.Read request, long budgetBytes) throws SQLException {
        StreamRow row = StreamRow.find(sql, request.stream()).orElse(null);
        if (row == null) {
            return new StoreMessage.Content(List.of(), 0, 0, null);
        }
        long tooEarly = lastTooEarly(row, request);
        return new StoreMessage.Content(
                readChunks(row, Math.max(request.from(), tooEarly + 1), request.to(), budgetBytes),
                row.summary().last(),
                tooEarly,
                removed(row).nullIfNone());
    }

    /** Returns the removed prefix of a stream, including surplus messages that are not deleted yet. */
    private Removed removed(StreamRow row) throws SQLException {
        long hidden = surplus.hiddenUpTo(row.summary().stream().topic(), row.id());
        return new Removed(row.removed().purged(), Math.max(row.removed().surplus(), hidden));
    }

    /** Returns the last message that is known to precede the request's start time; 0 if there is none. */
    private long lastTooEarly(StreamRow row, StoreMessage.Read request) throws SQLException {
        if (row.expiredMicros() >= request.sinceMicros()) {
            return 0;
        }
        long firstWantedChunkEnd = sql.queryLong(
                "SELECT last FROM chunks WHERE stream = ? AND micros >= ? ORDER BY last LIMIT 1",
                row.id(),
                request.sinceMicros());
        return Math.max(
                row.expired(),
                sql.queryLong(
                        "SELECT max(last) FROM chunks WHERE stream = ? AND last < ?",
                        row.id(),
                        firstWantedChunkEnd == 0 ? Long.MAX_VALUE : firstWantedChunkEnd));
    }

    private List<Chunk> readChunks(StreamRow stream, long from, long to, long budgetBytes) throws SQLException {
        List<Chunk> chunks = new ArrayList<>();
        long next = Math.max(from, removed(stream).lastRemoved() + 1);
        long bytes = 0;
        while (next <= to && bytes < budgetBytes) {
            List<StoredChunk> found = sql.query(
                    "SELECT * FROM chunks WHERE stream = ? AND last >= ? ORDER BY last LIMIT 1",
                    StoredChunk::read,
                    stream.id(),
                    next);
            if (found.isEmpty() || found.getFirst().chunk().first() > (chunks.isEmpty() ? to : next)) {
                break;
            }
            if (!found.getFirst().intact()) {
                discardCorrupt(stream.summary().stream(), found.getFirst());
                continue;
            }
            Chunk chunk = found.getFirst().chunk().slice(next, to);
            chunks.add(chunk);
            next = chunk.last() + 1;
            bytes += chunk.accountedBytes();
        }
        return chunks;
    }

    /** Deletes a corrupt chunk, and resets the progress of {@link StoreRepair}, which then copies it again. */
    private void discardCorrupt(StreamKey key, StoredChunk corrupt) throws SQLException {
        Chunk chunk = corrupt.chunk();
        long bytes = chunk.accountedBytes();
        StreamRow stream = StreamRow.find(sql, key).orElseThrow();
        sql.transaction(() -> {
            sql.update("DELETE FROM chunks WHERE id = ?", corrupt.id());
            sql.update(
                    "UPDATE streams SET synced = ?, messages = messages - ?, bytes = bytes - ? WHERE id = ?",
                    stream.summary().synced().minus(chunk.first(), chunk.last()).encode(),
                    chunk.last() - chunk.first() + 1,
                    bytes,
                    stream.id());
            counters.add("bytes", -bytes);
            sql.update("DELETE FROM peers");
        });
        LOG.warn(
                "the stored messages {} to {} of {} on topic {} were corrupt, and will be copied from another store if one has them; check this node's disk",
                chunk.first(),
                chunk.last(),
                key.publisher(),
                key.topic());
    }

    /** The revision up to which a peer's streams are copied; 0 after its database or this node's patterns change. */
    long copiedRevision(KnownStore peer) throws SQLException {
        return sql.queryLong(
                "SELECT revision FROM peers WHERE node = ? AND scope = ?", peer.node(), progressScope(peer));
    }

    /**
     * Records that a peer's streams have been copied up to revision {@code to}, unless the saved revision is no longer {@code from}.
     *
     * @return the revision from which to continue
     */
    long advanceCopiedRevision(KnownStore peer, long from, long to) throws SQLException {
        if (copiedRevision(peer) == from) {
            sql.update("REPLACE INTO peers VALUES (?, ?, ?)", peer.node(), progressScope(peer), to);
        }
        return copiedRevision(peer);
    }

    /** Returns the stamp up to which the marks of a peer have been copied. */
    long copiedStamp(KnownStore peer) throws SQLException {
        return sql.queryLong(
                "SELECT stamp FROM peer_logs WHERE node = ? AND scope = ?", peer.node(), progressScope(peer));
    }

    private String progressScope(KnownStore peer) {
        return peer.id() + " " + settings.patterns();
    }

    List<DurableReport.StoredTopic> topicsAfter(String topic, String node, int limit) throws SQLException {
        return sql.query(
                "SELECT topic, sum(messages), sum(bytes) FROM streams WHERE topic > ? AND messages > 0 GROUP BY topic ORDER BY topic LIMIT ?",
                row -> new DurableReport.StoredTopic(row.getString(1), node, row.getLong(2), row.getLong(3)),
                topic,
                limit);
    }

    @Override
    public void close() throws SQLException {
        sql.close();
    }
}

package dev.banyan.server.admin.routes;

import static dev.banyan.overlay.base.json.Mappers.JSON;

import dev.banyan.overlay.base.platform.AtomicFile;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the idempotency keys of durable topics as lines of JSON, so that they survive a restart. A key is synced before its request
 * publishes. The file is rotated at most once per {@link IdempotencyKeys#RETENTION}, and only one predecessor is kept,
 * which bounds the size. Thread-safe.
 */
final class KeyJournal {
    private static final Logger LOG = LoggerFactory.getLogger(KeyJournal.class);
    private static final int VERSION = 1;

    static final String FILE = "idempotency-keys";

    /**
     * The greatest age, including downtime, of a key that is restored. A client may have reused an older key for
     * another request. If the key's request never ended, {@link #REQUEST_DURATION_MAX} is added to this limit.
     */
    static final Duration AGE_MAX = Duration.ofMinutes(15);

    /** The longest duration of a request: one hour of waiting for subscribers, and another for the acknowledgement. */
    private static final Duration REQUEST_DURATION_MAX = Duration.ofHours(2);

    enum State {
        BEGUN,
        ENDED,
        /** Nothing was published. */
        ABANDONED
    }

    /**
     * One line. The last line of a key supersedes the earlier ones.
     *
     * @param key a hash of the idempotency key and the name of the client's access token
     * @param receipt the body of the response if its status was 200, otherwise null
     */
    record Entry(
            int version,
            String key,
            String fingerprint,
            State state,
            long beganMillis,
            long writtenMillis,
            @Nullable String receipt) {}

    private final Path file;
    private final Path predecessor;
    private final Executor disk;
    private final LongSupplier wallMillis;
    private final LongSupplier nanoClock;

    // Confined to the disk executor.
    private final Map<String, Entry> running = new HashMap<>();
    private final ByteArrayOutputStream unwritten = new ByteArrayOutputStream();
    private final List<CompletableFuture<Void>> awaitingSync = new ArrayList<>();
    private @Nullable Map<String, Entry> restored;
    private long restoredRetentionStartNanos;
    private long rotatedNanos;
    private boolean isFailing;

    /** @param disk runs one task at a time, in order, and may block */
    KeyJournal(Path directory, Executor disk, LongSupplier wallMillis, LongSupplier nanoClock) {
        this.file = directory.resolve(FILE);
        this.predecessor = directory.resolve(FILE + ".old");
        this.disk = disk;
        this.wallMillis = wallMillis;
        this.nanoClock = nanoClock;
        this.restoredRetentionStartNanos = nanoClock.getAsLong();
        this.rotatedNanos = restoredRetentionStartNanos;
    }

    /** Finds a key written before this start. Such keys expire together when none is found for a retention period. */
    CompletionStage<Optional<Entry>> findFromEarlierRun(String key) {
        return CompletableFuture.supplyAsync(
                () -> {
                    Optional<Entry> entry =
                            Optional.ofNullable(loadOrExpireRestored().get(key)).filter(this::isRestorable);
                    // Restart the restored keys' retention, for clients that keep retrying while a store is offline.
                    entry.ifPresent(_ -> restoredRetentionStartNanos = nanoClock.getAsLong());
                    return entry;
                },
                disk);
    }

    private boolean isRestorable(Entry entry) {
        Duration ageMax = entry.state() == State.BEGUN ? AGE_MAX.plus(REQUEST_DURATION_MAX) : AGE_MAX;
        return entry.state() != State.ABANDONED && wallMillis.getAsLong() - entry.writtenMillis() <= ageMax.toMillis();
    }

    private Map<String, Entry> loadOrExpireRestored() {
        if (hasRetentionPassed(restoredRetentionStartNanos)) {
            restored = new HashMap<>();
        } else if (restored == null) {
            Map<String, Entry> entries = new HashMap<>();
            read(predecessor, entries);
            read(file, entries);
            restored = entries;
        }
        return restored;
    }

    private boolean hasRetentionPassed(long sinceNanos) {
        return nanoClock.getAsLong() - sinceNanos > IdempotencyKeys.RETENTION.toNanos();
    }

    private static void read(Path path, Map<String, Entry> entries) {
        // Unlike Files.newBufferedReader, this does not fail on a partly written UTF-8 character.
        try (BufferedReader lines =
                new BufferedReader(new InputStreamReader(Files.newInputStream(path), StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                parse(line).ifPresent(entry -> entries.put(entry.key(), entry));
            }
        } catch (NoSuchFileException e) {
            LOG.trace("{} does not exist", path);
        } catch (IOException e) {
            LOG.warn(
                    "cannot read {}: {}; a request that is repeated after the restart may publish twice",
                    path,
                    e.toString());
        }
    }

    /** Ignores a torn line. That is safe: a request publishes only after its BEGUN line has been synced. */
    private static Optional<Entry> parse(String line) {
        try {
            return line.isEmpty()
                    ? Optional.empty()
                    : Optional.ofNullable(JSON.readValue(line, Entry.class))
                            .filter(entry -> entry.version() == VERSION);
        } catch (IOException torn) {
            return Optional.empty();
        }
    }

    /**
     * Records the start of a request, and completes when the key is on disk. If the write fails, the failure is logged
     * and the stage still completes normally, so that a full disk does not stop publishers.
     */
    CompletionStage<Void> begin(String key, String fingerprint) {
        CompletableFuture<Void> synced = new CompletableFuture<>();
        disk.execute(() -> {
            long now = wallMillis.getAsLong();
            Entry entry = new Entry(VERSION, key, fingerprint, State.BEGUN, now, now, null);
            loadOrExpireRestored().remove(key);
            running.put(key, entry);
            awaitingSync.add(synced);
            append(entry);
        });
        return synced;
    }

    /** Records the end of a request. This needs no sync, because the topic's stores also know what was published. */
    void end(String key, State state, @Nullable String receipt) {
        disk.execute(() -> Optional.ofNullable(running.remove(key))
                .ifPresent(begun -> append(new Entry(
                        VERSION,
                        key,
                        begun.fingerprint(),
                        state,
                        begun.beganMillis(),
                        wallMillis.getAsLong(),
                        receipt))));
    }

    /** Queues an entry. All entries that are queued before the next flush share one write. */
    private void append(Entry entry) {
        boolean isFirst = unwritten.size() == 0;
        bufferLine(entry);
        if (isFirst) {
            disk.execute(this::flush);
        }
    }

    /** The line break comes first, so that the entry is never appended to a torn line. */
    private void bufferLine(Entry entry) {
        unwritten.write('\n');
        unwritten.writeBytes(Responses.toJson(entry));
    }

    private void flush() {
        try {
            if (hasRetentionPassed(rotatedNanos) && Files.exists(file)) {
                AtomicFile.at(predecessor).moveFrom(file);
                rotatedNanos = nanoClock.getAsLong();
                running.values().forEach(this::bufferLine);
            }
            write();
            isFailing = false;
        } catch (IOException e) {
            if (!isFailing) {
                LOG.warn(
                        "cannot write {}: {}; idempotency keys will not survive a restart until that is corrected",
                        file,
                        e.toString());
            }
            isFailing = true;
        }
        unwritten.reset();
        List<CompletableFuture<Void>> done = List.copyOf(awaitingSync);
        awaitingSync.clear();
        done.forEach(synced -> synced.complete(null));
    }

    private void write() throws IOException {
        boolean isNew = Files.notExists(file);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            unwritten.writeTo(Channels.newOutputStream(channel));
            if (isNew || !awaitingSync.isEmpty()) {
                channel.force(false);
            }
        }
        if (isNew) {
            rotatedNanos = nanoClock.getAsLong();
            AtomicFile.at(file).syncParent();
        }
    }
}

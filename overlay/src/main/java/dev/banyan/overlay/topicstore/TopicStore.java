package dev.banyan.overlay.topicstore;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.listener.SerialExecutor;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs this node's {@link MessageDatabase} off the loop. Updates that arrive during one sync share the next. Callbacks run on the loop. */
final class TopicStore {
    private static final Logger LOG = LoggerFactory.getLogger(TopicStore.class);
    private static final Duration CONFIRM_WAIT = Duration.ofSeconds(2);
    private static final Duration EXPIRY_INTERVAL = Duration.ofSeconds(1);
    private static final int REQUESTS_MAX = 8192;
    private static final int FAILED_STREAMS_MAX = 4096;

    @FunctionalInterface
    interface Access<T> {
        T apply(MessageDatabase database) throws SQLException;
    }

    private record Write(List<StoreUpdate> updates, Consumer<Boolean> done) {}

    private record Waiter(StoreMessage.Confirm request, long sinceNanos, Consumer<StoreMessage> response) {}

    private record FailedWrite(long upTo, String cause) {}

    private final StoreHost host;
    private final MessageDatabase database;
    private final Executor disk;

    /** Bounded by the credit of the recorders, and by one write for each repair. */
    private final Queue<Write> writes = new ConcurrentLinkedQueue<>();

    private volatile String failure = "";
    private volatile boolean closed;

    private volatile PeerProgress peers = PeerProgress.NONE;

    /** At most {@link #REQUESTS_MAX}. */
    private final Queue<Runnable> heldReads = new ArrayDeque<>();

    private boolean holdsReads;
    private int requestCount;
    private boolean maintaining;
    private long maintainedNanos;

    // On the disk thread.
    private long run = ThreadLocalRandom.current().nextLong();
    private boolean interruptionUnsaved;
    private UnwrittenUpdates unwritten = new UnwrittenUpdates();
    private final List<Waiter> waiters = new ArrayList<>();
    private final Map<StreamKey, FailedWrite> failedWrites = new LinkedHashMap<>();

    TopicStore(StoreHost host, MessageDatabase database) {
        this.host = host;
        this.database = database;
        this.disk = new SerialExecutor(host.threads());
        this.maintainedNanos = host.nanos();
    }

    /** Blocks. */
    static TopicStore open(StoreHost host) {
        try {
            return new TopicStore(
                    host,
                    new MessageDatabase(
                            new Sqlite(host.createPath("messages.db")),
                            host.settings(),
                            new StoreClock(host.nanoClock(), host.millisClock())));
        } catch (IOException | SQLException e) {
            throw new OverlayException(
                    "cannot open the store for banyan.topic.durable"
                            + host.directory().map(path -> " in " + path).orElse("") + ": " + e.getMessage(),
                    e);
        }
    }

    StoreClock clock() {
        return database.clock();
    }

    long id() {
        return database.id();
    }

    /** Records that messages may have passed the store unnoticed, so that subscriptions do not rely on it for that time. Any thread. */
    void interrupted() {
        disk.execute(() -> {
            run++;
            interruptionUnsaved = true;
            heartbeat();
        });
    }

    private void heartbeat() {
        try {
            database.heartbeat(host.millis(), interruptionUnsaved);
            interruptionUnsaved = false;
        } catch (SQLException e) {
            // The next one repeats it, and writes of messages report the state of the disk.
            LOG.debug("cannot record that the store is running: {}", e.getMessage());
        }
    }

    /** Why the last write failed; empty if it succeeded. */
    String failure() {
        return failure;
    }

    <T> void access(Access<T> access, Consumer<T> result, Consumer<String> failed) {
        disk.execute(() -> {
            try {
                T value = access.apply(database);
                host.loop().execute(() -> result.accept(value));
            } catch (SQLException | RuntimeException e) {
                host.loop().execute(() -> failed.accept(report(e)));
            }
        });
    }

    private String report(Exception e) {
        String cause = String.valueOf(e.getMessage());
        if (!cause.equals(failure) && !closed) {
            LOG.warn(
                    "the store of durable topics has failed: {}; check its disk, or lower banyan.topic.durable-max-bytes",
                    cause);
        }
        failure = cause;
        return cause;
    }

    /** @param done gets whether the updates are synced */
    void write(List<StoreUpdate> updates, Consumer<Boolean> done) {
        writes.add(new Write(updates, done));
        disk.execute(this::commit);
    }

    private void commit() {
        List<Write> batch = new ArrayList<>();
        for (Write write = writes.poll(); write != null; write = writes.poll()) {
            batch.add(write);
        }
        if (batch.isEmpty()) {
            return;
        }
        List<StoreUpdate> updates =
                batch.stream().flatMap(write -> write.updates().stream()).toList();
        boolean synced = tryWrite(updates);
        Set<StreamKey> touched = updates.stream().map(StoreUpdate::stream).collect(Collectors.toSet());
        waiters.removeIf(waiter -> touched.contains(waiter.request().stream()) && answer(waiter));
        host.loop().execute(() -> batch.forEach(write -> write.done().accept(synced)));
    }

    private boolean tryWrite(List<StoreUpdate> updates) {
        try {
            if (unwritten.hasOverflowed()) {
                database.recordUnknownLoss(host.millis());
            }
            List<StoreUpdate> all = unwritten.followedBy(updates);
            database.write(all, host.millis());
            unwritten = new UnwrittenUpdates();
            if (all.stream().anyMatch(update -> !update.chunks().isEmpty())) {
                failure = "";
            }
            return true;
        } catch (SQLException | RuntimeException e) {
            String cause = report(e);
            run++;
            for (StoreUpdate update : updates) {
                // Another kind of failure may be caused by the update, and would recur with every write.
                unwritten.add(
                        e instanceof SQLException
                                ? update
                                : StoreUpdate.reached(update.stream(), update.last(), update.closed()));
                failedWrites.merge(
                        update.stream(),
                        new FailedWrite(update.last(), cause),
                        (one, other) -> one.upTo() > other.upTo() ? one : other);
                if (failedWrites.size() > FAILED_STREAMS_MAX) {
                    failedWrites.remove(failedWrites.keySet().iterator().next());
                }
            }
            return false;
        }
    }

    void copiedMarks(PeerProgress progress) {
        peers = progress;
    }

    /** Delays the requests for messages, because the store may have missed a purge. */
    void holdReads(boolean hold) {
        holdsReads = hold;
        while (!hold && !heldReads.isEmpty()) {
            heldReads.remove().run();
        }
    }

    private StoreMessage purge(MessageDatabase stored, StoreMessage.ApplyPurges request) throws SQLException {
        stored.purges().apply(request.purges());
        return new StoreMessage.Purged(stored.expiry().isScrubbed() ? peers.online() : 0);
    }

    void serve(StoreMessage request, Consumer<StoreMessage> caller) {
        if (holdsReads && request.readsMessages() && heldReads.size() < REQUESTS_MAX) {
            heldReads.add(() -> serve(request, caller));
            return;
        }
        Consumer<StoreMessage> response = message -> {
            requestCount--;
            caller.accept(message);
        };
        Consumer<String> failed = cause -> response.accept(new StoreMessage.Failed(cause));
        if (++requestCount > REQUESTS_MAX) {
            host.loop().execute(() -> failed.accept("it has more than " + REQUESTS_MAX + " requests"));
        } else if (request instanceof StoreMessage.ListStreams list) {
            access(stored -> stored.list(list, run, host.millis()), response, failed);
        } else if (request instanceof StoreMessage.Read read) {
            access(stored -> stored.read(read), response, failed);
        } else if (request instanceof StoreMessage.ReadMany reads) {
            access(stored -> stored.read(reads), response, failed);
        } else if (request instanceof StoreMessage.ReadLog read) {
            access(stored -> stored.readLog(read), response, failed);
        } else if (request instanceof StoreMessage.FindStamps find) {
            access(stored -> stored.findStamps(find), response, failed);
        } else if (request instanceof StoreMessage.FindNumbers find) {
            access(stored -> stored.findNumbers(find), response, failed);
        } else if (request instanceof StoreMessage.ListPurges list) {
            access(stored -> stored.purges().list(list), response, failed);
        } else if (request instanceof StoreMessage.ApplyPurges apply) {
            access(stored -> purge(stored, apply), response, failed);
        } else if (request instanceof StoreMessage.RaiseClock raise) {
            clock().observe(raise.micros());
            host.loop().execute(() -> response.accept(new StoreMessage.Clock(clock().next())));
        } else if (request instanceof StoreMessage.Confirm confirm) {
            Waiter waiter = new Waiter(confirm, host.nanos(), response);
            disk.execute(() -> {
                if (!answer(waiter)) {
                    waiters.add(waiter);
                }
            });
        } else {
            host.loop().execute(() -> failed.accept("it does not know the request"));
        }
    }

    /** Returns false if the waiter is to wait longer. */
    private boolean answer(Waiter waiter) {
        StoreMessage.Confirm request = waiter.request();
        try {
            NumberRanges synced = database.synced(request.stream());
            FailedWrite failed = failedWrites.getOrDefault(request.stream(), new FailedWrite(0, ""));
            if (!synced.contains(request.from(), request.to())
                    && failed.upTo() < request.to()
                    && !host.hasElapsed(CONFIRM_WAIT, waiter.sinceNanos())) {
                return false;
            }
            host.loop()
                    .execute(() -> waiter.response()
                            .accept(new StoreMessage.Confirmed(synced, failed.upTo(), failed.cause(), clock().next())));
        } catch (SQLException | RuntimeException e) {
            host.loop().execute(() -> waiter.response().accept(new StoreMessage.Failed(report(e))));
        }
        return true;
    }

    void tick() {
        if (!maintaining && host.hasElapsed(EXPIRY_INTERVAL, maintainedNanos)) {
            maintain(true);
        }
    }

    private void maintain(boolean due) {
        maintaining = due;
        maintainedNanos = host.nanos();
        if (due) {
            access(
                    stored -> {
                        if (!unwritten.isEmpty()) {
                            tryWrite(List.of());
                        }
                        waiters.removeIf(this::answer);
                        boolean more = stored.expiry()
                                .expire(host.millis(), peers.orderedUpTo(clock().next()), StoreExpiry.TOMBSTONES_MAX);
                        heartbeat();
                        return more;
                    },
                    this::maintain,
                    cause -> maintain(false));
        }
    }

    /** Completes after the pending writes. */
    CompletableFuture<Void> close() {
        return CompletableFuture.runAsync(
                () -> {
                    closed = true;
                    try {
                        database.close();
                    } catch (SQLException e) {
                        LOG.warn("cannot close the store of durable topics: {}", e.getMessage());
                    }
                },
                disk);
    }
}

package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.base.BoundedMap;
import dev.banyan.overlay.base.storage.DurableBackup;
import dev.banyan.overlay.group.status.DurableStatus;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's store of durable topics. It serves requests and writes by running the {@link MessageDatabase} on a disk thread, with group
 * commit: updates that arrive during one sync share the next sync. Callbacks run on {@link StoreHost#loop}.
 */
final class TopicStore {
    private static final Logger LOG = LoggerFactory.getLogger(TopicStore.class);
    private static final Duration CONFIRM_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration MAINTENANCE_INTERVAL = Duration.ofSeconds(1);
    private static final int REQUESTS_MAX = 8192;
    private static final int FAILED_STREAMS_MAX = 4096;

    @FunctionalInterface
    interface Access<T> {
        T apply(MessageDatabase database) throws SQLException;
    }

    private record Write(List<StoreUpdate> updates, Consumer<Boolean> done) {}

    private record PendingConfirm(StoreMessage.Confirm request, long sinceNanos, Consumer<StoreMessage> response) {}

    private record FailedWrite(long upTo, String cause) {}

    private final StoreHost host;
    private final StoreFile file;
    private final StoreThread disk;
    private final StoreBackup backup;

    /** Needs no limit: flow control bounds the writes of live messages, and a repair has one write at a time. */
    private final Queue<Write> writes = new ConcurrentLinkedQueue<>();

    private final StoreHealth health = new StoreHealth();
    private volatile boolean closed;

    private volatile PeerProgress peerProgress = PeerProgress.NONE;

    /** At most {@link #REQUESTS_MAX}. */
    private final Queue<Runnable> heldReads = new ArrayDeque<>();

    private boolean holdsReads;
    private int requestCount;
    private boolean maintaining;
    private boolean recovering;
    private Runnable recoveryListener = () -> {};
    private long maintainedNanos;

    // The following fields are confined to the disk thread.
    /** Part of the {@link StoreEpoch}. It changes whenever the store may have missed messages. */
    private long epochRun = ThreadLocalRandom.current().nextLong();

    private final KeyClaims claims;
    private boolean interruptionUnsaved;
    private UnwrittenUpdates unwritten = new UnwrittenUpdates();
    private final List<PendingConfirm> pendingConfirms = new ArrayList<>();
    private final Map<StreamKey, FailedWrite> failedWrites = new BoundedMap<>(FAILED_STREAMS_MAX);

    TopicStore(StoreHost host, StoreFile file, StoreVolume volume) {
        this.host = host;
        this.file = file;
        this.disk = new StoreThread(host.blockingExecutor());
        this.backup = new StoreBackup(host, file, volume, disk);
        this.maintainedNanos = host.nanos();
        this.claims = new KeyClaims(maintainedNanos);
    }

    StoreClock clock() {
        return file.clock();
    }

    /** Opens the store. If its file cannot be opened, the store answers with failures until a retry succeeds. Blocks. */
    static TopicStore open(StoreHost host, StoreVolume volume, BooleanSupplier isOnlyCopy) {
        Path directory = host.directory()
                .orElseThrow(() -> new OverlayException(
                        "cannot open the store for banyan.topic.durable: banyan.state-directory is not set"));
        StoreFile file = new StoreFile(host, directory.resolve("messages.db"), volume, isOnlyCopy);
        file.open();
        return new TopicStore(host, file, volume);
    }

    /** Returns the ID of the database, which changes when it is replaced; 0 until it has been opened. Any thread. */
    long id() {
        return file.id();
    }

    /** Sets the task that runs when the database has become usable, before any response from it. */
    void onRecovery(Runnable task) {
        recoveryListener = task;
    }

    /** Records that the store may have missed messages, so that subscriptions do not rely on it for that time. Any thread. */
    void recordInterruption() {
        disk.execute(() -> {
            epochRun++;
            interruptionUnsaved = true;
            heartbeat();
        });
    }

    private void heartbeat() {
        try {
            file.database().heartbeat(host.millis(), interruptionUnsaved);
            interruptionUnsaved = false;
        } catch (SQLException e) {
            // The next heartbeat retries, and writes of messages report the state of the disk.
            LOG.debug("cannot record that the store is running: {}", e.getMessage());
        }
    }

    boolean isAvailable() {
        return file.unavailableReason().isEmpty();
    }

    /** Any thread. */
    DurableStatus.Store status() {
        String unavailable = file.unavailableReason();
        return new DurableStatus.Store(
                unavailable.isEmpty() ? health.currentFailure() : unavailable,
                health.failureCount(),
                file.damagedCopy());
    }

    /** See {@link StoreBackup#writeTo}. Any thread. */
    CompletableFuture<DurableBackup> backUp(Path target) {
        return backup.writeTo(target);
    }

    <T> void access(Access<T> access, Consumer<T> result, Consumer<String> onFailure) {
        disk.execute(() -> {
            try {
                T value = access.apply(file.database());
                host.loop().execute(() -> result.accept(value));
            } catch (SQLException | RuntimeException e) {
                String cause = recordFailure(e, false);
                host.loop().execute(() -> onFailure.accept(cause));
            }
        });
    }

    private String recordFailure(Exception e, boolean isWrite) {
        String cause = file.recordFailure(e);
        if (!closed) {
            health.recordFailure(cause, isWrite);
        }
        return cause;
    }

    /** @param done receives whether the updates were synced */
    void write(List<StoreUpdate> updates, Consumer<Boolean> done) {
        writes.add(new Write(updates, done));
        disk.execute(this::commitPending);
    }

    private void commitPending() {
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
        pendingConfirms.removeIf(
                pendingConfirm -> touched.contains(pendingConfirm.request().stream()) && tryAnswer(pendingConfirm));
        host.loop().execute(() -> batch.forEach(write -> write.done().accept(synced)));
    }

    private boolean tryWrite(List<StoreUpdate> updates) {
        try {
            MessageDatabase database = file.database();
            if (unwritten.hasOverflowed()) {
                database.recordUnknownLoss(host.millis());
            }
            List<StoreUpdate> all = unwritten.followedBy(updates);
            file.requireSpace(all);
            database.write(all, unwritten.arrivals(), host.millis());
            unwritten = new UnwrittenUpdates();
            if (all.stream().anyMatch(update -> !update.chunks().isEmpty())) {
                health.writeSucceeded();
            }
            return true;
        } catch (SQLException | RuntimeException e) {
            String cause = recordFailure(e, true);
            epochRun++;
            for (StoreUpdate update : updates) {
                // Keep the messages for a retry only after an SQLException. The update itself might have caused any
                // other failure, which would then recur.
                unwritten.add(
                        e instanceof SQLException
                                ? update
                                : StoreUpdate.ofLastNumber(update.stream(), update.last(), update.closed()),
                        clock().next());
                failedWrites.merge(
                        update.stream(),
                        new FailedWrite(update.last(), cause),
                        (one, other) -> one.upTo() > other.upTo() ? one : other);
            }
            return false;
        }
    }

    void setPeerProgress(PeerProgress progress) {
        peerProgress = progress;
    }

    /** Starts or stops delaying the requests for messages. They are delayed while the store may have missed a purge. */
    void setHoldsReads(boolean hold) {
        holdsReads = hold;
        while (!hold && !heldReads.isEmpty()) {
            heldReads.remove().run();
        }
    }

    /** See {@link PurgeGate#apply}. Call it from an {@link Access}. */
    Map<String, String> applyPurges(MessageDatabase database, List<Purge> purges) throws SQLException {
        return new PurgeGate(host, clock()).apply(database.purges(), purges);
    }

    private StoreMessage purge(MessageDatabase database, StoreMessage.ApplyPurges request) throws SQLException {
        Map<String, String> refused = applyPurges(database, request.purges());
        return new StoreMessage.Purged(
                database.expiry().isScrubbed() ? peerProgress.responsive() : 0,
                database.purges().unmatchedKeys(request.purges()),
                refused);
    }

    private StoreMessage claim(MessageDatabase database, StoreMessage.ClaimKey request) throws SQLException {
        return claims.claim(
                host.nanos(),
                request,
                database.keys().find(request.topic(), request.key()),
                database.hasRunBefore(),
                unwritten.isEmpty() ? "" : health.currentFailure());
    }

    void serve(StoreMessage request, Consumer<StoreMessage> caller) {
        if (request == null || !request.isValid()) {
            host.loop().execute(() -> caller.accept(new StoreMessage.Failed("the request is malformed")));
            return;
        }
        if (holdsReads && request.readsMessages() && heldReads.size() < REQUESTS_MAX) {
            heldReads.add(() -> serve(request, caller));
            return;
        }
        Consumer<StoreMessage> respond = message -> {
            requestCount--;
            caller.accept(message);
        };
        Consumer<String> respondWithFailure = cause -> respond.accept(new StoreMessage.Failed(cause));
        String unavailable = file.unavailableReason();
        if (++requestCount > REQUESTS_MAX) {
            host.loop().execute(() -> respondWithFailure.accept("it has more than " + REQUESTS_MAX + " requests"));
        } else if (!unavailable.isEmpty() && !(request instanceof StoreMessage.RaiseClock)) {
            // Bypass the disk thread, which may be busy salvaging a damaged database.
            host.loop()
                    .execute(() -> respond.accept(
                            request instanceof StoreMessage.Confirm confirm
                                    ? new StoreMessage.Confirmed(
                                            NumberRanges.NONE, confirm.to(), unavailable, clock().next())
                                    : new StoreMessage.Failed(unavailable)));
        } else if (request instanceof StoreMessage.ListStreams list) {
            access(
                    database -> database.list(list, epochRun, host.millis()).withUnwritten(!unwritten.isEmpty()),
                    respond,
                    respondWithFailure);
        } else if (request instanceof StoreMessage.Read read) {
            access(database -> database.read(read), respond, respondWithFailure);
        } else if (request instanceof StoreMessage.ReadMany reads) {
            access(database -> database.read(reads), respond, respondWithFailure);
        } else if (request instanceof StoreMessage.ReadLog read) {
            access(database -> database.readLog(read), respond, respondWithFailure);
        } else if (request instanceof StoreMessage.FindStamps find) {
            access(database -> database.findStamps(find), respond, respondWithFailure);
        } else if (request instanceof StoreMessage.FindNumbers find) {
            access(database -> database.findNumbers(find), respond, respondWithFailure);
        } else if (request instanceof StoreMessage.ListPurges list) {
            access(database -> database.purges().list(list), respond, respondWithFailure);
        } else if (request instanceof StoreMessage.ApplyPurges apply) {
            access(database -> purge(database, apply), respond, respondWithFailure);
        } else if (request instanceof StoreMessage.ClaimKey claim) {
            access(database -> claim(database, claim), respond, respondWithFailure);
        } else if (request instanceof StoreMessage.RaiseClock raise) {
            clock().observe(raise.micros());
            host.loop().execute(() -> respond.accept(new StoreMessage.Clock(clock().next())));
        } else if (request instanceof StoreMessage.Confirm confirm) {
            PendingConfirm pendingConfirm = new PendingConfirm(confirm, host.nanos(), respond);
            disk.execute(() -> {
                if (!tryAnswer(pendingConfirm)) {
                    pendingConfirms.add(pendingConfirm);
                }
            });
        } else {
            host.loop().execute(() -> respondWithFailure.accept("it does not know the request"));
        }
    }

    /**
     * Returns the stream's failed write, with {@code upTo} 0 if there is none. A publisher that {@code
     * banyan.topic.from} does not permit also gets a failure, because its messages never arrive.
     */
    private FailedWrite failureOf(StoreMessage.Confirm request) {
        StreamKey stream = request.stream();
        String publisher = stream.publisher().node();
        return host.permissions().publishers().permits(stream.topic(), publisher)
                ? failedWrites.getOrDefault(stream, new FailedWrite(0, ""))
                : new FailedWrite(request.to(), "its banyan.topic.from does not list " + publisher + " for the topic");
    }

    /** Responds and returns true, unless the request must wait longer for its messages to be synced. */
    private boolean tryAnswer(PendingConfirm pendingConfirm) {
        StoreMessage.Confirm request = pendingConfirm.request();
        try {
            NumberRanges synced = file.database().syncedRanges(request.stream());
            FailedWrite failed = failureOf(request);
            if (!synced.contains(request.from(), request.to())
                    && failed.upTo() < request.to()
                    && !host.hasElapsed(CONFIRM_TIMEOUT, pendingConfirm.sinceNanos())) {
                return false;
            }
            host.loop()
                    .execute(() -> pendingConfirm
                            .response()
                            .accept(new StoreMessage.Confirmed(synced, failed.upTo(), failed.cause(), clock().next())));
        } catch (SQLException | RuntimeException e) {
            String cause = recordFailure(e, false);
            host.loop().execute(() -> pendingConfirm.response().accept(new StoreMessage.Failed(cause)));
        }
        return true;
    }

    void tick() {
        if (!maintaining && host.hasElapsed(MAINTENANCE_INTERVAL, maintainedNanos)) {
            recover();
            maintain(true);
        }
    }

    /** Reopens or replaces an unusable database. Never runs during a backup, which needs the connection to stay open. */
    private void recover() {
        if (!recovering) {
            recovering = true;
            disk.executeExclusive(() -> {
                if (!closed && file.recover()) {
                    epochRun++;
                    health.writeSucceeded();
                    host.loop().execute(() -> recoveryListener.run());
                }
                if (!isAvailable()) {
                    pendingConfirms.removeIf(this::tryAnswer);
                }
                host.loop().execute(() -> recovering = false);
            });
        }
    }

    /** If {@code due}, retries failed writes, answers overdue confirms and expires data; repeats while work remains. */
    private void maintain(boolean due) {
        maintaining = due;
        maintainedNanos = host.nanos();
        if (due) {
            access(
                    database -> {
                        if (!unwritten.isEmpty()) {
                            tryWrite(List.of());
                        }
                        pendingConfirms.removeIf(this::tryAnswer);
                        boolean more = database.expiry()
                                .expire(
                                        host.millis(),
                                        peerProgress.finalOrderStamp(clock().next()),
                                        StoreExpiry.TOMBSTONES_MAX);
                        more |= database.keys().expire(host.millis(), MessageKeys.KEYS_MAX);
                        heartbeat();
                        health.maintenanceSucceeded();
                        return more;
                    },
                    this::maintain,
                    _ -> maintain(false));
        }
    }

    /** Closes the database after the pending writes. */
    CompletableFuture<Void> close() {
        return CompletableFuture.runAsync(
                () -> {
                    closed = true;
                    file.close();
                },
                disk::executeExclusive);
    }
}

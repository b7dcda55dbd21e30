package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.OverlayException.Reason;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Acknowledges the messages of one publisher once enough stores have synced them to disk, and the {@link ClockFence}
 * has raised the other stores' clocks, so that later messages are ordered after them. At most one request per store is
 * outstanding, and its response reports on all of the publisher's messages, not only on the requested range.
 */
public final class StoredAcks implements StoreContext.Activity {
    private record PendingRange(long from, long to, long sinceNanos, CompletableFuture<Integer> copies) {}

    /**
     * The results for a range of messages, which wait for the fence.
     *
     * @param stamp at least the stamp of the messages; 0 if they have no stamp
     */
    private record DecidedRange(long from, long to, long stamp, List<Runnable> results) {}

    /** The state of the requests to one store. It is discarded when that store restarts. */
    private static final class Replica {
        StoreMessage.Confirmed confirmed = new StoreMessage.Confirmed(NumberRanges.NONE, 0, "", 0);
        boolean isRequestOutstanding;

        /** Like {@link #failureSinceTick}, but kept until the next response, so that a timeout can report the cause. */
        String lastFailure = "";

        /** The cause of the last request's failure, until the next tick repeats the request. */
        @Nullable
        String failureSinceTick;

        boolean has(PendingRange range) {
            return confirmed.synced().contains(range.from(), range.to());
        }

        boolean failedToWrite(PendingRange range) {
            return confirmed.failedUpTo() >= range.from()
                    && !confirmed.synced().contains(range.from(), Math.min(range.to(), confirmed.failedUpTo()));
        }
    }

    private final StoreContext context;
    private final StreamKey stream;
    private final int requiredCopies;
    private final Duration timeout;
    private final Executor callbacks;

    /** Bounded by the publisher, which checks {@link #pending}. */
    private final Queue<PendingRange> undecided = new ConcurrentLinkedQueue<>();

    private final AtomicInteger pending = new AtomicInteger();
    private final AtomicBoolean wakeScheduled = new AtomicBoolean();
    private final Map<KnownStore, Replica> replicas = new LinkedHashMap<>();
    /** The ranges whose outcome is known, but which wait for the fence. They still count as {@link #pending}. */
    private final Deque<DecidedRange> decided = new ArrayDeque<>();

    private final Runnable fenceResponded = this::advance;

    /** The online stores that share any topic with this topic's stores. The fence must raise their clocks. */
    private List<KnownStore> fencedStores = List.of();

    private boolean isRegistered;
    private @Nullable String stopReason;

    StoredAcks(StoreContext context, StreamKey stream, int requiredCopies, Duration timeout, Executor callbacks) {
        this.context = context;
        this.stream = stream;
        this.requiredCopies = requiredCopies;
        this.timeout = timeout;
        this.callbacks = callbacks;
    }

    /**
     * Completes {@code copies} with the number of stores that have synced a range of messages, once there are enough
     * such stores. Fails it after the timeout, or once too few stores can sync them. Any thread; call in ascending
     * order of {@code to}.
     */
    public void await(long from, long to, CompletableFuture<Integer> copies) {
        await(from, to, context.host.nanos(), copies);
    }

    /** As {@link #await(long, long, CompletableFuture)}, but the timeout is measured from {@code sinceNanos}. */
    public void await(long from, long to, long sinceNanos, CompletableFuture<Integer> copies) {
        pending.incrementAndGet();
        undecided.add(new PendingRange(from, to, sinceNanos, copies));
        if (wakeScheduled.compareAndSet(false, true)) {
            context.host.loop().execute(this::wake);
        }
    }

    /** Fails the unconfirmed messages, because the publisher has failed. Any thread. */
    public void fail(String reason) {
        context.host.loop().execute(() -> {
            stopReason = reason;
            advance();
        });
    }

    /** Returns the number of ranges passed to {@link #await} that still wait for their result. Any thread. */
    public int pending() {
        return pending.get();
    }

    private void wake() {
        wakeScheduled.set(false);
        if (isRegistered) {
            advance();
        } else {
            isRegistered = true;
            context.add(this);
            storesChanged();
        }
    }

    @Override
    public void storesChanged() {
        List<KnownStore> stores = context.catalog.storesOf(stream.topic());
        replicas.keySet().retainAll(stores);
        stores.forEach(store -> replicas.computeIfAbsent(store, _ -> new Replica()));
        fencedStores =
                context
                        .catalog
                        .sharingTopicsWith(stores.stream()
                                .flatMap(store -> store.patterns().stream())
                                .toList())
                        .stream()
                        .filter(KnownStore::online)
                        .toList();
        advance();
    }

    @Override
    public void tick() {
        advance();
        if (undecided.isEmpty() && decided.isEmpty()) {
            isRegistered = false;
            context.remove(this);
        }
        replicas.values().forEach(replica -> replica.failureSinceTick = null);
        replicas.forEach(this::requestConfirmation);
    }

    @Override
    public void stop() {
        stopReason = "this node has left the group";
        advance();
    }

    private void advance() {
        List<Runnable> results = new ArrayList<>();
        long from = Long.MAX_VALUE;
        long to = 0;
        while (!undecided.isEmpty() && tryDecide(undecided.element(), results)) {
            from = Math.min(from, undecided.element().from());
            to = undecided.remove().to();
        }
        if (!results.isEmpty()) {
            long stamp = replicas.values().stream()
                    .mapToLong(replica -> replica.confirmed.clock())
                    .max()
                    .orElse(0);
            decided.add(new DecidedRange(from, to, stamp, results));
        }
        while (!decided.isEmpty() && (stopReason != null || hasPassedFence(decided.element()))) {
            List<Runnable> released = decided.remove().results();
            pending.addAndGet(-released.size());
            callbacks.execute(() -> released.forEach(Runnable::run));
        }
        replicas.forEach(this::requestConfirmation);
    }

    /** Whether each fenced store has the messages, has a clock that has reached their stamp, or is not waited for. */
    private boolean hasPassedFence(DecidedRange messages) {
        // Requesting the newest stamp lets all waiting ranges share one request.
        long newest = Math.max(messages.stamp(), decided.getLast().stamp());
        boolean passed = true;
        for (KnownStore store : fencedStores) {
            Replica replica = replicas.get(store);
            if (replica == null || !replica.confirmed.synced().contains(messages.from(), messages.to())) {
                passed &= context.fence.tryPass(store, messages.stamp(), newest, fenceResponded);
            }
        }
        return passed;
    }

    private boolean tryDecide(PendingRange range, List<Runnable> results) {
        int syncedCount = 0;
        int failedCount = 0;
        for (Replica replica : replicas.values()) {
            syncedCount += replica.has(range) ? 1 : 0;
            failedCount += replica.failedToWrite(range) ? 1 : 0;
        }
        int copies = syncedCount;
        if (copies >= requiredCopies) {
            results.add(() -> range.copies().complete(copies));
            return true;
        }
        boolean cannotSucceed = replicas.size() < requiredCopies
                ? context.isDiscoveryOver(range.sinceNanos())
                : replicas.size() - failedCount < requiredCopies;
        if (stopReason == null && !cannotSucceed && !context.host.hasElapsed(timeout, range.sinceNanos())) {
            return false;
        }
        String text = "message " + range.to() + " of publisher " + stream.publisher() + " on topic " + stream.topic()
                + " is stored on " + copies + " of the " + requiredCopies + " required nodes: " + failureCause(range)
                + "; subscribers may still receive it";
        results.add(() -> range.copies().completeExceptionally(new OverlayException(Reason.NOT_ACKNOWLEDGED, text)));
        return true;
    }

    private String failureCause(PendingRange range) {
        if (stopReason != null) {
            return stopReason;
        }
        if (replicas.size() < requiredCopies) {
            return (replicas.isEmpty()
                            ? "no node stores the topic"
                            : "the topic is stored only by "
                                    + replicas.keySet().stream()
                                            .map(KnownStore::node)
                                            .collect(Collectors.joining(", ")))
                    + " (" + context.settingNamesFor(stream.topic()) + ")" + context.unlistedStoresHint(stream.topic());
        }
        List<String> causes = new ArrayList<>();
        replicas.forEach((store, replica) -> {
            if (replica.failedToWrite(range)) {
                causes.add(store.node() + " cannot write: " + replica.confirmed.cause());
            } else if (!store.online()) {
                causes.add(store.node() + " is offline");
            } else if (!replica.has(range)) {
                causes.add(store.node() + " has not confirmed it"
                        + (replica.lastFailure.isEmpty() ? "" : ": " + replica.lastFailure));
            }
        });
        return String.join(", ", causes);
    }

    private void requestConfirmation(KnownStore store, Replica replica) {
        if (replica.isRequestOutstanding || replica.failureSinceTick != null || !store.online()) {
            return;
        }
        undecided.stream()
                .filter(range -> !replica.has(range) && !replica.failedToWrite(range))
                .findFirst()
                .ifPresent(range -> {
                    replica.isRequestOutstanding = true;
                    context.client.ask(store, new StoreMessage.Confirm(stream, range.from(), range.to()), response -> {
                        replica.isRequestOutstanding = false;
                        if (response instanceof StoreMessage.Confirmed confirmed) {
                            replica.confirmed = confirmed;
                        } else {
                            replica.failureSinceTick = response instanceof StoreMessage.Failed failed
                                    ? failed.cause()
                                    : "its response is invalid";
                        }
                        replica.lastFailure = Objects.requireNonNullElse(replica.failureSinceTick, "");
                        advance();
                    });
                });
    }
}

package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.topic.store.StoreMessage.ClaimKey;
import dev.banyan.overlay.topic.store.StoreMessage.KeyState;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/**
 * Obtains from a topic's stores the right to publish the messages of an idempotency key, or learns that those messages exist. It asks the stores one at a time in the
 * order of their names, so that two claimants cannot block each other, and renews a granted claim until publishing has
 * ended. Runs on {@link StoreHost#loop}.
 */
final class KeyClaimant implements StoreContext.Activity {
    private static final Duration RENEWAL_INTERVAL = Duration.ofSeconds(2);

    /** One attempt to obtain the claim, in which the stores are asked in turn. */
    private static final class Round {
        final Queue<KnownStore> unasked = new ArrayDeque<>();

        /** For each store that could not decide on the claim, the reason. */
        final List<String> obstacles = new ArrayList<>();

        int failingCount;
        boolean isGranted;
        boolean isTakenOver;
    }

    private final StoreContext context;
    private final ClaimKey request;
    private final Duration timeout;
    private final Future<?> publishingEnded;
    private final CompletableFuture<Optional<MessageKeys.Publication>> result = new CompletableFuture<>();
    private final long beganNanos;
    private long renewedNanos;
    private boolean isAsking;

    /** @param publishingEnded completes when the request has finished publishing */
    KeyClaimant(StoreContext context, ClaimKey request, Duration timeout, Future<?> publishingEnded) {
        this.context = context;
        this.request = request;
        this.timeout = timeout;
        this.publishingEnded = publishingEnded;
        this.beganNanos = context.host.nanos();
    }

    /** Starts the claim. May be called on any thread. */
    void start() {
        context.start(this);
    }

    /** The key's earlier messages; empty if the claim is granted. Fails if undecided in time. Any thread. */
    CompletableFuture<Optional<MessageKeys.Publication>> result() {
        return result;
    }

    @Override
    public void tick() {
        if (publishingEnded.isDone()) {
            context.remove(this);
        } else if (!result.isDone() && !isAsking) {
            beginRound();
        } else if (result.isDone() && context.host.hasElapsed(RENEWAL_INTERVAL, renewedNanos)) {
            renewedNanos = context.host.nanos();
            context.askAll(
                    keyIndexingStores().stream().filter(KnownStore::online).toList(), request.renewal(), _ -> {});
        }
    }

    private List<KnownStore> keyIndexingStores() {
        return context.catalog.storesOf(request.topic()).stream()
                .filter(KnownStore::indexesKeys)
                .sorted(Comparator.comparing(KnownStore::node))
                .toList();
    }

    private void beginRound() {
        List<KnownStore> stores = keyIndexingStores();
        List<KnownStore> all = context.catalog.storesOf(request.topic());
        if (all.isEmpty() && !context.isDiscoveryOver(beganNanos)) {
            retryOrTimeOut("this node has not yet learned which nodes store the topic");
            return;
        }
        // Stores of release 0.3.0 do not index keys. Grant the claim without asking if no store indexes keys, or if
        // the only online stores are ones that do not, so that a rolling upgrade does not block publishers.
        if (stores.isEmpty()
                || (stores.stream().noneMatch(KnownStore::online)
                        && all.stream().anyMatch(KnownStore::online))) {
            grant();
            return;
        }
        Round round = new Round();
        boolean anyResponds = stores.stream().anyMatch(context::isResponsive);
        for (KnownStore store : stores) {
            if (anyResponds ? context.isResponsive(store) : store.online()) {
                round.unasked.add(store);
            } else if (!anyResponds || context.isAwaited(store)) {
                round.obstacles.add(store.node() + (store.online() ? " does not respond" : " is offline"));
            }
        }
        isAsking = true;
        askNext(round, stores.size());
    }

    private void askNext(Round round, int storeCount) {
        KnownStore store = round.unasked.poll();
        if (store == null) {
            endRound(round, storeCount);
            return;
        }
        context.client.ask(store, request, response -> {
            if (!(response instanceof KeyState state)) {
                round.obstacles.add(store.node() + " has not responded"
                        + (response instanceof StoreMessage.Failed failed ? ": " + failed.cause() : ""));
            } else if (!recordVerdict(round, store, state)) {
                return;
            }
            askNext(round, storeCount);
        });
    }

    /** Returns whether the round continues with the next store. */
    private boolean recordVerdict(Round round, KnownStore store, KeyState state) {
        switch (state.verdict()) {
            case PUBLISHED -> {
                context.remove(this);
                result.complete(Optional.ofNullable(state.publication()));
                return false;
            }
            case HELD -> {
                retryOrTimeOut(state.detail() + " is handling a request with this key");
                return false;
            }
            case STARTING -> round.obstacles.add(store.node() + " is starting");
            case FAILING -> {
                round.failingCount++;
                round.obstacles.add(store.node() + " cannot write: " + state.detail());
            }
            case TAKEN_OVER -> round.isTakenOver = true;
            case GRANTED -> round.isGranted = true;
        }
        return true;
    }

    /** Taking over a lapsed claim needs each awaited store's verdict: any may have the previous holder's messages. */
    private void endRound(Round round, int storeCount) {
        if (round.isTakenOver ? round.obstacles.isEmpty() : round.isGranted) {
            grant();
        } else if (round.failingCount == storeCount) {
            fail(String.join(", ", round.obstacles));
        } else {
            retryOrTimeOut(String.join(", ", round.obstacles));
        }
    }

    private void grant() {
        renewedNanos = context.host.nanos();
        result.complete(Optional.empty());
    }

    /** Fails if the timeout has passed; otherwise, the next tick starts another round. */
    private void retryOrTimeOut(String obstacle) {
        isAsking = false;
        if (context.host.hasElapsed(timeout, beganNanos)) {
            fail(obstacle);
        }
    }

    private void fail(String cause) {
        context.remove(this);
        result.completeExceptionally(new OverlayException(cause));
    }

    @Override
    public void storesChanged() {
        tick();
    }

    @Override
    public void stop() {
        fail("this node has left the group");
    }
}

package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.Ack;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.PurgeResult;
import dev.banyan.overlay.Receipt;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.base.storage.DiskBudget;
import dev.banyan.overlay.base.storage.DurableBackup;
import dev.banyan.overlay.base.threads.Lazy;
import dev.banyan.overlay.engine.live.LiveStreams;
import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.overlay.engine.state.QueryService;
import dev.banyan.overlay.engine.state.Tables;
import dev.banyan.overlay.engine.state.core.StateMessage;
import dev.banyan.overlay.engine.state.core.Value;
import dev.banyan.overlay.group.status.DurableReport;
import dev.banyan.overlay.group.status.DurableStatus;
import dev.banyan.overlay.net.route.Destination;
import dev.banyan.overlay.net.route.PacketListener;
import dev.banyan.overlay.net.route.PacketSender;
import dev.banyan.overlay.net.security.MessageSignatures;
import dev.banyan.overlay.topic.signing.BatchVerifier;
import dev.banyan.overlay.topic.signing.TopicPermissions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The entry point to a group's durable topics, whose messages some nodes, the stores, keep on disk. The {@link StoreService} starts when
 * this node is configured to store, has files from an earlier run, learns of a store or needs one. Until then, the node only asks each new
 * parent for its known stores. Any thread.
 */
public final class DurableTopics implements PacketListener {
    /** The message header by which stores recognize a repeated request. Its value is the idempotency key, a dot, and the index of the message in its request. */
    public static final String KEY_HEADER = "banyan-idempotency-key";

    static final String TABLE = Tables.RESERVED_PREFIX + "topic-stores";
    private static final String QUERY = StateMessage.Asked.TO_ROOT_PREFIX + "topic-stores";

    private static final Duration DISCOVERY_TIMEOUT = Duration.ofSeconds(2);

    /**
     * The services and settings of the node.
     *
     * @param directory for this group's files; empty without a state directory
     * @param responseBytesMax the size limit of a response to a query
     * @param awaitsContact whether the node has seeds and has not met another member
     */
    public record Wiring(
            String node,
            String group,
            Optional<Path> directory,
            DurableSettings settings,
            TopicPermissions permissions,
            MessageSignatures signatures,
            DiskBudget budget,
            LiveStreams streams,
            BatchVerifier verifier,
            PacketSender packets,
            Tables tables,
            QueryService queries,
            int responseBytesMax,
            LongSupplier nanoClock,
            BooleanSupplier awaitsContact) {}

    /** How many times a parent that does not respond is asked for its stores. Until it responds, the known stores may be incomplete. */
    private static final int DISCOVERY_ATTEMPTS = 15;

    private final Wiring wiring;

    /** The parent that has been asked for its list of stores, and has not responded yet. */
    private final AtomicReference<@Nullable String> pendingParent = new AtomicReference<>();

    private final Lazy<StoreService> service;

    /**
     * Reads the group's files. Blocks.
     *
     * @throws OverlayException if the node lacks a state directory or the driver for its store
     */
    public DurableTopics(Wiring wiring) {
        long joinedNanos = wiring.nanoClock().getAsLong();
        this.wiring = wiring;
        this.service = new Lazy<>(() -> new StoreService(
                wiring, joinedNanos, () -> wiring.awaitsContact().getAsBoolean() || pendingParent.get() != null));
        if (!wiring.settings().patterns().isEmpty()
                || wiring.directory().filter(Files::exists).isPresent()) {
            service.start();
        }
        wiring.tables().startOnValue(TABLE, service);
        wiring.queries().startOnQuery(DurableSurvey.QUERY, service);
        wiring.queries().respondTo(QUERY, this::exchangeStores);
    }

    /** Starts to store messages and to track the other stores, now or as soon as the {@link StoreService} exists. */
    public void start() {
        service.whenStarted(storeService -> storeService.start());
    }

    @Override
    public void received(Destination.Path from, byte[] payload) {
        service.ifStarted().ifPresent(storeService -> storeService.received(from, payload));
    }

    @Override
    public void undeliverable(byte[] head) {
        service.ifStarted().ifPresent(storeService -> storeService.packetReturned(head));
    }

    private boolean hasNoService() {
        return service.ifStarted().isEmpty();
    }

    /** Runs a task on {@link StoreHost#loop}. The task must complete the future that it receives, which is also returned. */
    private <T> CompletionStage<T> onLoop(BiConsumer<StoreService, CompletableFuture<T>> task) {
        StoreService storeService = service.get();
        CompletableFuture<T> result = new CompletableFuture<>();
        storeService.host.loop().execute(() -> task.accept(storeService, result));
        return result;
    }

    private CompletableFuture<byte[]> exchangeStores(byte[] childStores) {
        return childStores.length == 0 && hasNoService()
                ? CompletableFuture.completedFuture(new byte[0])
                : service.get().exchangeWithChild(childStores, wiring.responseBytesMax());
    }

    /**
     * Exchanges the known stores, including offline ones, with a new parent. The result never fails; it is whether the
     * first attempt succeeded.
     */
    public CompletionStage<Boolean> discoverStores(String parent) {
        CompletableFuture<Boolean> discovered = new CompletableFuture<>();
        pendingParent.set(parent);
        askParentForStores(parent, discovered, 1);
        return discovered;
    }

    private void askParentForStores(String parent, CompletableFuture<Boolean> discovered, int attempt) {
        AtomicBoolean responded = new AtomicBoolean();
        long askedNanos = wiring.nanoClock().getAsLong();
        Consumer<Boolean> finishDiscovery = succeeded -> {
            pendingParent.updateAndGet(asked -> parent.equals(asked) ? null : asked);
            discovered.complete(succeeded);
        };
        try {
            wiring.queries()
                    .poll(QUERY, this::exportStores, DISCOVERY_TIMEOUT, Optional.of(parent), answer -> {
                        responded.set(true);
                        var _ = learnStores(parent, answer)
                                .whenComplete((_, failure) -> finishDiscovery.accept(failure == null));
                    })
                    .thenRun(() -> {
                        if (responded.get()) {
                            return;
                        }
                        // If the parent has left, the query ends at once. Retry only after a real timeout.
                        boolean timedOut =
                                wiring.nanoClock().getAsLong() - askedNanos >= DISCOVERY_TIMEOUT.toNanos() / 2;
                        if (timedOut && attempt < DISCOVERY_ATTEMPTS && parent.equals(pendingParent.get())) {
                            discovered.complete(false);
                            askParentForStores(parent, discovered, attempt + 1);
                        } else {
                            finishDiscovery.accept(false);
                        }
                    });
        } catch (OverlayException left) {
            finishDiscovery.accept(false);
        }
    }

    private byte[] exportStores(int bytesMax) {
        return hasNoService() ? new byte[0] : service.get().catalog.export(bytesMax);
    }

    private CompletableFuture<Void> learnStores(String parent, StateMessage.Answer answer) {
        byte[] stores = answer.value().map(Value::bytes).orElse(new byte[0]);
        return stores.length == 0 && hasNoService()
                ? CompletableFuture.completedFuture(null)
                : service.get().learnFromParent(parent, stores);
    }

    /** Opens a subscription that reads from the stores. Returns empty if live streams alone serve the request. */
    public Optional<StoredSubscription> subscribe(ReplayRequest request) {
        if (hasNoService() && !request.needsStore()) {
            return Optional.empty();
        }
        StoreContext context = service.get().context;
        List<KnownStore> stores = context.catalog.storesOf(request.key());
        boolean storesSupportCursors = stores.stream().allMatch(KnownStore::hasStoreLog)
                && !context.responsiveStores(request.key()).isEmpty();
        boolean usesStores = request.needsStore()
                || (request.needsInitialCursor() && storesSupportCursors)
                || (!request.start().isLatest() && !stores.isEmpty());
        return usesStores
                ? Optional.of(new StoredSubscription(context, service.get().names, request))
                : Optional.empty();
    }

    /** Returns a tracker for the stores' acknowledgements to a publisher. Its results complete on {@code callbacks}. */
    public StoredAcks newAckTracker(StreamId stream, int copies, Duration timeout, Executor callbacks) {
        return new StoredAcks(service.get().context, StreamKey.of(stream), copies, timeout, callbacks);
    }

    /** Completes when enough stores have a publisher's messages, from the message of receipt {@code first} up to number {@code last}. */
    public CompletionStage<Integer> awaitStored(Receipt first, long last, int copies, Duration timeout) {
        CompletableFuture<Integer> stored = new CompletableFuture<>();
        newAckTracker(new StreamKey(first.topic(), first.publisher()).toStreamId(), copies, timeout, Runnable::run)
                .await(first.number(), last, stored);
        return stored;
    }

    /**
     * Asks the stores for the right to publish the messages of a request, unless some node has published them.
     *
     * @param key as in {@link #KEY_HEADER}: up to 64 letters, digits, hyphens and underscores
     * @param count the number of messages in the request
     * @param timeout how long to wait for a store, or for another node that has the right
     * @param publishingEnded the claim is renewed until this future is done
     * @return the receipts of the messages if they were already published, or none if this node may publish them. Fails
     *     with an {@link OverlayException} if the stores cannot tell. Completes on the loop
     */
    public CompletionStage<List<Receipt>> claim(
            String topic, String key, int count, Duration timeout, Future<?> publishingEnded) {
        StoreContext context = service.get().context;
        StoreMessage.ClaimKey request = new StoreMessage.ClaimKey(topic, key, count, wiring.node(), false);
        KeyClaimant claimant = new KeyClaimant(context, request, timeout, publishingEnded);
        claimant.start();
        return claimant.result()
                .thenApply(found -> found.stream()
                        .flatMap(earlier -> IntStream.range(0, Math.min(count, earlier.count()))
                                .mapToObj(index -> new Receipt(
                                        topic,
                                        earlier.publisher(),
                                        earlier.first() + index,
                                        Ack.SENT,
                                        0,
                                        List.of(),
                                        false)))
                        .toList());
    }

    /** Returns the topic patterns that the online stores keep, sorted. */
    public List<String> storedPatterns() {
        return hasNoService()
                ? List.of()
                : wiring.tables().reservedTable(TABLE, TopicCodec.cbor(KnownStore.class)).all().stream()
                        .filter(store -> store.alive() && store.value().isValid())
                        .flatMap(store -> store.value().patterns().stream())
                        .distinct()
                        .sorted()
                        .toList();
    }

    /** Returns a test of whether a known node stores the topic: cheap enough to run per batch, but not thread-safe. */
    public BooleanSupplier storedCheck(String topic) {
        Lazy<BooleanSupplier> known = new Lazy<>(() -> service.get().catalog.hasStoreTest(topic));
        return () -> !hasNoService() && known.get().getAsBoolean();
    }

    /** Returns whether a known node stores the topic. */
    public CompletionStage<Boolean> isStored(String topic) {
        return hasNoService()
                ? CompletableFuture.completedStage(false)
                : CompletableFuture.supplyAsync(
                        () -> !service.get().catalog.storesOf(topic).isEmpty(),
                        service.get().host.loop());
    }

    /** Asks the members what they store, and for their durable subscribers. */
    public CompletionStage<DurableReport> report(Collection<String> members) {
        return service.get().survey.ask(members);
    }

    /** Deletes the stored messages that match {@code key}, a topic name or an encoded pattern, on all stores. The result completes on the loop. */
    public CompletionStage<PurgeResult> purge(String key) {
        StoreContext context = service.get().context;
        CompletableFuture<PurgeResult> result = new CompletableFuture<>();
        new PurgeCoordinator(context, key, result).start();
        return result;
    }

    /** Returns the latest purges, newest first. Also makes the stores apply any of these that they have missed. */
    public CompletionStage<List<PurgeResult>> purges() {
        return onLoop((storeService, results) -> {
            PurgeHistory.collect(storeService.context, results);
            storeService.scheduleTick();
        });
    }

    /** Saves the position of a durable name, with all acknowledgements so far. */
    public CompletionStage<Void> savePosition(String name) {
        return onLoop((storeService, saved) -> storeService.names.flush(name, saved));
    }

    /** Returns the state of this node's store and durable names. Does not block. */
    public DurableStatus status() {
        return service.ifStarted()
                .map(storeService -> new DurableStatus(
                        storeService.store == null ? null : storeService.store.status(), storeService.lags.latest()))
                .orElse(DurableStatus.UNUSED);
    }

    /** Starts measuring the durable subscribers' lag for a later {@link #status}, unless recently measured. */
    public void measureLags() {
        service.ifStarted()
                .ifPresent(storeService -> storeService.host.loop().execute(storeService.lags::pruneAndMeasureIfDue));
    }

    /** Copies this node's stored messages to a new file at an absolute path. Fails if the node has no store. */
    public CompletionStage<DurableBackup> backUp(Path target) {
        TopicStore store = service.get().store;
        return store == null
                ? CompletableFuture.failedFuture(new OverlayException("node " + wiring.node()
                        + " stores no topics (banyan.topic.durable); 'banyan topic list' lists the nodes that do"))
                : store.backUp(target);
    }

    /** Deletes a durable name of this node, and returns whether it existed. Fails while it is in use. */
    public CompletionStage<Boolean> deleteName(String name) {
        return onLoop((storeService, existed) -> storeService.names.delete(name, existed));
    }

    /** Ends all work, because the node has left the group. Idempotent. */
    public CompletableFuture<Void> stop() {
        service.whenStarted(storeService -> storeService.stop());
        return hasNoService() ? CompletableFuture.completedFuture(null) : service.get().closed;
    }
}

package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.MemberValue;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.PurgeResult;
import dev.banyan.overlay.StateTable;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.base.storage.DurableBackup;
import dev.banyan.overlay.base.threads.ListenerThreads;
import dev.banyan.overlay.base.threads.SerialExecutor;
import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.overlay.engine.live.core.TopicFilter;
import dev.banyan.overlay.group.status.DurableReport;
import dev.banyan.overlay.group.status.DurableStatus;
import dev.banyan.overlay.net.route.Destination;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the durable topics of one group on this node, once {@link DurableTopics} needs them. Any thread. */
final class StoreService {
    private static final Logger LOG = LoggerFactory.getLogger(StoreService.class);

    private static final Duration TICK = Duration.ofMillis(200);

    private final StoreHost host;

    private final StateTable<KnownStore> table;
    private final StoreCatalog catalog;
    private final DurableNames names;
    private final @Nullable TopicStore store;

    private final StoreCalls calls;
    private final StoreClient client;
    private final StoreContext context;
    private final DurableSurvey survey;
    private final @Nullable ClockHandshake handshake;
    private final @Nullable PurgeSync purgeSync;
    private final MeasuredLags lags;
    private final List<StoreRecorder> recorders = new ArrayList<>();
    private final Map<KnownStore, StoreRepair> repairs = new HashMap<>();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private final boolean blank;
    private final long joinedNanos;
    private Optional<KnownStore> self;
    private boolean ticking;
    private boolean stopped;

    /**
     * Reads the group's files. Blocks.
     *
     * @throws OverlayException if the node lacks a state directory or the driver for its store
     */
    StoreService(DurableTopics.Wiring wiring, long joinedNanos, BooleanSupplier awaitsContact) {
        Executor serial = new SerialExecutor(ListenerThreads.POOL);
        Executor files = new SerialExecutor(ListenerThreads.POOL);
        DurableSettings settings = wiring.settings();
        this.host = new StoreHost(
                wiring.node(),
                wiring.directory(),
                settings,
                wiring.streams(),
                task -> serial.execute(() -> runGuarded(task)),
                ListenerThreads.POOL,
                wiring.nanoClock(),
                System::currentTimeMillis,
                wiring.group(),
                wiring.permissions(),
                wiring.signatures());

        this.table = wiring.tables().reserved(DurableTopics.TABLE, TopicCodec.cbor(KnownStore.class));
        this.catalog = new StoreCatalog(host, files, joinedNanos);
        this.names = new DurableNames(host, files);
        this.store = settings.patterns().isEmpty() ? null : open(host, StoreVolume.of(wiring.budget()), catalog);
        String address = TopicFilter.INTERNAL_PREFIX
                + Long.toHexString(ThreadLocalRandom.current().nextLong());
        // A node that has stopped storing says so, or the others would wait for it.
        boolean advertises = store != null
                || catalog.all().stream().anyMatch(known -> known.node().equals(wiring.node()));
        this.self = advertises
                ? Optional.of(new KnownStore(
                        wiring.node(),
                        store == null ? 0 : announcedId(store, catalog, wiring.node()),
                        address,
                        settings.patterns(),
                        settings.longestAge().toMillis(),
                        0,
                        KnownStore.PROTOCOL,
                        settings.rulesDigest()))
                : Optional.empty();
        this.calls = new StoreCalls(
                host,
                catalog,
                wiring.packets(),
                address,
                store == null ? null : store::serve,
                new ResponseSignatures(host, () -> self, store == null ? null : store.clock()));
        this.client = new VerifyingClient(host, wiring.verifier(), calls);
        this.context = new StoreContext(host, catalog, client, awaitsContact, this::startTicks);
        this.survey = new DurableSurvey(context, names, store, wiring.queries(), wiring.responseBytesMax());
        this.handshake = store == null ? null : new ClockHandshake(context, store.clock());
        this.purgeSync = store == null ? null : new PurgeSync(context, store);
        this.lags = new MeasuredLags(host, names, survey::lag);
        this.blank = catalog.all().isEmpty();
        this.joinedNanos = joinedNanos;
        catalog.online(self.stream().toList());
    }

    /** A store that cannot be opened keeps its last ID, because its messages may yet become readable. */
    private static long announcedId(TopicStore store, StoreCatalog catalog, String node) {
        return store.id() != 0
                ? store.id()
                : catalog.all().stream()
                        .filter(known -> known.node().equals(node) && known.id() != 0)
                        .map(KnownStore::id)
                        .findAny()
                        .orElseGet(() -> ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE));
    }

    private static TopicStore open(StoreHost host, StoreVolume volume, StoreCatalog catalog) {
        BooleanSupplier isOnlyCopy = () -> host.settings().patterns().stream()
                .anyMatch(pattern -> catalog.all().stream()
                        .noneMatch(other -> !other.node().equals(host.node())
                                && catalog.storesAllOf(other, new TopicFilter(pattern).key())));
        try {
            return TopicStore.open(host, volume, isOnlyCopy);
        } catch (LinkageError e) {
            throw new OverlayException(
                    "banyan.topic.durable needs org.xerial:sqlite-jdbc and the module java.sql: " + e, e);
        }
    }

    private static void runGuarded(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) {
            LOG.error("internal error in durable topics", e);
        }
    }

    /** Starts storing, and following the other stores. */
    void start() {
        table.onChange(change -> host.loop().execute(this::storesChanged));
        host.loop().execute(() -> {
            if (store != null && handshake != null) {
                store.onRecovery(() -> announceId(store.id()));
                for (String pattern : host.settings().patterns()) {
                    recorders.add(new StoreRecorder(host, store, handshake::submit, new TopicFilter(pattern)));
                }
            }
            tick();
            announce();
        });
    }

    void received(Destination.Path from, byte[] payload) {
        host.loop().execute(() -> {
            if (!stopped) {
                calls.received(from, payload);
            }
        });
    }

    void returned(byte[] head) {
        host.loop().execute(() -> calls.returned(head));
    }

    private void announce() {
        self.ifPresent(own -> table.put(own).exceptionally(failure -> {
            LOG.warn("cannot announce this node's store of durable topics: {}", failure.getMessage());
            return Done.getInstance();
        }));
    }

    /** Encodes as many of the known stores as fit. */
    byte[] export(int bytesMax) {
        return catalog.export(bytesMax);
    }

    /** Returns the known stores for a child, which has sent its own. */
    CompletableFuture<byte[]> exchange(byte[] childStores, int bytesMax) {
        return CompletableFuture.supplyAsync(
                () -> {
                    // A child's list can be stale, so only a node that has just started without one takes it.
                    if (blank
                            && childStores.length > 0
                            && !host.hasElapsed(host.settings().storeWait(), joinedNanos)) {
                        learn("a child", childStores);
                    }
                    Optional.ofNullable(handshake).ifPresent(ClockHandshake::introduced);
                    return catalog.export(bytesMax);
                },
                host.loop());
    }

    /** Adds the stores that the parent knows. */
    CompletableFuture<Void> learnFromParent(String parent, byte[] stores) {
        return CompletableFuture.runAsync(
                () -> runGuarded(() -> {
                    List<KnownStore> known = learn(parent, stores);
                    Optional.ofNullable(handshake).ifPresent(waiting -> waiting.introducedByParent(known));
                }),
                host.loop());
    }

    private List<KnownStore> learn(String from, byte[] stores) {
        List<KnownStore> learned = List.of();
        try {
            learned = catalog.learn(stores);
        } catch (IOException e) {
            LOG.warn("ignoring the storing nodes that {} knows: {}", from, e.toString());
        }
        storesChanged();
        return learned;
    }

    private void storesChanged() {
        if (!stopped) {
            catalog.online(Stream.concat(
                            table.all().stream()
                                    .filter(entry -> entry.alive()
                                            && entry.member()
                                                    .equals(entry.value().node()))
                                    .map(MemberValue::value),
                            self.stream())
                    .toList());
            Optional.ofNullable(purgeSync).ifPresent(PurgeSync::tick);
            context.storesChanged();
            Optional.ofNullable(handshake).ifPresent(ClockHandshake::tick);
        }
    }

    private void startTicks() {
        if (!ticking) {
            ticking = true;
            CompletableFuture.delayedExecutor(TICK.toMillis(), TimeUnit.MILLISECONDS, host.loop())
                    .execute(() -> {
                        ticking = false;
                        tick();
                    });
        }
    }

    private void tick() {
        if (stopped) {
            return;
        }
        boolean busy = true;
        try {
            if (store != null) {
                maintain(store);
            }
            busy = List.of(context.tick(), calls.tick(), names.tick(), store != null)
                    .contains(true);
        } finally {
            if (busy) {
                startTicks();
            }
        }
    }

    private void maintain(TopicStore own) {
        own.tick();
        Optional.ofNullable(purgeSync).ifPresent(PurgeSync::tick);
        recorders.forEach(StoreRecorder::tick);
        Optional.ofNullable(handshake).ifPresent(ClockHandshake::tick);
        List<KnownStore> peers = catalog.sharingTopicsWith(host.settings().patterns()).stream()
                .filter(peer -> peer.online() && !peer.node().equals(host.node()))
                .toList();
        repairs.keySet().retainAll(peers);
        peers.forEach(
                peer -> repairs.computeIfAbsent(peer, any -> meet(own, peer)).tick());
        own.copiedMarks(peerProgress());
    }

    /** A subscription that reads a new database under the former ID would later report that store as lost. */
    private void announceId(long id) {
        if (self.orElseThrow().id() != id) {
            self = self.map(known -> known.withId(id));
            storesChanged();
            announce();
        }
    }

    private StoreRepair meet(TopicStore own, KnownStore peer) {
        if (peer.disagreesWith(host.settings())) {
            LOG.warn(
                    "node {} stores the same topics with other rules in banyan.topic.durable-retention, so some messages will have fewer copies; give all stores the same rules",
                    peer.node());
        }
        return new StoreRepair(host, own, client, peer);
    }

    private PeerProgress peerProgress() {
        // A node that has never met its group may not know its peers yet.
        long online = Long.MAX_VALUE;
        long all = context.hasDiscovered(joinedNanos) ? Long.MAX_VALUE : 0;
        for (KnownStore peer : catalog.sharingTopicsWith(host.settings().patterns())) {
            if (!peer.node().equals(host.node())) {
                StoreRepair repair = repairs.get(peer);
                long copied = repair == null ? 0 : repair.marksCopiedUpTo();
                all = Math.min(all, copied);
                online = context.isResponsive(peer) ? Math.min(online, copied) : online;
            }
        }
        return new PeerProgress(online, all);
    }

    CompletionStage<PurgeResult> purge(String key) {
        CompletableFuture<PurgeResult> result = new CompletableFuture<>();
        host.loop().execute(() -> {
            PurgeCoordinator request = new PurgeCoordinator(context, key, result);
            context.add(request);
            request.tick();
        });
        return result;
    }

    CompletionStage<Optional<MessageKeys.Publication>> claim(
            StoreMessage.ClaimKey request, Duration timeout, Future<?> ended) {
        KeyClaimant claimant = new KeyClaimant(context, request, timeout, ended);
        host.loop().execute(() -> {
            context.add(claimant);
            claimant.tick();
        });
        return claimant.result();
    }

    CompletionStage<List<PurgeResult>> purges() {
        CompletableFuture<List<PurgeResult>> results = new CompletableFuture<>();
        host.loop().execute(() -> {
            PurgeHistory.collect(context, results);
            startTicks();
        });
        return results;
    }

    Optional<StoredSubscription> subscribe(ReplayRequest request) {
        List<KnownStore> stores = catalog.of(request.key());
        boolean hasCursors = stores.stream().allMatch(KnownStore::keepsOrder)
                && !context.responsiveStores(request.key()).isEmpty();
        boolean usesStores = request.needsStore()
                || (request.needsInitialCursor() && hasCursors)
                || (!request.start().isLatest() && !stores.isEmpty());
        return usesStores ? Optional.of(new StoredSubscription(context, names, request)) : Optional.empty();
    }

    StoredAcks acknowledgements(StreamId stream, int copies, Duration timeout, Executor callbacks) {
        return new StoredAcks(context, StreamKey.of(stream), copies, timeout, callbacks);
    }

    CompletionStage<DurableReport> report(Collection<String> members) {
        return survey.ask(members);
    }

    CompletionStage<Boolean> isStored(String topic) {
        return CompletableFuture.supplyAsync(() -> !catalog.of(topic).isEmpty(), host.loop());
    }

    BooleanSupplier presence(String topic) {
        return catalog.presence(topic);
    }

    CompletionStage<Void> save(String name) {
        CompletableFuture<Void> saved = new CompletableFuture<>();
        host.loop().execute(() -> names.flush(name, saved));
        return saved;
    }

    DurableStatus status() {
        return new DurableStatus(store == null ? null : store.status(), lags.latest());
    }

    void measureLags() {
        host.loop().execute(lags::measure);
    }

    CompletionStage<DurableBackup> backUp(Path target) {
        return store == null
                ? CompletableFuture.failedFuture(new OverlayException("node " + host.node()
                        + " stores no topics (banyan.topic.durable); 'banyan topic list' lists the nodes that do"))
                : store.backUp(target);
    }

    CompletionStage<Boolean> delete(String name) {
        CompletableFuture<Boolean> existed = new CompletableFuture<>();
        host.loop().execute(() -> {
            try {
                names.delete(name, existed);
            } catch (OverlayException e) {
                existed.completeExceptionally(e);
            }
        });
        return existed;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // closing the store does not fail
    void stop() {
        host.loop().execute(() -> {
            if (!stopped) {
                stopped = true;
                context.stop();
                CompletableFuture<Void> storeClosed =
                        store == null ? CompletableFuture.completedFuture(null) : store.close();
                names.saveAll(() -> storeClosed.thenRun(() -> closed.complete(null)));
            }
        });
    }

    /** Completes when {@link #stop} has closed the files. */
    CompletableFuture<Void> stopped() {
        return closed;
    }
}

package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.MemberValue;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.StateTable;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.base.threads.ListenerThreads;
import dev.banyan.overlay.base.threads.SerialExecutor;
import dev.banyan.overlay.engine.live.core.TopicFilter;
import dev.banyan.overlay.net.route.Destination;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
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

    final StoreHost host;
    final StoreCatalog catalog;
    final DurableNames names;
    final @Nullable TopicStore store;
    final StoreContext context;
    final DurableSurvey survey;
    final MeasuredLags lags;
    /** Completes when {@link #stop} has closed the files. */
    final CompletableFuture<Void> closed = new CompletableFuture<>();

    private final StateTable<KnownStore> announcements;
    private final StoreCalls calls;
    private final StoreClient client;
    private final @Nullable ClockHandshake handshake;
    private final @Nullable PurgeSync purgeSync;
    private final List<StoreRecorder> recorders = new ArrayList<>();
    private final Map<KnownStore, StoreRepair> repairs = new HashMap<>();
    private final boolean startedWithoutStores;
    private final long joinedNanos;
    private Optional<KnownStore> announcement;
    private boolean isTickScheduled;
    private boolean stopped;

    /**
     * Reads the group's files. Blocks.
     *
     * @throws OverlayException if the node lacks a state directory or the driver for its store
     */
    StoreService(DurableTopics.Wiring wiring, long joinedNanos, BooleanSupplier isIsolated) {
        Executor serial = new SerialExecutor(ListenerThreads.POOL);
        Executor fileExecutor = new SerialExecutor(ListenerThreads.POOL);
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

        this.announcements = wiring.tables().reservedTable(DurableTopics.TABLE, TopicCodec.cbor(KnownStore.class));
        this.catalog = new StoreCatalog(host, fileExecutor, joinedNanos);
        this.names = new DurableNames(host, fileExecutor);
        this.store = settings.patterns().isEmpty() ? null : open(host, StoreVolume.of(wiring.budget()), catalog);
        String address = TopicFilter.INTERNAL_PREFIX
                + Long.toHexString(ThreadLocalRandom.current().nextLong());
        // A node that no longer stores topics must announce that, or the other nodes would wait for its store.
        boolean mustAnnounce = store != null
                || catalog.all().stream().anyMatch(known -> known.node().equals(wiring.node()));
        this.announcement = mustAnnounce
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
                new ResponseSignatures(host, () -> announcement, store == null ? null : store.clock()));
        this.client = new VerifyingClient(host, wiring.verifier(), calls);
        this.context = new StoreContext(host, catalog, client, isIsolated, this::scheduleTick);
        this.survey = new DurableSurvey(context, names, store, wiring.queries(), wiring.responseBytesMax());
        this.handshake = store == null ? null : new ClockHandshake(context, store.clock());
        this.purgeSync = store == null ? null : new PurgeSync(context, store);
        this.lags = new MeasuredLags(host, names, survey::measureLag);
        this.startedWithoutStores = catalog.all().isEmpty();
        this.joinedNanos = joinedNanos;
        catalog.setOnline(announcement.stream().toList());
    }

    /** Returns the store ID to announce. A store that cannot be opened keeps its last ID, because its messages may yet become readable. */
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
                                && host.listedStores().storesAllOf(other, new TopicFilter(pattern).key())));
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

    void start() {
        announcements.onChange(_ -> host.loop().execute(this::storesChanged));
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

    void packetReturned(byte[] head) {
        host.loop().execute(() -> calls.packetReturned(head));
    }

    private void announce() {
        announcement.ifPresent(own -> announcements.put(own).exceptionally(failure -> {
            LOG.warn("cannot announce this node's store of durable topics: {}", failure.getMessage());
            return Done.getInstance();
        }));
    }

    /** Handles the list of stores that a child in the tree has sent, and returns this node's list, encoded. */
    CompletableFuture<byte[]> exchangeWithChild(byte[] childStores, int bytesMax) {
        return CompletableFuture.supplyAsync(
                () -> {
                    // A child's list can be stale, so import it only if this node has just started and knew no stores.
                    if (startedWithoutStores
                            && childStores.length > 0
                            && !host.hasElapsed(host.settings().storeWait(), joinedNanos)) {
                        importStoreList("a child", childStores);
                    }
                    Optional.ofNullable(handshake).ifPresent(ClockHandshake::onStoresListed);
                    return catalog.export(bytesMax);
                },
                host.loop());
    }

    CompletableFuture<Void> learnFromParent(String parent, byte[] stores) {
        return CompletableFuture.runAsync(
                () -> runGuarded(() -> {
                    List<KnownStore> known = importStoreList(parent, stores);
                    Optional.ofNullable(handshake)
                            .ifPresent(clockHandshake -> clockHandshake.onStoresListedByParent(known));
                }),
                host.loop());
    }

    private List<KnownStore> importStoreList(String from, byte[] stores) {
        List<KnownStore> learned = List.of();
        try {
            learned = catalog.importStores(stores);
        } catch (IOException e) {
            LOG.warn("ignoring the storing nodes that {} knows: {}", from, e.toString());
        }
        storesChanged();
        return learned;
    }

    private void storesChanged() {
        if (!stopped) {
            catalog.setOnline(Stream.concat(
                            announcements.all().stream()
                                    .filter(entry -> entry.alive()
                                            && entry.member()
                                                    .equals(entry.value().node()))
                                    .map(MemberValue::value),
                            announcement.stream())
                    .toList());
            Optional.ofNullable(purgeSync).ifPresent(PurgeSync::tick);
            context.storesChanged();
            Optional.ofNullable(handshake).ifPresent(ClockHandshake::tick);
        }
    }

    /** Call only on the loop. */
    void scheduleTick() {
        if (!isTickScheduled) {
            isTickScheduled = true;
            CompletableFuture.delayedExecutor(TICK.toMillis(), TimeUnit.MILLISECONDS, host.loop())
                    .execute(() -> {
                        isTickScheduled = false;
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
                scheduleTick();
            }
        }
    }

    private void maintain(TopicStore ownStore) {
        ownStore.tick();
        Optional.ofNullable(purgeSync).ifPresent(PurgeSync::tick);
        recorders.forEach(StoreRecorder::tick);
        Optional.ofNullable(handshake).ifPresent(ClockHandshake::tick);
        List<KnownStore> peers = catalog.sharingTopicsWith(host.settings().patterns()).stream()
                .filter(peer -> peer.online() && !peer.node().equals(host.node()))
                .toList();
        repairs.keySet().retainAll(peers);
        peers.forEach(peer ->
                repairs.computeIfAbsent(peer, _ -> startRepair(ownStore, peer)).tick());
        ownStore.setPeerProgress(peerProgress());
    }

    /**
     * Announces a changed store ID. Otherwise a subscription would read the new database under the former ID, and later
     * report that store as lost.
     */
    private void announceId(long id) {
        if (announcement.orElseThrow().id() != id) {
            announcement = announcement.map(known -> known.withId(id));
            storesChanged();
            announce();
        }
    }

    private StoreRepair startRepair(TopicStore ownStore, KnownStore peer) {
        if (peer.disagreesWith(host.settings())) {
            LOG.warn(
                    "node {} stores the same topics with other rules in banyan.topic.durable-retention, so some messages will have fewer copies; give all stores the same rules",
                    peer.node());
        }
        return new StoreRepair(host, ownStore, client, peer);
    }

    private PeerProgress peerProgress() {
        // Until discovery is over, there may be unknown peers, so copiedFromAll is 0.
        long copiedFromResponsive = Long.MAX_VALUE;
        long copiedFromAll = context.isDiscoveryOver(joinedNanos) ? Long.MAX_VALUE : 0;
        for (KnownStore peer : catalog.sharingTopicsWith(host.settings().patterns())) {
            if (!peer.node().equals(host.node())) {
                StoreRepair repair = repairs.get(peer);
                long copied = repair == null ? 0 : repair.marksCopiedUpTo();
                copiedFromAll = Math.min(copiedFromAll, copied);
                copiedFromResponsive =
                        context.isResponsive(peer) ? Math.min(copiedFromResponsive, copied) : copiedFromResponsive;
            }
        }
        return new PeerProgress(copiedFromResponsive, copiedFromAll);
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
}

package dev.banyan.overlay.topicstore;

import dev.banyan.overlay.MemberValue;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.StateTable;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.listener.ListenerThreads;
import dev.banyan.overlay.listener.SerialExecutor;
import dev.banyan.overlay.live.LiveStreams;
import dev.banyan.overlay.live.core.StreamId;
import dev.banyan.overlay.live.core.TopicFilter;
import dev.banyan.overlay.state.QueryService;
import dev.banyan.overlay.state.Tables;
import dev.banyan.overlay.state.core.StateMessage;
import dev.banyan.overlay.status.DurableReport;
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
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The durable topics of one group on this node. A node that does not use them runs no timer and does not load the storage library. Any thread. */
public final class DurableTopics {
    private static final Logger LOG = LoggerFactory.getLogger(DurableTopics.class);
    private static final String TABLE = Tables.RESERVED + "topic-stores";
    private static final String QUERY = StateMessage.Asked.TO_ROOT + "topic-stores";
    private static final Duration TICK = Duration.ofMillis(200);
    private static final Duration DISCOVERY_TIMEOUT = Duration.ofSeconds(2);

    /**
     * The collaborators.
     *
     * @param directory for this group's files; empty without a state directory
     * @param responseBytesMax of a response to a query
     * @param awaitsContact whether the node has seeds and has not met another member
     */
    public record Wiring(
            String node,
            Optional<Path> directory,
            DurableSettings settings,
            LiveStreams streams,
            Tables tables,
            QueryService queries,
            int responseBytesMax,
            LongSupplier nanoClock,
            BooleanSupplier awaitsContact) {}

    private final StoreHost host;
    private final QueryService queries;
    private final StateTable<KnownStore> table;
    private final StoreCatalog catalog;
    private final DurableNames names;
    private final @Nullable TopicStore store;
    private final Optional<KnownStore> self;
    private final StoreCalls calls;
    private final StoreContext context;
    private final DurableSurvey survey;
    private final List<StoreRecorder> recorders = new ArrayList<>();
    private final Map<KnownStore, StoreRepair> repairs = new HashMap<>();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private boolean ticking;
    private boolean stopped;

    /**
     * Reads the group's files. Blocks.
     *
     * @throws OverlayException if the store cannot be opened
     */
    public DurableTopics(Wiring wiring) {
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
                System::currentTimeMillis);
        this.queries = wiring.queries();
        this.table = wiring.tables().reserved(TABLE, TopicCodec.cbor(KnownStore.class));
        this.catalog = new StoreCatalog(host, files);
        this.names = new DurableNames(host, files);
        this.store = settings.patterns().isEmpty() ? null : open(host);
        String address = TopicFilter.INTERNAL_PREFIX
                + Long.toHexString(ThreadLocalRandom.current().nextLong());
        // A node that has stopped storing says so, or the others would wait for it.
        boolean advertises = store != null
                || catalog.all().stream().anyMatch(known -> known.node().equals(wiring.node()));
        this.self = advertises
                ? Optional.of(new KnownStore(
                        wiring.node(),
                        store == null ? 0 : store.id(),
                        address,
                        settings.patterns(),
                        settings.maxAge().toMillis(),
                        0))
                : Optional.empty();
        this.calls = new StoreCalls(host, catalog, address, store);
        this.context = new StoreContext(host, catalog, calls, wiring.awaitsContact(), this::startTicks);
        this.survey = new DurableSurvey(context, names, store, queries, wiring.responseBytesMax());
        // A child's list can be stale, so only a node that has just started without one takes it.
        boolean blank = catalog.all().isEmpty();
        long startedNanos = host.nanos();
        queries.respondTo(
                QUERY,
                childStores -> CompletableFuture.supplyAsync(
                        () -> {
                            if (blank
                                    && childStores.length > 0
                                    && !host.hasElapsed(settings.storeWait(), startedNanos)) {
                                learn("a child", childStores);
                            }
                            return catalog.export(wiring.responseBytesMax());
                        },
                        host.loop()));
        catalog.online(self.stream().toList());
    }

    private static TopicStore open(StoreHost host) {
        try {
            return TopicStore.open(host);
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
    public void start() {

        table.onChange(change -> host.loop().execute(this::storesChanged));
        host.loop().execute(() -> {
            if (store != null) {
                for (String pattern : host.settings().patterns()) {
                    recorders.add(new StoreRecorder(host, store, new TopicFilter(pattern)));
                }
            }
            tick();
            self.ifPresent(own -> table.put(own).exceptionally(failure -> {
                LOG.warn("cannot announce this node's store of durable topics: {}", failure.getMessage());
                return Done.getInstance();
            }));
        });
    }

    /** Exchanges the known stores, including offline ones, with a new parent. The result never fails. */
    public CompletionStage<Boolean> discover(String parent) {
        CompletableFuture<Boolean> answered = new CompletableFuture<>();
        try {
            queries.poll(
                            QUERY,
                            catalog::export,
                            DISCOVERY_TIMEOUT,
                            Optional.of(parent),
                            answer -> host.loop().execute(() -> {
                                learn(
                                        parent,
                                        answer.value()
                                                .map(value -> value.bytes())
                                                .orElse(new byte[0]));
                                answered.complete(true);
                            }))
                    .thenRunAsync(() -> answered.complete(false), host.loop());
        } catch (OverlayException left) {
            answered.complete(false);
        }
        return answered;
    }

    private void learn(String from, byte[] stores) {
        try {
            catalog.learn(stores);
        } catch (IOException e) {
            LOG.warn("ignoring the storing nodes that {} knows: {}", from, e.toString());
        }
        storesChanged();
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
            context.storesChanged();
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
        recorders.forEach(StoreRecorder::tick);
        List<KnownStore> peers = catalog.all().stream()
                .filter(peer -> peer.online()
                        && !peer.node().equals(host.node())
                        && host.settings().patterns().stream()
                                .anyMatch(pattern -> peer.storesAnyOf(new TopicFilter(pattern).key())))
                .toList();
        repairs.keySet().retainAll(peers);
        peers.forEach(peer -> repairs.computeIfAbsent(peer, any -> new StoreRepair(host, own, calls, peer))
                .tick());
    }

    /** Subscribes, unless live streams alone serve the request. */
    public Optional<StoredSubscription> subscribe(ReplayRequest request) {
        boolean usesStores = request.needsStore()
                || (!request.start().isLatest() && !catalog.of(request.key()).isEmpty());
        return usesStores ? Optional.of(new StoredSubscription(context, names, request)) : Optional.empty();
    }

    /** Returns the stored acknowledgements of a publisher, which {@code callbacks} completes. */
    public StoredAcks acknowledgements(StreamId stream, int copies, Duration timeout, Executor callbacks) {
        return new StoredAcks(context, StreamKey.of(stream), copies, timeout, callbacks);
    }

    /** Asks the members what they store, and for their durable subscribers. */
    public CompletionStage<DurableReport> report(Collection<String> members) {
        return survey.ask(members);
    }

    /** Deletes a durable name of this node, and returns whether it existed. Fails while it is in use. */
    public CompletionStage<Boolean> delete(String name) {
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

    /** Ends all work, because the node has left the group. Idempotent. */
    @SuppressWarnings("FutureReturnValueIgnored") // closing the store does not fail
    public CompletableFuture<Void> stop() {
        host.loop().execute(() -> {
            if (!stopped) {
                stopped = true;
                context.stop();
                CompletableFuture<Void> storeClosed =
                        store == null ? CompletableFuture.completedFuture(null) : store.close();
                names.saveAll(() -> storeClosed.thenRun(() -> closed.complete(null)));
            }
        });
        return closed;
    }
}

package dev.banyan.overlay.topic.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.live.core.TopicFilter;
import dev.banyan.overlay.net.security.MessageSignatures;
import dev.banyan.overlay.topic.signing.TopicPermissions;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Nodes with the real objects of durable topics, on one thread and in simulated time. Requests, disks and live streams have random delays, so messages reach
 * each store in another order. Wall clocks are wrong by up to an hour.
 */
final class SimulatedStores implements AutoCloseable {

    static final String KEY = new TopicFilter("orders.>").key();
    static final long MILLIS = 1_000_000;

    private static final long TICK_NANOS = 200 * MILLIS;

    private record Event(long nanos, long order, Runnable task) {}

    /** A receiver of the live streams. Each stream reaches it in order, but independently of the others. */
    final class Tap {
        private final Map<StreamKey, Long> dueNanos = new HashMap<>();
        private final BiConsumer<StreamKey, Chunk> receiver;

        /** It first gets what is retained, one stream after the other. */
        Tap(BiConsumer<StreamKey, Chunk> receiver) {
            this.receiver = receiver;
            taps.add(this);
            retained.forEach((stream, last) -> send(stream, StoreRig.chunk(1, last)));
        }

        private void send(StreamKey stream, Chunk chunk) {
            long delay = random.nextInt(4) == 0 ? random.nextLong(400 * MILLIS) : random.nextLong(3 * MILLIS);
            long due = dueNanos.merge(stream, nanos + delay, Math::max);
            after(due - nanos, () -> {
                if (taps.contains(this)) {
                    receiver.accept(stream, chunk);
                }
            });
        }

        void close() {
            taps.remove(this);
        }
    }

    /** One run of a node. */
    final class Node {
        final StoreContext context;
        long requests;
        private final Map<KnownStore, StoreRepair> repairs = new HashMap<>();
        private TopicStore store;
        private ClockHandshake handshake;
        private KnownStore known;
        private Tap tap;
        private boolean down;

        private Node(String name) {
            long skewMillis = 1_800_000_000_000L + random.nextLong(-3_600_000, 3_600_000);
            StoreHost host = new StoreHost(
                    name,
                    Optional.of(directory.resolve(name)),
                    new DurableSettings(
                            List.of("orders.>"),
                            Duration.ofDays(7),
                            1 << 30,
                            StoreRig.STORE_WAIT,
                            StoreRig.OUTAGE_MAX,
                            List.of()),
                    null,
                    task -> unlessDown(0, task),
                    task -> unlessDown(random.nextLong(8 * MILLIS), task),
                    () -> nanos,
                    () -> nanos / MILLIS + skewMillis,
                    "",
                    TopicPermissions.NONE,
                    MessageSignatures.none());
            context = new StoreContext(
                    host, new StoreCatalog(host, unsaved -> {}, nanos), this::ask, () -> false, () -> {});
            tick();
        }

        private void unlessDown(long delayNanos, Runnable task) {
            after(delayNanos, () -> {
                if (!down) {
                    task.run();
                }
            });
        }

        private void ask(KnownStore to, StoreMessage request, Consumer<StoreMessage> response) {
            requests++;
            AtomicBoolean answered = new AtomicBoolean();
            Consumer<StoreMessage> once = answer -> {
                if (!answered.getAndSet(true)) {
                    response.accept(answer);
                }
            };
            Node target = nodes.get(to.node());
            if (target != null && to.equals(target.known)) {
                target.unlessDown(
                        latency(),
                        () -> target.store.serve(request, answer -> {
                            assertThat(answer.isValidResponseTo(request))
                                    .as("%s answers %s", answer, request)
                                    .isTrue();
                            unlessDown(latency(), () -> once.accept(answer));
                        }));
            }
            unlessDown(5000 * MILLIS, () -> once.accept(new StoreMessage.Failed("it does not respond")));
        }

        private void tick() {
            context.tick();
            if (store != null) {
                store.tick();
                handshake.tick();
                List<KnownStore> peers = context.catalog.all().stream()
                        .filter(peer -> repairing && peer.online() && !peer.equals(known))
                        .toList();
                repairs.keySet().retainAll(peers);
                peers.forEach(peer -> repairs.computeIfAbsent(
                                peer, any -> new StoreRepair(context.host, store, context.client, peer))
                        .tick());
            }
            unlessDown(TICK_NANOS, this::tick);
        }
    }

    final Random random;
    long nanos;

    private final Path directory;
    private final Queue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::nanos).thenComparingLong(Event::order));
    private final Map<String, Node> nodes = new TreeMap<>();
    private final Map<String, Sqlite> connections = new TreeMap<>();
    private final Map<StreamKey, Long> retained = new LinkedHashMap<>();
    private final Set<Tap> taps = new LinkedHashSet<>();
    private long eventCount;
    private boolean repairing = true;

    SimulatedStores(Path directory, long seed) {
        this.directory = directory;
        this.random = new Random(seed);
    }

    private long latency() {
        return random.nextLong(random.nextInt(8) == 0 ? 60 * MILLIS : 2 * MILLIS);
    }

    void after(long delayNanos, Runnable task) {
        events.add(new Event(nanos + delayNanos, eventCount++, task));
    }

    void run(Duration time) {
        long end = nanos + time.toNanos();
        while (!events.isEmpty() && events.element().nanos() <= end) {
            Event event = events.remove();
            nanos = event.nanos();
            event.task().run();
        }
        nanos = end;
    }

    Node start(String name) {
        Node node = new Node(name);
        nodes.put(name, node);
        announce();
        return node;
    }

    /** Starts a store with the file that it had, and with another wall clock. */
    void startStore(String name) throws Exception {
        Node node = start(name);
        StoreHost host = node.context.host;
        StoreVolume volume = any -> StoreVolume.Space.UNLIMITED;
        StoreFile file = new StoreFile(host, directory.resolve(name + ".db"), volume, () -> false);
        file.open();
        file.connection().executeScript("PRAGMA synchronous = OFF");
        connections.put(name, file.connection());
        node.store = new TopicStore(host, file, volume);
        node.handshake = new ClockHandshake(node.context, node.store.clock());
        node.known = new KnownStore(
                name,
                node.store.id(),
                TopicFilter.INTERNAL_PREFIX + name + eventCount,
                List.of("orders.>"),
                Long.MAX_VALUE,
                0,
                KnownStore.PROTOCOL,
                0);
        announce();
        node.handshake.onStoresListed();
        node.tap = new Tap((stream, chunk) -> node.handshake.submit(
                stream, () -> node.store.write(List.of(StoreUpdate.ofChunk(stream, chunk)), synced -> {})));
    }

    TopicStore store(String name) {
        return nodes.get(name).store;
    }

    Sqlite connection(String name) {
        return connections.get(name);
    }

    /** Stops a node without the others noticing. */
    void freeze(String name) {
        nodes.get(name).down = true;
    }

    void stopRepairs() {
        repairing = false;
        run(Duration.ofSeconds(1));
    }

    void kill(String name) throws SQLException {
        Node node = nodes.remove(name);
        node.down = true;
        node.tap.close();
        connections.remove(name).close();
        announce();
    }

    private void announce() {
        List<KnownStore> online = nodes.values().stream()
                .map(node -> node.known)
                .filter(Objects::nonNull)
                .toList();
        for (Node node : nodes.values()) {
            node.context.catalog.setOnline(online);
            node.context.storesChanged();
        }
    }

    /** Returns the number of the new message. */
    long publish(StreamKey stream) {
        long number = retained.merge(stream, 1L, Long::sum);
        taps.forEach(tap -> tap.send(stream, StoreRig.chunk(number, number)));
        return number;
    }

    @Override
    public void close() throws SQLException {
        for (Sqlite sql : connections.values()) {
            sql.close();
        }
    }
}

package dev.banyan.overlay.topic.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.PublisherId;
import dev.banyan.overlay.engine.live.LiveStreams;
import dev.banyan.overlay.engine.live.MessageFormat;
import dev.banyan.overlay.engine.live.core.TopicFilter;
import dev.banyan.overlay.net.security.MessageSignatures;
import dev.banyan.overlay.topic.signing.TopicPermissions;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Real stores of {@code orders.>} on one thread, with a manual clock and direct calls in place of the network. */
final class StoreRig implements AutoCloseable {
    static final Duration MAX_AGE = Duration.ofHours(1);
    static final Duration STORE_WAIT = Duration.ofMinutes(10);
    static final Duration OUTAGE_MAX = Duration.ofSeconds(90);
    static final int MAX_BYTES = 1 << 20;

    final StoreContext context;
    final Map<String, Path> files = new TreeMap<>();
    final Map<String, Sqlite> connections = new TreeMap<>();
    final Map<String, MessageDatabase> databases = new TreeMap<>();
    private final Map<String, TopicStore> stores = new TreeMap<>();
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final Path directory;
    private long millis = 1_000_000;
    private long wallOffsetMillis;

    StoreRig(Path directory, String... rules) throws Exception {
        this(directory, TopicPermissions.NONE, rules);
    }

    StoreRig(Path directory, TopicPermissions permissions, String... rules) throws Exception {
        this.directory = directory;
        StoreHost host = new StoreHost(
                "self",
                Optional.of(directory),
                new DurableSettings(
                        List.of("orders.>"),
                        MAX_AGE,
                        MAX_BYTES,
                        STORE_WAIT,
                        OUTAGE_MAX,
                        Stream.of(rules)
                                .map(rule -> RetentionRule.parse(rule, MAX_AGE, 1))
                                .toList()),
                null,
                tasks::add,
                tasks::add,
                () -> millis * 1_000_000,
                () -> millis + wallOffsetMillis,
                "",
                permissions,
                MessageSignatures.none());
        context = new StoreContext(
                host,
                new StoreCatalog(host, unsaved -> {}, host.nanos()),
                (store, request, response) -> stores.get(store.node()).serve(request, answer -> {
                    assertThat(answer.isValidResponseTo(request)).isTrue();
                    response.accept(answer);
                }),
                () -> false,
                () -> {});
        erase("a");
        erase("b");
        online("a", "b");
    }

    void erase(String node) throws Exception {
        if (connections.containsKey(node)) {
            connections.get(node).close();
        }
        files.put(node, Files.createTempFile(directory, "with ?#% " + node, ".db"));
        StoreVolume volume = any -> StoreVolume.Space.UNLIMITED;
        StoreFile file = new StoreFile(context.host, files.get(node), volume, () -> false);
        file.open();
        file.connection().executeScript("PRAGMA synchronous = OFF");
        connections.put(node, file.connection());
        databases.put(node, file.database());
        stores.put(node, new TopicStore(context.host, file, volume));
    }

    MessageDatabase open(Sqlite sql) throws Exception {
        return new MessageDatabase(
                sql, context.host.settings(), new StoreClock(context.host.nanoClock(), context.host.millisClock()));
    }

    StoreRecorder recorder(String node, LiveStreams streams) {
        StoreHost host = context.host;
        return new StoreRecorder(
                new StoreHost(
                        node,
                        host.directory(),
                        host.settings(),
                        streams,
                        host.loop(),
                        host.blockingExecutor(),
                        host.nanoClock(),
                        host.millisClock(),
                        "",
                        TopicPermissions.NONE,
                        MessageSignatures.none()),
                stores.get(node),
                (stream, write) -> write.run(),
                new TopicFilter("orders.>"));
    }

    void interrupt(String node) {
        stores.get(node).recordInterruption();
    }

    private KnownStore known(String node) {
        return new KnownStore(
                node,
                stores.get(node).id(),
                TopicFilter.INTERNAL_PREFIX + node,
                List.of("orders.>"),
                MAX_AGE.toMillis(),
                0,
                KnownStore.PROTOCOL,
                0);
    }

    void online(String... nodes) {
        context.catalog.setOnline(Stream.of(nodes).map(this::known).toList());
        context.storesChanged();
    }

    static StreamKey stream(int number) {
        return new StreamKey("orders.eu", new PublisherId("p", 1, number));
    }

    static Chunk chunk(long first, long last) {
        return chunk(first, last, 0);
    }

    /** The publication time of each message is its number. */
    static Chunk chunk(long first, long last, int bodyBytes) {
        ByteBuffer bytes = ByteBuffer.allocate((int) (last - first + 1) * (MessageFormat.HEADER_BYTES + bodyBytes));
        LongStream.rangeClosed(first, last)
                .forEach(number -> bytes.putInt(bodyBytes).putLong(number).put(new byte[bodyBytes]));
        return new Chunk(first, last, last, 0, bytes.array());
    }

    void store(String node, int stream, Chunk chunk) {
        write(node, List.of(StoreUpdate.ofChunk(stream(stream), chunk)));
    }

    void write(String node, List<StoreUpdate> updates) {
        stores.get(node).write(updates, synced -> {});
        run();
    }

    void repair(String node, String peer) {
        StoreRepair repair = new StoreRepair(context.host, stores.get(node), context.client, known(peer));
        repair.tick();
        pass(Duration.ofSeconds(1));
        repair.tick();
        run();
    }

    /** Moves only the wall clock. */
    void jumpClock(Duration time) {
        wallOffsetMillis += time.toMillis();
    }

    void pass(Duration time) {
        run();
        millis += time.toMillis();
        stores.values().forEach(TopicStore::tick);
        run();
        context.tick();
        run();
    }

    void run() {
        run(Integer.MAX_VALUE);
    }

    void run(int steps) {
        for (int i = 0; i < steps && !tasks.isEmpty(); i++) {
            tasks.remove().run();
        }
    }

    @Override
    public void close() throws SQLException {
        for (Sqlite sql : connections.values()) {
            sql.close();
        }
    }
}

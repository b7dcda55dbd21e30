package dev.banyan.overlay.topic.store;

import static dev.banyan.overlay.topic.store.SimulatedStores.KEY;
import static dev.banyan.overlay.topic.store.SimulatedStores.MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.ListenOptions;
import dev.banyan.overlay.PublisherId;
import dev.banyan.overlay.engine.live.MessageFormat;
import dev.banyan.overlay.engine.live.core.GapReason;
import dev.banyan.overlay.engine.live.core.SlowPolicy;
import dev.banyan.overlay.engine.live.core.StartAt;
import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.overlay.engine.live.core.StreamPosition;
import dev.banyan.tree.Cases;
import io.netty.buffer.ByteBuf;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The promise that a replay keeps the order that publishers saw, with skewed clocks, slow subscribers, and stores that restart, join and leave. */
@Tag("long")
class ReplayOrderSimulationTest {

    private static final ListenOptions ALL = ListenOptions.after(Map.of());

    private record Message(StreamKey stream, long number) {}

    private final Map<Message, Long> publishedNanos = new HashMap<>();
    private final Map<Message, Long> acknowledgedNanos = new HashMap<>();
    private final Map<StreamKey, StoredAcks> acks = new HashMap<>();
    private final List<Reader> readers = new ArrayList<>();

    @TempDir
    Path directory;

    private SimulatedStores world;
    private List<SimulatedStores.Node> clients;
    private boolean publishing = true;

    static LongStream seeds() {
        return Cases.seedStream(40);
    }

    @AfterEach
    void close() throws SQLException {
        world.close();
    }

    /** A subscription that takes a few messages at a time. */
    private final class Reader extends IgnoringListener {
        final List<Message> delivered = new ArrayList<>();
        final long startedNanos = world.nanos;
        final ReadPosition position;
        String cursor;

        private final StreamMerger merger;
        private final SimulatedStores.Tap tap;
        private final long pauseNanos = world.random.nextLong(1, 60) * MILLIS;
        private long bytes;
        private boolean stopped;

        Reader(ListenOptions options, Function<ReplayRequest, ReadPosition> start) {
            ReplayRequest request = new ReplayRequest(KEY, options, new StartAt(1), SlowPolicy.DEMOTE, 200, this);
            position = start.apply(request);
            cursor = options.cursor().orElse(null);
            merger = new StreamMerger(clients.get(0).context, position, request, request.start(), () -> {});
            tap = world.new Tap(merger::received);
            merger.ready();
            readers.add(this);
            work();
        }

        private void work() {
            if (!stopped) {
                merger.grant(bytes + 3L * MessageFormat.HEADER_BYTES);
                merger.tick();
                world.after(pauseNanos, this::work);
            }
        }

        Reader stop() {
            stopped = true;
            tap.close();
            merger.cancel();
            return this;
        }

        @Override
        public void delivered(StreamId stream, ByteBuf content) {
            bytes += content.readableBytes();
            while (content.isReadable()) {
                Message message = new Message(
                        StreamKey.of(stream), content.skipBytes(Integer.BYTES).readLong());
                delivered.add(message);
                position.find(message.stream().publisher()).acknowledge(message.number());
            }
        }

        @Override
        public void cursorMoved(String moved) {
            cursor = moved;
        }

        @Override
        public void gap(StreamId stream, StreamPosition resume, GapReason reason) {
            throw new AssertionError("a gap in " + stream + " up to " + resume);
        }
    }

    private void start(long seed) throws Exception {
        world = new SimulatedStores(directory, seed);
        clients = List.of(world.start("p"), world.start("q"));
        world.startStore("a");
        world.startStore("b");
        for (int chain = 0; chain < 2; chain++) {
            publish();
        }
    }

    /** Publishes through any node, and again as soon as one store has acknowledged the message. */
    private void publish() {
        int number = world.random.nextInt(1, 9) + (int) (world.nanos / (500 * MILLIS));
        StoreContext node = clients.get(number % 2).context;
        StreamKey stream = new StreamKey("orders." + number % 3, new PublisherId(node.host.node(), 1, number));
        Message message = new Message(stream, world.publish(stream));
        publishedNanos.put(message, world.nanos);
        CompletableFuture<Integer> copies = new CompletableFuture<>();
        acks.computeIfAbsent(stream, any -> new StoredAcks(node, stream, 1, Duration.ofMinutes(1), Runnable::run))
                .await(message.number(), message.number(), copies);
        var _ = copies.thenRun(() -> {
            acknowledgedNanos.put(message, world.nanos);
            world.after(1, () -> {
                if (publishing) {
                    publish();
                }
            });
        });
    }

    private void runAWhile() {
        world.run(Duration.ofMillis(world.random.nextInt(300, 2000)));
    }

    private void settle() {
        publishing = false;
        world.run(Duration.ofSeconds(30));
    }

    private Reader replay() {
        return new Reader(ALL, ReplayRequest::newPosition);
    }

    /** Returns the messages that followed one that was published after their acknowledgement, although that preceded the subscription. */
    private List<Message> overtaken(Reader reader) {
        List<Message> overtaken = new ArrayList<>();
        long latestPublished = 0;
        for (Message message : reader.delivered) {
            if (acknowledgedNanos.getOrDefault(message, Long.MAX_VALUE)
                    < Math.min(latestPublished, reader.startedNanos)) {
                overtaken.add(message);
            }
            latestPublished = Math.max(latestPublished, publishedNanos.get(message));
        }
        return overtaken;
    }

    private void assertOrder() {
        assertThat(acknowledgedNanos).hasSameSizeAs(publishedNanos).hasSizeGreaterThan(20);
        readers.forEach(reader -> assertThat(overtaken(reader)).isEmpty());
    }

    private void assertComplete(List<Message> delivered) {
        assertThat(delivered).containsExactlyInAnyOrderElementsOf(publishedNanos.keySet());
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aSlowNameThatReconnectsGetsEachMessageOnceAndInOrder(long seed) throws Exception {
        start(seed);
        ListenOptions named = ALL.withDurableName("n");
        Reader reader = new Reader(named, ReplayRequest::newPosition);
        for (int round = 0; round < 3; round++) {
            runAWhile();
            ReadPosition.Saved saved = reader.stop().position.toSaved();
            if (round == 1) {
                world.startStore("c");
            }
            runAWhile();
            reader = new Reader(named, any -> ReadPosition.restore(saved));
        }
        settle();

        assertOrder();
        assertComplete(readers.stream().flatMap(each -> each.delivered.stream()).toList());
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theOrderSurvivesRestartsAndTheReplacementOfEveryStore(long seed) throws Exception {
        start(seed);
        for (String store : List.of("a", "b")) {
            runAWhile();
            world.kill(store);
            runAWhile();
            world.startStore(store);
        }
        runAWhile();
        world.startStore("c");
        Reader early = replay();
        runAWhile();
        settle();
        world.kill("a");
        world.kill("b");
        Reader late = replay();
        settle();

        assertOrder();
        assertComplete(early.delivered);
        assertComplete(late.delivered);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aCursorSkipsOnlyWhatWasDelivered(long seed) throws Exception {
        start(seed);
        Reader reader = new Reader(ALL.withCursor(), ReplayRequest::newPosition);
        for (int round = 0; round < 4; round++) {
            runAWhile();
            reader.stop();
            runAWhile();
            reader = resume(reader);
        }
        settle();
        Reader last = resume(reader.stop());
        settle();

        assertOrder();
        assertComplete(readers.stream()
                .flatMap(each -> each.delivered.stream())
                .distinct()
                .toList());
        assertThat(last.delivered).isEmpty();
    }

    private Reader resume(Reader from) {
        return from.cursor == null
                ? new Reader(ALL.withCursor(), ReplayRequest::newPosition)
                : new Reader(
                        ALL.withCursor(from.cursor),
                        request -> request.newPosition().after(request.cursor().orElseThrow()));
    }
}

package dev.banyan.overlay.topic.store;

import static dev.banyan.overlay.topic.store.SimulatedStores.KEY;
import static dev.banyan.overlay.topic.store.StoreRig.chunk;
import static dev.banyan.overlay.topic.store.StoreRig.stream;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.ListenOptions;
import dev.banyan.overlay.PublisherId;
import dev.banyan.overlay.engine.live.core.SlowPolicy;
import dev.banyan.overlay.engine.live.core.StartAt;
import dev.banyan.overlay.engine.live.core.StreamId;
import io.netty.buffer.ByteBuf;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoredOrderTest {

    private static final Duration MOMENT = Duration.ofMillis(300);

    @TempDir
    Path directory;

    private SimulatedStores world;
    private SimulatedStores.Node client;

    @BeforeEach
    void start() throws Exception {
        world = new SimulatedStores(directory, 1);
        client = world.start("p");
        world.startStore("a");
        world.startStore("b");
        world.run(Duration.ofSeconds(11));
    }

    @AfterEach
    void close() throws SQLException {
        world.close();
    }

    private void write(String store, StreamKey stream, Chunk chunk) {
        world.store(store).write(List.of(StoreUpdate.ofChunk(stream, chunk)), synced -> {});
        world.run(Duration.ofMillis(20));
    }

    private CompletableFuture<Integer> storeOnlyOnA(int publisher) {
        CompletableFuture<Integer> copies = new CompletableFuture<>();
        write("a", stream(publisher), chunk(1, 1));
        new StoredAcks(client.context, stream(publisher), 1, Duration.ofMinutes(1), Runnable::run).await(1, 1, copies);
        return copies;
    }

    private <T> T access(String store, TopicStore.Access<T> access) {
        CompletableFuture<T> result = new CompletableFuture<>();
        world.store(store)
                .access(access, result::complete, cause -> result.completeExceptionally(new AssertionError(cause)));
        world.run(MOMENT);
        return result.getNow(null);
    }

    @Test
    void anAcknowledgementWaitsUntilTheOtherStoresWouldStampALaterMessageHigher() {
        world.stopRepairs();
        StoreClock ahead = world.store("a").clock();
        ahead.observe(ahead.next() + TimeUnit.HOURS.toMicros(1));
        long stamp = ahead.next();

        CompletableFuture<Long> other =
                storeOnlyOnA(1).thenApply(copies -> world.store("b").clock().next());
        world.run(MOMENT);

        assertThat(other.getNow(0L)).isGreaterThan(stamp);
    }

    @Test
    void aSilentStoreDelaysOnlyTheFirstAcknowledgement() {
        world.freeze("b");

        CompletableFuture<Integer> first = storeOnlyOnA(1);
        world.run(MOMENT);
        assertThat(first).isNotDone();
        world.run(ClockFence.WAIT_MAX);
        assertThat(first).isCompletedWithValue(1);

        for (int publisher = 2; publisher < 30; publisher++) {
            CompletableFuture<Integer> later = storeOnlyOnA(publisher);
            world.run(MOMENT);
            assertThat(later).isCompletedWithValue(1);
        }
    }

    @Test
    void aClockContinuesAfterARestartWithAnotherWallClock() throws Exception {
        world.kill("b");
        StoreClock clock = world.store("a").clock();
        clock.observe(clock.next() + TimeUnit.DAYS.toMicros(1));
        world.run(Duration.ofSeconds(15));
        long before = clock.next();

        world.kill("a");
        world.startStore("a");

        assertThat(world.store("a").clock().next()).isGreaterThan(before);
    }

    /** Returns the position of a subscription to the last values, once it is fixed. */
    private CompletableFuture<ReadPosition> lastValues() {
        ReadPosition position = new ReadPosition(KEY, StoreMessage.ANY_TIME, Map.of());
        CompletableFuture<ReadPosition> fixed = new CompletableFuture<>();
        BacklogSkipper baseline = new BacklogSkipper(client.context, position, true, () -> fixed.complete(position));
        for (int tick = 0; tick < 100; tick++) {
            world.after(tick * 200L * SimulatedStores.MILLIS, baseline::advance);
        }
        return fixed;
    }

    private static List<StreamKey> wanted(CompletableFuture<ReadPosition> position) {
        assertThat(position).isDone();
        return position.join().bookmarks().stream()
                .filter(mark -> mark.processedUpTo < mark.highestKnown)
                .map(mark -> mark.stream)
                .toList();
    }

    @Test
    void theLastValueIsTheLastInTheStoredOrderWhateverItsTimeAndAlthoughAStoreGotItEarly() {
        world.stopRepairs();
        write("a", stream(1), chunk(1, 9));
        write("a", stream(2), chunk(1, 1));
        write("b", stream(2), chunk(1, 1));
        write("b", stream(1), chunk(1, 9));

        CompletableFuture<ReadPosition> position = lastValues();
        world.run(MOMENT);

        assertThat(wanted(position)).containsExactly(stream(2));
    }

    @Test
    void aStoreThatIsOnlineAndKeepsFailingBlocksNoNewSubscription() {
        write("a", stream(1), chunk(1, 1));
        world.freeze("b");

        CompletableFuture<ReadPosition> position = lastValues();
        world.run(StoreContext.REPLAY_WAIT_MAX.plusSeconds(2));

        assertThat(wanted(position)).containsExactly(stream(1));
    }

    @Test
    void anIdleSubscriptionStopsAskingTheStoresUntilAMessageArrives() {
        ReplayRequest request = new ReplayRequest(
                KEY, ListenOptions.after(Map.of()), new StartAt(1), SlowPolicy.DEMOTE, 100, new IgnoringListener());
        StreamMerger merger =
                new StreamMerger(client.context, request.newPosition(), request, request.start(), () -> {});
        IntConsumer wait = seconds -> IntStream.range(0, seconds).forEach(second -> {
            merger.tick();
            world.run(Duration.ofSeconds(1));
        });
        merger.grant(Long.MAX_VALUE);
        merger.ready();
        wait.accept(220);
        long settled = client.requests;

        wait.accept(400);
        assertThat(client.requests).isEqualTo(settled);

        merger.received(stream(1), chunk(1, 1));
        wait.accept(60);
        assertThat(client.requests).as("one listing of each store").isEqualTo(settled + 2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anIdleSubscriptionGetsAnEarlierMessageThatAStoreReceivesOrWritesLate(boolean diskFull) throws SQLException {
        List<StreamId> heard = new ArrayList<>();
        IgnoringListener listener = new IgnoringListener() {
            @Override
            public void delivered(StreamId stream, ByteBuf bytes) {
                heard.add(stream);
            }
        };
        ReplayRequest request =
                new ReplayRequest(KEY, ListenOptions.after(Map.of()), new StartAt(1), SlowPolicy.DEMOTE, 100, listener);
        StreamMerger merger =
                new StreamMerger(client.context, request.newPosition(), request, request.start(), () -> {});
        merger.grant(Long.MAX_VALUE);
        merger.ready();

        for (int second = 0; second < 400; second += 2) {
            if (second == 60) {
                world.connection("a").executeScript("PRAGMA max_page_count = " + (diskFull ? 1 : 1000));
                write("a", stream(1), chunk(1, 1, 100_000));
            } else if (second == 300) {
                assertThat(heard).hasSize(diskFull ? 0 : 1);
                world.connection("a").executeScript("PRAGMA max_page_count = 1000");
            }
            merger.tick();
            world.run(Duration.ofSeconds(2));
        }

        assertThat(heard).containsExactly(stream(1).toStreamId());
    }

    @ParameterizedTest
    @ValueSource(strings = {"orders.config", "\0orders.config.>", "\0*.config"})
    void oneRequestReadsATopicHoweverManyPublishersOtherTopicsHave(String key) {
        world.stopRepairs();
        List<StoreUpdate> others = IntStream.rangeClosed(1, 1100)
                .mapToObj(number -> StoreUpdate.ofChunk(stream(number), chunk(1, 1)))
                .toList();
        world.store("a").write(others, synced -> {});
        for (String topic : List.of("orders.config", "orders.config.é")) {
            write("a", new StreamKey(topic, new PublisherId("q", 1, topic.length())), chunk(1, 1));
        }
        StoreMessage.ListStreams list =
                new StoreMessage.ListStreams(List.of(key), 0, StoreMessage.ANY_TIME, Set.of(), false);

        StoreMessage.Page page = access("a", database -> database.list(list, 0, 0));
        StoreMessage.LogPage log = access("a", database -> database.readLog(new StoreMessage.ReadLog(list, 0, 0)));

        assertThat(List.of(page.more(), log.more())).containsOnly(false);
        assertThat(List.of(page.streams().size(), log.marks().size())).containsOnly(1);
    }

    private Sqlite version2() throws Exception {
        Path file = directory.resolve("released.db");
        try (InputStream stored = new GZIPInputStream(getClass().getResourceAsStream("messages-1.db.gz"))) {
            Files.copy(stored, file);
        }
        Sqlite sql = new Sqlite(file);
        sql.executeScript("""
            ALTER TABLE chunks ADD COLUMN checksum INTEGER; PRAGMA user_version = 2;
            DELETE FROM chunks; DELETE FROM streams;
            INSERT INTO streams (id, topic, node, life, number, revision, last, micros, expired) VALUES
                (1, 'orders.created', 'p', 1, 1, 9000, 3, 0, 0), (2, 'orders.paid', 'p', 1, 2, 8000, 5, 0, 4);
            INSERT INTO chunks (stream, first, last, stored) VALUES (1, 1, 1, 5), (2, 5, 5, 5), (1, 2, 2, 7);
            """);
        return sql;
    }

    @Test
    void aDatabaseOfVersion2GetsTheOrderInWhichItStoredItsChunks() throws Exception {
        try (Sqlite sql = version2()) {
            StoreSchema.migrate(sql);

            assertThat(new StoreLog(sql).marksAfter(List.of(KEY), 0, 10))
                    .map(mark -> mark.stream() + ":" + mark.last())
                    .containsExactly("2:4", "1:1", "2:5", "1:2", "1:3");
        }
    }

    @Test
    void aMigrationThatBreaksOffLeavesTheEarlierVersion() throws Exception {
        try (Sqlite sql = version2()) {
            sql.executeScript("PRAGMA max_page_count = " + (sql.queryLong("PRAGMA page_count") + 4));
            assertThatThrownBy(() -> StoreSchema.migrate(sql)).hasMessageContaining("full");
            assertThat(sql.queryLong("PRAGMA user_version")).isEqualTo(2);

            sql.executeScript("PRAGMA max_page_count = 1000");
            StoreSchema.migrate(sql);

            assertThat(sql.queryLong("SELECT count(*) FROM marks")).isEqualTo(5);
        }
    }
}

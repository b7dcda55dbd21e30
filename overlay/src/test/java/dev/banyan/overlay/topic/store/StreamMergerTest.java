package dev.banyan.overlay.topic.store;

import static dev.banyan.overlay.topic.store.StoreRig.chunk;
import static dev.banyan.overlay.topic.store.StoreRig.stream;
import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.ListenOptions;
import dev.banyan.overlay.engine.live.SubscriberListener;
import dev.banyan.overlay.engine.live.core.EndCause;
import dev.banyan.overlay.engine.live.core.GapReason;
import dev.banyan.overlay.engine.live.core.SlowPolicy;
import dev.banyan.overlay.engine.live.core.StartAt;
import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.overlay.engine.live.core.StreamPosition;
import dev.banyan.overlay.engine.live.core.TopicFilter;
import dev.banyan.tree.Cases;
import io.netty.buffer.ByteBuf;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class StreamMergerTest {
    private static final ListenOptions ALL = ListenOptions.after(Map.of());
    private static final Duration A_PASS = Duration.ofSeconds(20);

    private final List<String> heard = new ArrayList<>();
    private StoreRig rig;
    private ReadPosition position;
    private StreamMerger merger;
    private long heardBytes;
    private String pattern = ">";

    @BeforeEach
    void open(@TempDir Path directory) throws Exception {
        rig = new StoreRig(directory);
    }

    @AfterEach
    void close() throws Exception {
        rig.close();
    }

    private void subscribe(ListenOptions options) {
        subscribe(options, new StartAt(1), Long.MAX_VALUE);
    }

    /** A second call continues from the saved position of the first. */
    private void subscribe(ListenOptions options, StartAt start, long credit) {
        ReplayRequest request = new ReplayRequest(
                new TopicFilter(pattern).key(), options, start, SlowPolicy.DEMOTE, 100, new Listener());
        position = position == null ? request.newPosition() : ReadPosition.restore(position.toSaved());
        merger = new StreamMerger(rig.context, position, request, start, () -> {});
        merger.grant(credit);
        merger.ready();
        rig.run();
    }

    private void pass(Duration time) {
        rig.pass(time);
        merger.storesChanged();
        merger.tick();
        rig.run();
    }

    @Test
    void waitsForAnOfflineStoreWithoutDelayingOtherPublishers() {
        rig.store("b", 1, chunk(1, 1));
        rig.store("b", 3, chunk(1, 1));
        rig.store("a", 1, chunk(2, 2));
        rig.store("a", 2, chunk(1, 1));
        rig.online("a");
        subscribe(ALL);
        pass(StoreRig.STORE_WAIT.minusSeconds(1));
        assertThat(heard).containsExactly("2:1");

        rig.online("a", "b");
        pass(A_PASS);
        assertThat(heard).containsExactly("2:1", "1:1", "1:2", "3:1", "replayed");
    }

    /** Returns a stream of an unrestricted topic that a member has forged under the ID of a publisher of the restricted one. */
    private StreamKey subscribeToRestricted(Path directory) throws Exception {
        rig.close();
        rig = new StoreRig(directory, ListedStoresTest.permissions("from { \"orders.eu\" = [p] }"));
        subscribe(ALL);
        heard.clear();
        return new StreamKey("orders.open", stream(1).publisher());
    }

    @Test
    void aStreamOfAnotherTopicCannotContinueARestrictedOne(@TempDir Path directory) throws Exception {
        StreamKey forged = subscribeToRestricted(directory);
        merger.received(stream(1), chunk(1, 1));

        merger.received(forged, chunk(2, 2));
        rig.write("a", List.of(StoreUpdate.ofChunk(forged, chunk(1, 3))));
        pass(A_PASS);

        assertThat(heard).containsExactly("1:1");
    }

    @Test
    void aRestrictedStreamWhoseIdIsTakenIsReportedOnce(@TempDir Path directory) throws Exception {
        StreamKey forged = subscribeToRestricted(directory);
        merger.received(forged, chunk(1, 1));

        merger.received(stream(1), chunk(1, 1));
        merger.received(stream(1), chunk(2, 2));

        assertThat(heard).containsExactly("1:1", "interrupted");
    }

    @Test
    void aFinishedStreamOfAnotherTopicHidesNoRestrictedOne(@TempDir Path directory) throws Exception {
        StreamKey forged = subscribeToRestricted(directory);
        merger.received(forged, chunk(1, 1));
        merger.ended(forged, 0, EndCause.CLOSED);
        pass(A_PASS);
        position.compact(0, bookmark -> false);
        subscribe(ALL);
        heard.clear();

        merger.received(forged, chunk(1, 1));
        merger.received(stream(1), chunk(1, 2));

        assertThat(heard).containsExactly("1:1", "1:2");
    }

    @Test
    void anUnprovenLossIsReportedOnlyIfTheStoresLackTheMessages() {
        subscribe(ALL);
        merger.mayHaveMissed(stream(1), 2);
        rig.store("a", 1, chunk(1, 2));
        pass(A_PASS);
        pass(A_PASS);
        assertThat(heard).containsExactly("replayed", "1:1", "1:2");

        merger.mayHaveMissed(stream(1), 3);
        pass(TurnQueue.IN_FLIGHT_TIMEOUT);
        assertThat(heard).endsWith("1:2", "interrupted");
    }

    @Test
    void aClockJumpDoesNotEndTheWaitForAnOfflineStore() {
        rig.store("b", 1, chunk(1, 1));
        rig.store("a", 1, chunk(2, 2));
        rig.online("a");
        subscribe(ALL);
        rig.jumpClock(StoreRig.STORE_WAIT.plusMinutes(1));
        pass(A_PASS);
        assertThat(heard).isEmpty();

        rig.online("a", "b");
        pass(A_PASS);
        assertThat(heard).containsExactly("1:1", "1:2", "replayed");
    }

    @Test
    void aNewNameIsToldOfMessagesPublishedWhileItWaitedForAStore() {
        rig.online();
        position = new ReadPosition(new TopicFilter(pattern).key(), StoreMessage.ANY_TIME, Map.of());
        BacklogSkipper baseline = new BacklogSkipper(rig.context, position, false, () -> {});
        baseline.advance();
        rig.pass(A_PASS);
        rig.store(
                "a",
                1,
                new Chunk(1, 1, rig.context.host.millis() * 1000, 0, chunk(1, 1).bytes()));
        rig.online("a", "b");
        baseline.advance();
        rig.run();

        subscribe(ALL.withDurableName("n"));

        assertThat(heard).containsExactly("interrupted", "replayed");
    }

    @Test
    void reportsWhatAStoreThatStaysOfflineMayHave() {
        rig.store("a", 1, chunk(2, 2));
        rig.online("a");
        subscribe(ALL);
        pass(StoreRig.STORE_WAIT);

        assertThat(heard).containsExactly("1:gap to 1", "1:2", "interrupted", "replayed");
    }

    @Test
    void anInterruptionIsReportedOnlyIfAStoreCannotBeListedAfterIt() {
        pattern = "orders.>";
        subscribe(ALL.withDurableName("n"));
        merger.interrupted();
        pass(A_PASS);
        rig.online("a");
        merger.interrupted();
        pass(A_PASS);
        assertThat(heard).containsExactly("replayed");

        pass(StoreRig.STORE_WAIT);
        pass(A_PASS);
        assertThat(heard).containsExactly("replayed", "interrupted");
    }

    @Test
    void erasingOneOfTwoStoresIsNoInterruption() throws Exception {
        pattern = "orders.>";
        subscribe(ALL.withDurableName("n"));
        rig.erase("b");
        rig.online("a", "b");
        subscribe(ALL.withDurableName("n"));

        assertThat(heard).containsExactly("replayed", "replayed");
    }

    @Test
    void erasingAStoreIsAnInterruptionIfTheOtherOneWasDownMeanwhile() throws Exception {
        pattern = "orders.>";
        subscribe(ALL.withDurableName("n"));
        rig.store("b", 1, chunk(1, 1));
        rig.erase("b");
        rig.interrupt("a");
        rig.online("a", "b");

        subscribe(ALL.withDurableName("n"));

        assertThat(heard).containsExactly("replayed", "interrupted", "replayed");
    }

    @Test
    void anInterruptionIsReportedIfEveryStoreHadItToo() {
        pattern = "orders.>";
        subscribe(ALL.withDurableName("n"));
        rig.interrupt("a");
        merger.interrupted();
        pass(A_PASS);
        assertThat(heard).containsExactly("replayed");

        rig.interrupt("a");
        rig.interrupt("b");
        merger.interrupted();
        pass(A_PASS);

        assertThat(heard).containsExactly("replayed", "stores interrupted");
    }

    @Test
    void anOutageOfAllStoresWhileANameIsAwayIsOneInterruption() {
        pattern = "orders.>";
        subscribe(ALL.withDurableName("n"));
        rig.interrupt("a");
        rig.pass(A_PASS);
        subscribe(ALL.withDurableName("n"));
        assertThat(heard).containsExactly("replayed", "replayed");
        heard.clear();

        rig.pass(StoreRig.OUTAGE_MAX.plusSeconds(1));
        subscribe(ALL.withDurableName("n"));
        merger.noticeAcknowledged();
        subscribe(ALL.withDurableName("n"));

        assertThat(heard).containsExactly("stores interrupted", "replayed", "replayed");
    }

    @Test
    void aNodeThatIsCutOffReplaysWhatItCanReach() {
        rig.store("a", 1, chunk(1, 1));
        ReplayRequest request =
                new ReplayRequest("orders.eu", ALL, new StartAt(1), SlowPolicy.DEMOTE, 100, new Listener());
        merger = new StreamMerger(rig.context, request.newPosition(), request, request.start(), () -> {});
        merger.grant(Long.MAX_VALUE);
        pass(A_PASS);
        assertThat(heard).containsExactly("1:1");

        rig.store("b", 2, chunk(1, 1));
        merger.ready();
        rig.run();

        assertThat(heard).containsExactly("1:1", "2:1", "replayed");
    }

    @Test
    void erasingAllStoresWhileANameIsAwayIsOneInterruption() throws Exception {
        pattern = "orders.>";
        subscribe(ALL.withDurableName("n"));
        rig.store("a", 1, chunk(1, 1));
        rig.erase("a");
        rig.erase("b");
        rig.online("a", "b");
        subscribe(ALL.withDurableName("n"));
        merger.noticeAcknowledged();
        subscribe(ALL.withDurableName("n"));

        assertThat(heard).containsExactly("replayed", "interrupted", "replayed", "replayed");
    }

    @Test
    void acknowledgingANoticeLeavesALaterOneOwed() {
        subscribe(ALL.withDurableName("n"));
        merger.interrupted();
        merger.interrupted();
        merger.noticeAcknowledged();

        assertThat(position.owesNotice).isTrue();
    }

    @Test
    void whatAFullDiskRefusedIsStoredLaterOrBecomesAGap() throws Exception {
        rig.connections.get("a").executeScript("PRAGMA max_page_count = 1");
        rig.write(
                "a",
                List.of(
                        StoreUpdate.ofChunk(stream(1), chunk(1, 1, UnwrittenUpdates.BYTES_MAX)),
                        StoreUpdate.ofChunk(stream(2), chunk(1, 1))));
        rig.connections.get("a").executeScript("PRAGMA max_page_count = 1000");
        rig.pass(A_PASS);
        rig.repair("b", "a");

        subscribe(ALL);

        assertThat(heard).containsExactly("2:1", "1:gap to 1", "replayed");
    }

    @Test
    @Tag("long")
    void tooManyPublishersDuringAFullDiskAreAnInterruption() throws Exception {
        rig.connections.get("a").executeScript("PRAGMA max_page_count = 1");
        rig.write(
                "a",
                IntStream.rangeClosed(1, UnwrittenUpdates.STREAMS_MAX + 1)
                        .mapToObj(number -> StoreUpdate.ofLastNumber(stream(number), 1, true))
                        .toList());
        rig.connections.get("a").executeScript("PRAGMA max_page_count = 1000");
        rig.pass(A_PASS);

        subscribe(ALL, new StartAt(1), 0);

        assertThat(heard).containsExactly("interrupted");
    }

    @Test
    void closingAPublisherDoesNotMoveItsMessagesBehindLaterOnes() {
        rig.store("a", 1, chunk(1, 1));
        rig.store("a", 2, chunk(1, 1));
        rig.write("a", List.of(StoreUpdate.ofLastNumber(stream(1), 1, true)));
        subscribe(ALL.withDurableName("n"));
        merger.started(stream(1), 1);
        merger.ended(stream(1), 0, EndCause.CLOSED);

        subscribe(ALL.withDurableName("n"));

        assertThat(heard).containsExactly("1:1", "2:1", "replayed", "1:1", "2:1", "replayed");
    }

    private void expireTwoStreams() {
        rig.store("a", 1, chunk(1, 5));
        rig.store("a", 2, chunk(1, 2));
        rig.repair("b", "a");
        rig.pass(StoreRig.MAX_AGE);
        rig.store("a", 2, chunk(3, 3));
    }

    @Test
    void expiredMessagesAreAGap() {
        expireTwoStreams();
        subscribe(ALL);

        assertThat(heard).containsExactly("1:gap to 5", "2:gap to 2", "2:3", "replayed");
    }

    @Test
    void theEarliestStartHasNoGapForExpiredMessages() {
        expireTwoStreams();
        subscribe(ALL, StartAt.EARLIEST, Long.MAX_VALUE);

        assertThat(heard).containsExactly("2:3", "replayed");
    }

    @Test
    void aForgottenStreamIsOneInterruption() throws Exception {
        expireTwoStreams();
        rig.databases.get("a").expiry().expire(0, 0, 0);
        subscribe(ALL);
        pass(A_PASS);

        assertThat(heard).containsOnlyOnce("interrupted");
    }

    @Test
    void aForgottenStreamOfAnotherTopicIsNoInterruption() throws Exception {
        expireTwoStreams();
        rig.databases.get("a").expiry().expire(0, 0, 0);
        pattern = "orders.us";

        subscribe(ALL);

        assertThat(heard).containsExactly("replayed");
    }

    @Test
    void aStartTimeAppliesOnlyToPublishersWithoutANumber() {
        rig.store("a", 1, chunk(1, 3));
        rig.store("a", 2, chunk(1, 3));
        rig.store("a", 3, chunk(1, 900));
        rig.store("a", 3, chunk(901, 1001));
        subscribe(ListenOptions.after(Map.of(stream(1).publisher(), 2L), Instant.ofEpochMilli(1)));

        assertThat(heard).containsExactly("1:3", "3:1000", "3:1001", "replayed");
    }

    @Test
    void aStartNumberDoesNotHideAPublisherThatHasNotReachedIt() {
        rig.store("a", 1, chunk(1, 5));
        rig.store("a", 2, chunk(1, 1));
        subscribe(ALL, new StartAt(5), Long.MAX_VALUE);

        assertThat(heard).containsExactly("1:5", "2:1", "replayed");
    }

    @Test
    void aTopicThatNobodyStoresIsDeliveredLiveWithBackPressure() {
        StreamKey plain = new StreamKey("plain", stream(1).publisher());
        subscribe(ALL, new StartAt(1), 0);
        merger.started(plain, 1);
        merger.received(plain, chunk(3, 100));
        assertThat(merger.heldBytes()).isEqualTo(chunk(3, 100).bytes().length);

        merger.grant(Long.MAX_VALUE);
        assertThat(heard).startsWith("replayed", "1:gap to 2", "1:3").hasSize(100);
        assertThat(merger.heldBytes()).isZero();
    }

    @Test
    void aNameGetsWhatItHasNotAcknowledgedAgain() {
        rig.store("a", 1, chunk(1, 3));
        subscribe(ALL.withDurableName("n"));
        position.find(stream(1).publisher()).skip(3, 3);
        position.find(stream(1).publisher()).acknowledge(1);
        heard.clear();
        subscribe(ALL.withDurableName("n"));

        assertThat(heard).containsExactly("1:2", "1:3", "replayed");
    }

    @Test
    @Tag("long")
    void closedPublishersTakeABitEachAndARefilledStoreDoesNotRepeatThem() throws Exception {
        int count = 2048;
        subscribe(ALL);
        for (int first = 1; first <= count; first += 1024) {
            rig.write(
                    "a",
                    IntStream.range(first, first + 1024)
                            .mapToObj(number -> new StoreUpdate(stream(number), List.of(chunk(1, 1)), 1, true, 1))
                            .toList());
            pass(A_PASS);
        }
        rig.erase("b");
        rig.online("a", "b");
        rig.repair("b", "a");
        pass(A_PASS);

        assertThat(position.bookmarks()).isEmpty();
        assertThat(position.toSaved().finished()).hasSize(count / Long.SIZE + 1);
        assertThat(heard.size()).isEqualTo(count + 1);
    }

    static LongStream seeds() {
        return Cases.seedStream(20);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("long")
    void deliversWhatAnyStoreHasOnceAndInOrder(long seed) {
        Random random = new Random(seed);
        long[] published = new long[4];
        subscribe(ALL, new StartAt(1), 0);
        for (int step = 0; step < 100; step++) {
            int number = 1 + random.nextInt(3);
            Chunk chunk = chunk(published[number] + 1, published[number] + 1 + random.nextInt(40));
            published[number] = chunk.last();
            merger.grant(heardBytes + random.nextInt(2) * 500L);
            rig.run(random.nextInt(4));
            if (random.nextBoolean()) {
                merger.started(stream(number), 1);
                merger.received(stream(number), chunk);
            }
            rig.store(random.nextBoolean() ? "a" : "b", number, chunk);
            switch (random.nextInt(12)) {
                case 0 -> rig.online("a");
                case 1 -> rig.online();
                case 2, 3 -> rig.online("a", "b");
                case 4 -> rig.repair("a", "b");
                default -> pass(Duration.ofMillis(400));
            }
        }
        rig.online("a", "b");
        merger.grant(Long.MAX_VALUE);
        pass(A_PASS);

        for (int number = 1; number <= 3; number++) {
            String prefix = number + ":";
            assertThat(heard.stream().filter(text -> text.startsWith(prefix)).toList())
                    .isEqualTo(LongStream.rangeClosed(1, published[number])
                            .mapToObj(message -> prefix + message)
                            .toList());
        }
    }

    private final class Listener implements SubscriberListener {
        @Override
        public void ready() {}

        @Override
        public void started(StreamId stream, StreamPosition at, long fromNumber) {}

        @Override
        public void delivered(StreamId stream, ByteBuf bytes) {
            heardBytes += bytes.readableBytes();
            while (bytes.isReadable()) {
                heard.add(stream.number() + ":" + bytes.skipBytes(Integer.BYTES).readLong());
            }
        }

        @Override
        public void gap(StreamId stream, StreamPosition resume, GapReason reason) {
            heard.add(stream.number() + ":gap to " + resume.number());
        }

        @Override
        public void interrupted() {
            heard.add("interrupted");
        }

        @Override
        public void storesInterrupted() {
            heard.add("stores interrupted");
        }

        @Override
        public void replayEnded() {
            heard.add("replayed");
        }

        @Override
        public void ended(StreamId stream, EndCause cause) {}

        @Override
        public void demoted(StreamId stream, Duration stalled) {}

        @Override
        public void closed(String reason, boolean failure) {}
    }
}

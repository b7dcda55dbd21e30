package dev.banyan.overlay.topic.store;

import static dev.banyan.overlay.topic.store.StoreRig.chunk;
import static dev.banyan.overlay.topic.store.StoreRig.stream;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.FileDamage;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.engine.live.core.TopicFilter;
import io.netty.buffer.Unpooled;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopicStoreTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir
    Path directory;

    private StoreRig rig;
    private StoredAcks acks;

    @BeforeEach
    void open() throws Exception {
        rig = new StoreRig(directory);
        acks = new StoredAcks(rig.context, stream(1), 2, TIMEOUT, Runnable::run);
    }

    @AfterEach
    void close() throws Exception {
        rig.close();
    }

    private CompletableFuture<Integer> copies(long from, long to) {
        CompletableFuture<Integer> copies = new CompletableFuture<>();
        acks.await(from, to, copies);
        rig.run();
        return copies;
    }

    private static List<Chunk> read(MessageDatabase database) throws SQLException {
        return database.read(new StoreMessage.Read(stream(1), 1, Long.MAX_VALUE, StoreMessage.ANY_TIME))
                .chunks();
    }

    @Test
    void aHoleWithholdsTheAcknowledgementUntilTheStoresHaveFilledEachOther() throws Exception {
        CompletableFuture<Integer> copies = copies(1, 3000);
        rig.store("a", 1, chunk(1, 1000));
        rig.store("a", 1, chunk(2001, 3000));
        rig.store("b", 1, chunk(900, 3000));
        rig.repair("a", "b");
        assertThat(copies).isNotDone();

        rig.repair("b", "a");
        assertThat(copies).isCompletedWithValue(2);
        assertThat(read(rig.databases.get("a")).get(1).bytes())
                .isEqualTo(chunk(1001, 2000).bytes());
    }

    @Test
    void aFullDiskFailsTheAcknowledgementAndTheStoreRecovers() throws Exception {
        rig.connections.get("b").executeScript("PRAGMA max_page_count = 1");
        CompletableFuture<Integer> first = copies(1, 1);
        rig.store("a", 1, chunk(1, 1, 100_000));
        rig.store("b", 1, chunk(1, 1, 100_000));
        assertThatThrownBy(() -> first.getNow(0))
                .hasMessageContainingAll("1 of the 2", "b cannot write", "disk is full");

        rig.connections.get("b").executeScript("PRAGMA max_page_count = 1000");
        rig.store("a", 1, chunk(2, 2));
        rig.repair("b", "a");
        assertThat(copies(2, 2)).isCompletedWithValue(2);
        assertThat(read(rig.databases.get("b"))).hasSize(2);
    }

    @Test
    void aCorruptChunkIsNeverServedAndIsCopiedAgain() throws Exception {
        for (int number = 1; number <= 3; number++) {
            rig.store("b", 1, chunk(number, number, 8));
        }
        rig.repair("a", "b");
        byte[] flipped = chunk(2, 2, 8).bytes();
        flipped[flipped.length - 1] ^= 1;
        rig.connections.get("a").update("UPDATE chunks SET content = ? WHERE first = 2", (Object) flipped);

        assertThat(read(rig.databases.get("a"))).extracting(Chunk::first).containsExactly(1L);
        assertThat(rig.databases.get("a").syncedRanges(stream(1)).contains(2, 2))
                .isFalse();

        rig.repair("a", "b");
        assertThat(read(rig.databases.get("a")))
                .extracting(Chunk::bytes)
                .containsExactly(
                        chunk(1, 1, 8).bytes(),
                        chunk(2, 2, 8).bytes(),
                        chunk(3, 3, 8).bytes());
    }

    @Test
    void aTimeoutNamesTheOfflineStore() {
        rig.online("a");
        rig.store("a", 1, chunk(1, 1));
        CompletableFuture<Integer> copies = copies(1, 1);
        rig.pass(TIMEOUT);

        assertThatThrownBy(() -> copies.getNow(0)).hasMessageContaining("b is offline");
    }

    @Test
    void aCopyOnAStoreThatWasErasedDoesNotCount() throws Exception {
        rig.store("a", 1, chunk(1, 1));
        CompletableFuture<Integer> copies = copies(1, 1);
        rig.erase("a");
        rig.online("a", "b");
        rig.store("b", 1, chunk(1, 1));

        assertThat(copies).isNotDone();
    }

    @Test
    void theSizeLimitExpiresTheOldestMessagesForGood() throws Exception {
        rig.store("b", 1, chunk(1, 1));
        for (int number = 1; number <= 30; number++) {
            rig.store("a", 1, chunk(number, number, 100_000));
        }
        rig.repair("a", "b");

        assertThat(read(rig.databases.get("a")).get(0).first()).isEqualTo(21);
        assertThat(rig.connections.get("a").queryLong("PRAGMA page_count") * 16_384)
                .isLessThan(2L * StoreRig.MAX_BYTES);
    }

    @Test
    void messagesAreReassembledFromSingleBytes() {
        ChunkCutter cutter = new ChunkCutter(4);
        List<Chunk> chunks = new ArrayList<>();
        for (byte next : chunk(5, 6, 9).bytes()) {
            Optional.ofNullable(cutter.add(Unpooled.wrappedBuffer(new byte[] {next})))
                    .ifPresent(chunks::add);
        }

        assertThat(chunks).usingRecursiveComparison().isEqualTo(List.of(chunk(5, 5, 9), chunk(6, 6, 9)));
    }

    @ParameterizedTest
    @CsvSource({
        "a.>,a.*.c,true,true",
        "a.*,a.>,true,false",
        "a.b,*.b,true,false",
        "a.>,a,false,false",
        "a.*,a.b.c,false,false",
        "a.>,b.>,false,false"
    })
    void patternsAreComparedByTheirTopics(String stored, String wanted, boolean any, boolean all) {
        KnownStore store = new KnownStore("a", 1, "", List.of(stored), 1, 0, 0, 0);

        assertThat(store.storesAnyOf(new TopicFilter(wanted).key())).isEqualTo(any);
        assertThat(store.storesAllOf(new TopicFilter(wanted).key())).isEqualTo(all);
    }

    @Test
    void aStoreWhoseClockIsBehindStampsItsMessagesAfterThePurgesOfAnOfflineStore() throws Exception {
        StoreHost host = rig.context.host;
        long purgeStamp = rig.databases.get("b").clock().next();
        rig.online("a");
        KnownStore lost = rig.context.catalog.all().get(1);
        StoreClock behind = new StoreClock(host.nanoClock(), () -> host.millis() - 600_000);

        new ClockHandshake(rig.context, behind)
                .onStoresListedByParent(List.of(new KnownStore(
                        lost.node(), lost.id(), lost.address(), lost.patterns(), 1, host.millis() + 1, 1, 0)));

        assertThat(behind.next()).isGreaterThan(purgeStamp);
    }

    @Test
    void onlyAStoreOfTheSameTopicsCanDisagreeAboutRetention() {
        DurableSettings own = retaining("orders.a max-messages=1");
        int other = retaining("orders.a max-messages=2").rulesDigest();

        assertThat(new KnownStore("b", 1, "", own.patterns(), 1, 0, 1, other).disagreesWith(own))
                .isTrue();
        assertThat(new KnownStore("b", 1, "", own.patterns(), 1, 0, 1, own.rulesDigest()).disagreesWith(own))
                .isFalse();
        assertThat(new KnownStore("b", 1, "", List.of(">"), 1, 0, 1, other).disagreesWith(own))
                .isFalse();
    }

    private static DurableSettings retaining(String rule) {
        Duration day = Duration.ofDays(1);
        return new DurableSettings(List.of("orders.>"), day, 1, day, day, List.of(RetentionRule.parse(rule, day, 1)));
    }

    @Test
    void readsADatabaseOfVersion1() throws Exception {
        Path file = directory.resolve("stored.db");
        try (InputStream stored = new GZIPInputStream(getClass().getResourceAsStream("messages-1.db.gz"))) {
            Files.copy(stored, file);
        }
        try (MessageDatabase database = rig.open(new Sqlite(file))) {
            assertThat(read(database).get(0).bytes()).isEqualTo(chunk(1, 3, 5).bytes());
            assertThat(database.syncedRanges(stream(1))).isEqualTo(NumberRanges.NONE.plus(1, 3));
        }
    }

    @Test
    void refusesADatabaseOfALaterVersion() throws Exception {
        rig.connections.get("a").executeScript("PRAGMA user_version = 4");

        assertThatThrownBy(() -> rig.open(rig.connections.get("a"))).hasMessageContaining("format version 4");
    }

    @Test
    void readsAPositionOfVersion1AndDoesNotReplaceADamagedOne() throws Exception {
        Path subscribers = Files.createDirectory(directory.resolve("subscribers"));
        Files.writeString(subscribers.resolve("damaged.json"), "{");
        Files.writeString(subscribers.resolve("billing.json"), """
    {"version":1,"key":"orders.eu","sinceMicros":5,"owesNotice":false,"starts":[],
    "cursors":[{"store":7,"revision":9,"forgotten":0,"epoch":{"run":3,"outages":1}}],
    "bookmarks":[{"stream":{"topic":"orders.eu","publisher":{"node":"p","life":1,"number":1}},
    "done":2,"known":6,"closed":true,"early":false}],
    "finished":[{"first":{"node":"p","life":1,"number":64},"bits":2}]}""");
        DurableNames names = new DurableNames(rig.context.host, Runnable::run);
        ReadPosition position = names.claim("billing", "orders.eu").orElseThrow();

        assertThat(position.isFinished(stream(65).publisher())).isTrue();
        assertThat(position.lag()).isEqualTo(4);
        assertThat(position.nextPageRequest(7, true))
                .isEqualTo(new StoreMessage.ListStreams(List.of("orders.eu"), 9, 5, Set.of(), true));
        assertThatThrownBy(() -> names.claim("damaged", "orders.eu"))
                .hasMessageContainingAll("damaged.json", "subscriber remove");
    }

    @Test
    void aDamagedPositionIsNeverResumed() throws Exception {
        Path file = Files.createDirectory(directory.resolve("subscribers")).resolve("billing.json");
        Files.writeString(file, """
    {"version":1,"key":"orders.eu","sinceMicros":5,"owesNotice":false,"starts":[],
    "cursors":[{"store":7,"revision":1,"forgotten":0,"epoch":{"run":3,"outages":1}}],"bookmarks":[],"finished":[]}""");
        DurableNames names = new DurableNames(rig.context.host, Runnable::run);
        ReadPosition.Saved intact =
                names.claim("billing", "orders.eu").orElseThrow().toSaved();
        names.release("billing", new CompletableFuture<>());

        FileDamage.forEach(
                file,
                () -> assertThat(new DurableNames(rig.context.host, Runnable::run)
                                .positions()
                                .values())
                        .allSatisfy(position -> assertThat(position.toSaved()).isEqualTo(intact)));
        assertThat(new DurableNames(rig.context.host, Runnable::run).positions())
                .containsOnlyKeys("billing");
    }

    @Test
    void anAttemptIsOnDiskBeforeItsDeliveryAndGoesWithItsName() {
        DurableNames names = new DurableNames(rig.context.host, Runnable::run);
        names.create("n", new ReadPosition("orders.eu", StoreMessage.ANY_TIME, Map.of()), () -> {}, cause -> {});
        names.attempts("n").begin(stream(1).publisher(), 7, 3).join();

        DurableNames restarted = new DurableNames(rig.context.host, Runnable::run);
        assertThat(restarted.attempts("n").begin(stream(1).publisher(), 6, 3)).isCompletedWithValue(0);
        assertThat(restarted.attempts("n").begin(stream(1).publisher(), 7, 3)).isCompletedWithValue(1);
        restarted.delete("n", new CompletableFuture<>());
        assertThat(restarted.attempts("n").begin(stream(1).publisher(), 7, 3)).isCompletedWithValue(0);
    }

    @Test
    void aDamagedListInventsNoStore() throws Exception {
        StoreCatalog catalog = new StoreCatalog(rig.context.host, Runnable::run, 0);
        catalog.importStores("""
    {"version":1,"stores":[{"node":"c","id":7,"address":"x","patterns":["orders.>"],
    "maxAgeMillis":60000,"offlineSinceMillis":0}]}""".getBytes(StandardCharsets.UTF_8));

        FileDamage.forEach(
                directory.resolve("stores.json"),
                () -> assertThat(new StoreCatalog(rig.context.host, unsaved -> {}, 0).all())
                        .isSubsetOf(catalog.all()));
        assertThat(new StoreCatalog(rig.context.host, unsaved -> {}, 0).all()).hasSize(1);
    }

    @Test
    void readsTheStoresOfVersion1AsOfflineUntilTheirMessagesHaveExpired() throws Exception {
        Files.writeString(directory.resolve("stores.json"), """
    {"version":1,"stores":[{"node":"c","id":7,"address":"x","patterns":["orders.>"],
    "maxAgeMillis":60000,"offlineSinceMillis":0}]}""");
        StoreCatalog catalog = new StoreCatalog(rig.context.host, Runnable::run, rig.context.host.nanos());
        assertThat(catalog.storesOf("orders.eu")).map(KnownStore::online).containsExactly(false);

        rig.pass(Duration.ofMinutes(1));
        assertThat(catalog.all()).isEmpty();
    }

    @Test
    void theWaitForAnOfflineStoreStartsAgainWithTheNode() throws Exception {
        rig.online("a");
        Files.write(directory.resolve("stores.json"), rig.context.catalog.export(Integer.MAX_VALUE));
        rig.pass(StoreRig.STORE_WAIT);
        StoreCatalog restarted = new StoreCatalog(rig.context.host, Runnable::run, rig.context.host.nanos());

        assertThat(restarted.all()).hasSize(2).allMatch(restarted::isAwaited);
    }

    @Test
    void anOutageIsCountedAlthoughTheLastHeartbeatIsFromAClockThatWasAhead() throws Exception {
        MessageDatabase database = rig.databases.get("a");
        StoreMessage.ListStreams request = new StoreMessage.ListStreams(List.of("orders.eu"), 0, 0, Set.of(), false);
        long now = rig.context.host.millis();
        long ahead = now + Duration.ofHours(1).toMillis();
        database.heartbeat(ahead, false);
        long before = database.list(request, 1, ahead).epoch().outages();

        long restarted = now + StoreRig.OUTAGE_MAX.multipliedBy(2).toMillis();

        assertThat(database.list(request, 2, restarted).epoch().outages()).isEqualTo(before + 1);
    }

    @Test
    void anInvalidStoreIsNeitherAnnouncedNorLearned() throws Exception {
        List<KnownStore> invalid = List.of(
                new KnownStore("c", 1, TopicFilter.INTERNAL_PREFIX + "c", List.of("a..b"), Long.MAX_VALUE, 0, 0, 0));
        rig.context.catalog.setOnline(invalid);
        rig.context.catalog.importStores(
                Encoding.encode(TopicCodec.json(StoreCatalog.Saved.class), new StoreCatalog.Saved(1, invalid)));

        assertThat(rig.context.catalog.storesOf("orders.eu"))
                .extracting(KnownStore::node)
                .containsExactly("a", "b");
    }

    @Test
    void aChunkMustHoldTheMessagesThatItClaims() {
        assertThat(chunk(1, 2, 5).isWellFormed()).isTrue();
        assertThat(new Chunk(1, 1_000_000_000_000L, 0, 0, new byte[0]).isWellFormed())
                .isFalse();
        assertThat(new Chunk(1, 1, 0, 0, Arrays.copyOf(chunk(1, 1, 50).bytes(), 20)).isWellFormed())
                .isFalse();
    }

    @Test
    void releasingANameFailsIfItsPositionCannotBeSaved() throws Exception {
        DurableNames names = new DurableNames(rig.context.host, Runnable::run);
        names.positions().put("n", new ReadPosition("orders.eu", StoreMessage.ANY_TIME, Map.of()));
        Files.createFile(directory.resolve("subscribers"));
        CompletableFuture<Void> saved = new CompletableFuture<>();
        names.release("n", saved);
        rig.run();

        assertThat(saved).isCompletedExceptionally();
    }
}

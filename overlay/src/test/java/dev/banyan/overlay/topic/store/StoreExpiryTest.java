package dev.banyan.overlay.topic.store;

import static dev.banyan.overlay.topic.store.StoreRig.chunk;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.banyan.overlay.PublisherId;
import dev.banyan.overlay.engine.live.core.TopicFilter;
import dev.banyan.tree.config.Section;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StoreExpiryTest {
    private static final Duration SETTLED = Duration.ofSeconds(11);

    @TempDir
    Path directory;

    private StoreRig rig;

    @BeforeEach
    void open() throws Exception {
        rig = new StoreRig(
                directory,
                "orders.config.> max-messages=1 max-age=unlimited",
                "orders.recent max-messages=3",
                "orders.brief max-age=1m",
                "orders.small.* max-bytes=250000");
    }

    @AfterEach
    void close() throws Exception {
        rig.close();
    }

    private static StreamKey key(String topic, int publisher) {
        return new StreamKey("orders." + topic, new PublisherId("p", 1, publisher));
    }

    private void store(String node, StreamKey key, Chunk chunk) {
        rig.write(node, List.of(StoreUpdate.ofChunk(key, chunk)));
    }

    private List<Long> served(String node, StreamKey key) throws Exception {
        return rig
                .databases
                .get(node)
                .read(new StoreMessage.Read(key, 1, Long.MAX_VALUE, StoreMessage.ANY_TIME))
                .chunks()
                .stream()
                .flatMap(chunk ->
                        LongStream.rangeClosed(chunk.first(), chunk.last()).boxed())
                .toList();
    }

    private long stored(String node) throws Exception {
        return rig.connections.get(node).queryLong("SELECT sum(last - first + 1) FROM chunks");
    }

    private static Chunk text(long number, String text) {
        byte[] body = text.getBytes(StandardCharsets.US_ASCII);
        return new Chunk(
                number,
                number,
                number,
                0,
                ByteBuffer.allocate(12 + body.length)
                        .putInt(body.length)
                        .putLong(number)
                        .put(body)
                        .array());
    }

    private int occurrences(String node, String text) throws Exception {
        int count = 0;
        for (Path file : List.of(rig.files.get(node), Path.of(rig.files.get(node) + "-wal"))) {
            count += new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1).split(text, -1).length - 1;
        }
        return count;
    }

    private Purge purge(String node, String key) throws Exception {
        MessageDatabase database = rig.databases.get(node);
        Purge purge = new Purge(key, database.clock().next(), "p", 0, "");
        database.purges().apply(List.of(purge));
        return purge;
    }

    @Test
    void theLastMessagesAreExactAcrossChunksAndFollowTheStoredOrder() throws Exception {
        // The second publisher's clock is behind.
        store("a", key("recent", 1), chunk(1, 50, 8));
        store("a", key("recent", 2), chunk(1, 2, 8));
        for (Duration time : List.of(Duration.ZERO, SETTLED)) {
            rig.pass(time);
            assertThat(served("a", key("recent", 1))).containsExactly(50L);
            assertThat(served("a", key("recent", 2))).containsExactly(1L, 2L);
        }
        assertThat(stored("a")).isEqualTo(3);
    }

    @Test
    void aStoreThatReceivesMessagesLateAndOutOfOrderKeepsTheRightOne() throws Exception {
        store("a", key("config.x", 1), chunk(1, 1));
        store("a", key("config.x", 2), chunk(1, 1));
        rig.pass(SETTLED);
        store("b", key("config.x", 2), chunk(1, 1));
        store("b", key("config.x", 1), chunk(1, 1));
        rig.pass(Duration.ofSeconds(1));
        rig.repair("b", "a");
        rig.pass(SETTLED);

        assertThat(served("b", key("config.x", 2))).containsExactly(1L);
        assertThat(stored("b")).isEqualTo(1);
    }

    @Test
    void aLastValueOutlivesABusyTopicAndTheAgeLimit() throws Exception {
        store("a", key("config.x", 1), chunk(1, 1, 100));
        for (int number = 1; number <= 30; number++) {
            store("a", key("busy", 2), chunk(number, number, 100_000));
        }
        assertThat(served("a", key("busy", 2))).startsWith(21L);
        rig.pass(Duration.ofDays(4000));

        assertThat(served("a", key("config.x", 1))).containsExactly(1L);
        assertThat(stored("a")).isEqualTo(1);
    }

    @Test
    void eachRuleHasItsOwnAgeAndSize() throws Exception {
        store("a", key("other", 1), chunk(1, 1));
        store("a", key("brief", 2), chunk(1, 1));
        for (int number = 1; number <= 3; number++) {
            store("a", key("small." + number, 2 + number), chunk(1, 1, 100_000));
        }
        rig.pass(Duration.ofMinutes(1));

        assertThat(served("a", key("brief", 2))).isEmpty();
        assertThat(served("a", key("small.1", 3))).isEmpty();
        assertThat(stored("a")).isEqualTo(3);
    }

    @Test
    void aNewRuleAppliesToStoredMessages() throws Exception {
        Path file = directory.resolve("earlier.db");
        try (MessageDatabase earlier =
                new MessageDatabase(new Sqlite(file), settings(), new StoreClock(() -> 0, () -> 0))) {
            earlier.write(List.of(StoreUpdate.ofChunk(key("config.x", 1), chunk(1, 5))), List.of(), 1);
        }
        Sqlite sql = new Sqlite(file);
        try (MessageDatabase later = rig.open(sql)) {
            later.expiry().expire(Duration.ofDays(30).toMillis(), Long.MAX_VALUE, StoreExpiry.TOMBSTONES_MAX);
            assertThat(sql.query("SELECT first, last FROM chunks", row -> row.getLong(1) + "-" + row.getLong(2)))
                    .containsExactly("5-5");
        }
    }

    @Test
    void withoutAConfiguredLimitNeitherAgeNorSizeDeletesAMessage() throws Exception {
        Sqlite sql = new Sqlite(directory.resolve("default.db"));
        try (MessageDatabase database = new MessageDatabase(sql, settings(), new StoreClock(() -> 0, () -> 0))) {
            database.write(List.of(StoreUpdate.ofChunk(key("orders.eu", 1), chunk(1, 5))), List.of(), 1);
            new StoreCounters(sql).add("bytes", DurableSettings.BYTES_MAX);

            database.expiry().expire(Duration.ofDays(40_000).toMillis(), Long.MAX_VALUE, StoreExpiry.TOMBSTONES_MAX);

            assertThat(sql.queryLong("SELECT messages FROM streams")).isEqualTo(5);
        }
    }

    @Test
    void configuredLimitsApply() {
        Map<String, Object> values = Map.of("topic.durable-max-age", "7d", "topic.durable-max-bytes", 1 << 30);

        assertThat(settings(values))
                .extracting(DurableSettings::maxAge, DurableSettings::maxBytes)
                .containsExactly(Duration.ofDays(7), 1L << 30);
    }

    private static DurableSettings settings(String... rules) {
        return settings(Map.of("topic.durable", List.of("orders.>"), "topic.durable-retention", List.of(rules)));
    }

    private static DurableSettings settings(Map<String, Object> values) {
        return DurableSettings.from(Section.at(ConfigFactory.parseMap(values), "topic"), 1024, Duration.ofMinutes(3));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "orders.a|a pattern and its limits",
                "orders.a max-age=1h junk|a pattern and its limits",
                "orders.a last=1|the limits are max-age",
                "orders.a max-age=5|max-age must be a positive duration",
                "orders.a max-messages=0|max-messages must be a whole number",
                "orders..a max-age=1h|empty token",
                "order.> max-age=1h|matches no topic of topic.durable",
                "orders.all.x max-age=1h|never applies"
            })
    void aMistakenRuleIsRejected(String rule, String reason) {
        assertThatThrownBy(() -> settings("orders.all.> max-bytes=1MiB", rule))
                .hasMessageContainingAll("topic.durable-retention", rule, reason);
    }

    @Test
    void aStoreIsRememberedForItsLongestAge() {
        Map<String, Object> values = Map.of(
                "topic.durable-max-age",
                "7d",
                "topic.durable-retention",
                List.of("orders.a max-age=30d", "orders.b max-age=1h"));

        assertThat(settings(values).longestAge()).isEqualTo(Duration.ofDays(30));
    }

    @Test
    void expiredTextLeavesTheFileAndItsLog() throws Exception {
        store("a", key("brief", 1), text(1, "secret"));
        store("a", key("other", 2), text(1, "public"));
        assertThat(occurrences("a", "secret")).isPositive();
        rig.pass(Duration.ofMinutes(1));

        assertThat(occurrences("a", "secret")).isZero();
        assertThat(occurrences("a", "public")).isPositive();
    }

    @ParameterizedTest
    @CsvSource({"4,100", "6,300", "7,40000"})
    void purgedTextLeavesTheFileAlthoughRowsHaveMovedBetweenPages(long seed, int bytesMax) throws Exception {
        Random random = new Random(seed);
        long[] numbers = new long[5];
        List<StoreUpdate> updates = new ArrayList<>();
        for (int bytes = 0; bytes < StoreRig.MAX_BYTES * 9 / 10; ) {
            int topic = random.nextInt(numbers.length);
            Chunk chunk = text(++numbers[topic], "secret" + topic + "x".repeat(random.nextInt(bytesMax)));
            updates.add(StoreUpdate.ofChunk(key("t" + topic, topic), chunk));
            bytes += chunk.bytes().length + MessageDatabase.CHUNK_OVERHEAD_BYTES;
        }
        rig.write("a", updates);
        for (int topic = 0; topic < numbers.length; topic++) {
            purge("a", "orders.t" + topic);
            rig.pass(Duration.ofSeconds(1));

            assertThat(rig.databases.get("a").expiry().isScrubbed()).isTrue();
            assertThat(occurrences("a", "secret" + topic)).isZero();
            assertThat(rig.connections.get("a").query("PRAGMA integrity_check", row -> row.getString(1)))
                    .containsExactly("ok");
            for (int other = topic + 1; other < numbers.length; other++) {
                assertThat(served("a", key("t" + other, other))).isNotEmpty();
            }
            assertThat(stored("a"))
                    .isEqualTo(LongStream.of(numbers).skip(topic + 1L).sum());
        }
    }

    @Test
    void textThatAnEarlierReleaseDeletedLeavesTheFile() throws Exception {
        rig.connections.get("a").executeScript("PRAGMA secure_delete = OFF");
        store("a", key("other", 2), text(1, "public"));
        store("a", key("brief", 1), text(1, "secret".repeat(20_000)));
        store("a", key("brief", 1), text(2, "secret"));
        store("a", key("other", 2), text(2, "public"));
        rig.pass(Duration.ofMinutes(1));
        assertThat(occurrences("a", "secret")).isPositive();
        purge("a", "orders.brief");
        rig.pass(Duration.ofSeconds(1));

        assertThat(occurrences("a", "secret")).isZero();
        assertThat(served("a", key("other", 2))).containsExactly(1L, 2L);
        assertThat(rig.connections.get("a").query("PRAGMA integrity_check", row -> row.getString(1)))
                .containsExactly("ok");
    }

    @Test
    void aPurgeIsNotUndoneByRepairOrByALateCopyAndSparesLaterMessages() throws Exception {
        store("b", key("eu", 1), chunk(1, 2));
        store("b", key("eu", 2), chunk(1, 1));
        store("a", key("eu", 1), chunk(1, 4));
        store("a", key("eu", 3), chunk(1, 1));
        store("a", key("us.x", 4), chunk(1, 1));
        rig.pass(Duration.ofSeconds(1));
        Purge purge = purge("a", new TopicFilter("orders.*").key());
        rig.pass(Duration.ofSeconds(1));
        store("a", key("eu", 1), chunk(5, 5));
        // What other nodes still have in memory reaches b before the purge does.
        store("b", key("eu", 1), chunk(1, 6));
        store("b", key("eu", 3), chunk(1, 1));
        rig.repair("a", "b");
        assertThat(served("a", key("eu", 2))).isEmpty();

        rig.databases.get("b").purges().apply(List.of(purge));
        rig.repair("b", "a");
        rig.pass(Duration.ofSeconds(1));
        for (String node : List.of("a", "b")) {
            assertThat(served(node, key("eu", 1))).containsExactly(5L, 6L);
            assertThat(stored(node)).isEqualTo(3);
        }
    }

    @Test
    void textThatAnEarlierReleaseLeftInAnInteriorPageLeavesTheFile() throws Exception {
        rig.connections.get("a").executeScript("PRAGMA secure_delete = OFF");
        for (int number = 1; number <= 40; number++) {
            store("a", key("other", 2), text(number, "public".repeat(200)));
            store("a", key("eu", 1), text(number, "secret".repeat(200)));
        }
        rig.connections.get("a").executeScript("PRAGMA secure_delete = ON");

        purge("a", "orders.eu");
        rig.pass(Duration.ofSeconds(1));

        assertThat(rig.databases.get("a").expiry().isScrubbed()).isTrue();
        assertThat(occurrences("a", "secret")).isZero();
        assertThat(served("a", key("other", 2))).hasSize(40);
        assertThat(rig.connections.get("a").query("PRAGMA integrity_check", row -> row.getString(1)))
                .containsExactly("ok");
    }

    @Test
    void aPurgeThatNoClockCanPassIsIgnored() throws Exception {
        rig.databases.get("b").purges().apply(List.of(new Purge("orders.eu", Long.MAX_VALUE, "p", 0, "")));

        store("a", key("eu", 1), chunk(1, 1));
        rig.repair("b", "a");

        assertThat(served("b", key("eu", 1))).containsExactly(1L);
    }
}

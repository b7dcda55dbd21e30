package dev.banyan.overlay.topic.store;

import static dev.banyan.overlay.topic.store.StoreRig.stream;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.engine.live.MessageFormat;
import dev.banyan.overlay.topic.store.MessageKeys.Publication;
import dev.banyan.overlay.topic.store.StoreMessage.ClaimKey;
import dev.banyan.overlay.topic.store.StoreMessage.KeyState;
import dev.banyan.overlay.topic.store.StoreMessage.KeyState.Verdict;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Idempotency keys on the stores {@code a} and {@code b}. */
class KeyClaimsTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final CompletableFuture<Boolean> firstEnded = new CompletableFuture<>();
    private StoreRig rig;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        rig = new StoreRig(directory);
    }

    @AfterEach
    void close() throws Exception {
        rig.close();
    }

    private static ClaimKey request(String node, int count) {
        return new ClaimKey("orders.eu", "key", count, node, false);
    }

    private CompletableFuture<Optional<Publication>> claim(String node, int count) {
        KeyClaimant claimant = new KeyClaimant(
                rig.context,
                request(node, count),
                TIMEOUT,
                node.equals("first") ? firstEnded : new CompletableFuture<>());
        rig.context.add(claimant);
        claimant.tick();
        return claimant.result();
    }

    private void pass(Duration time) {
        for (long left = time.toSeconds(); left > 0; left--) {
            rig.pass(SECOND);
        }
    }

    private static Chunk message(long number, byte[] body) {
        ByteBuffer bytes = ByteBuffer.allocate(MessageFormat.HEADER_BYTES + body.length)
                .putInt(MessageFormat.lengthWord(body.length, true))
                .putLong(number)
                .put(body);
        return new Chunk(number, number, number, 0, bytes.array());
    }

    private static byte[] headers(String value) {
        ByteBuffer body = ByteBuffer.allocate(200).putShort((short) 2);
        for (String name : List.of("region", DurableTopics.KEY_HEADER)) {
            body.putShort((short) name.length()).put(name.getBytes(StandardCharsets.UTF_8));
            body.putInt(value.length()).put(value.getBytes(StandardCharsets.UTF_8));
        }
        return Arrays.copyOf(body.array(), body.position());
    }

    private static Optional<Publication> published(long first, int count) {
        return Optional.of(new Publication(stream(1).publisher(), first, count));
    }

    @Test
    void ofTwoConcurrentRequestsOnePublishesAndTheOtherWaitsForAllItsMessages() {
        var first = claim("first", 2);
        var second = claim("second", 2);
        rig.run();
        rig.store("a", 1, message(7, headers("key.0")));
        pass(SECOND.multipliedBy(5));
        assertThat(first).isCompletedWithValue(Optional.empty());
        assertThat(second).isNotDone();

        rig.store("a", 1, message(8, headers("key.1")));
        pass(SECOND.multipliedBy(2));

        assertThat(second).isCompletedWithValue(published(7, 2));
    }

    @Test
    void aClaimLastsWhileItsRequestRunsAndLapsesAfterwards() {
        var first = claim("first", 1);
        var second = claim("second", 1);
        pass(TIMEOUT.plus(SECOND));
        assertThat(first).isCompletedWithValue(Optional.empty());
        assertThatThrownBy(() -> second.getNow(null)).hasMessageContaining("first is handling a request with this key");

        firstEnded.complete(true);
        var third = claim("second", 1);
        pass(KeyClaims.LEASE.plus(SECOND));

        assertThat(third).isCompletedWithValue(Optional.empty());
    }

    @Test
    void aLapsedClaimIsNotTakenOverWhileAStoreThatMayHaveItsMessageIsOffline() {
        var _ = claim("first", 1);
        rig.run();
        rig.store("a", 1, message(1, headers("key.0")));
        firstEnded.complete(true);
        rig.online("b");

        for (int attempt = 0; attempt < 2; attempt++) {
            var refused = claim("second", 1);
            pass(TIMEOUT.plus(SECOND));
            assertThatThrownBy(() -> refused.getNow(null)).hasMessageContaining("a is offline");
        }

        rig.online("a", "b");
        var found = claim("second", 1);
        rig.run();
        assertThat(found).isCompletedWithValue(published(1, 1));
    }

    @Test
    void aNewKeyNeedsOneStore() {
        rig.online();
        var first = claim("first", 1);
        pass(SECOND);
        assertThat(first).isNotDone();

        rig.online("b");
        rig.run();

        assertThat(first).isCompletedWithValue(Optional.empty());
    }

    @Test
    void aKeyIsCopiedWithItsMessageAndOutlivesItForADay() throws Exception {
        rig.store("a", 1, message(1, headers("key.0")));
        rig.repair("b", "a");
        MessageKeys keys = rig.databases.get("b").keys();

        rig.pass(StoreRig.MAX_AGE.multipliedBy(2));
        assertThat(rig.connections.get("b").queryLong("SELECT count(*) FROM chunks"))
                .isZero();
        assertThat(keys.find("orders.eu", "key")).isEqualTo(published(1, 1));
        assertThat(keys.find("orders.us", "key")).isEmpty();

        rig.pass(MessageKeys.AGE_MAX);
        assertThat(keys.find("orders.eu", "key")).isEmpty();
    }

    @Test
    void theOldestKeysGoAtTheLimit() throws Exception {
        for (int number = 1; number <= 3; number++) {
            rig.store("a", 1, message(number, headers("key" + number + ".0")));
        }
        MessageKeys keys = rig.databases.get("a").keys();

        assertThat(keys.expire(0, 2)).isFalse();

        assertThat(keys.find("orders.eu", "key1")).isEmpty();
        assertThat(keys.find("orders.eu", "key2")).isPresent();
    }

    @Test
    void messagesWithMalformedHeadersAreStoredWithoutAKey() throws Exception {
        byte[] whole = headers("key.0");
        for (int length = 0; length < whole.length; length++) {
            rig.store("a", 1, message(length + 1, Arrays.copyOf(whole, length)));
        }
        rig.store("a", 2, message(1, headers("key.5")));
        rig.store("a", 3, message(1, headers("key.99999999999")));

        assertThat(rig.connections.get("a").queryLong("SELECT count(*) FROM chunks"))
                .isEqualTo(whole.length + 2);
        assertThat(rig.databases.get("a").keys().find("orders.eu", "key")).isEmpty();
    }

    @Test
    void aRestartedStoreLetsHoldersRenewBeforeItGrantsAClaim(@TempDir Path directory) {
        try (LoneStore node = new LoneStore(directory)) {
            node.start();
            node.pass(SECOND);
            node.start();

            assertThat(node.ask(request("second", 1))).isEqualTo(KeyState.of(Verdict.STARTING, ""));
            node.ask(request("first", 1).renewal());
            node.pass(KeyClaims.RECOVERY);
            assertThat(node.ask(request("second", 1))).isEqualTo(KeyState.of(Verdict.HELD, "first"));
        }
    }

    @Test
    void aFullStoreGrantsNoClaimBecauseItMayYetWriteTheMessage(@TempDir Path directory) {
        try (LoneStore node = new LoneStore(directory)) {
            node.start();
            node.foreignBytes = node.freeBytes();
            node.write(1, 10);
            node.store.write(List.of(StoreUpdate.ofChunk(stream(1), message(11, headers("key.0")))), synced -> {});
            node.run();
            assertThat(((KeyState) node.ask(request("second", 1))).detail()).contains("disk is full");

            node.foreignBytes = 0;
            node.pass(SECOND);
            assertThat(node.ask(request("second", 1)))
                    .isEqualTo(KeyState.of(published(11, 1).orElseThrow()));
        }
    }

    @Test
    void aFileWithoutTheIndexGetsItAndKeepsItsVersion(@TempDir Path directory) throws Exception {
        try (LoneStore node = new LoneStore(directory)) {
            node.start();
            node.write(1, 3);
            node.file.connection().executeScript("DROP TABLE message_keys");

            node.start();

            assertThat(node.ask(request("first", 1))).isEqualTo(KeyState.of(Verdict.GRANTED, ""));
            assertThat(node.numbers()).hasSize(3);
            assertThat(node.file.connection().queryLong("PRAGMA user_version")).isEqualTo(3);
        }
    }
}

package dev.banyan.overlay.topic.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.topic.signing.SignedTopic;
import dev.banyan.overlay.topic.signing.TopicPermissions;
import dev.banyan.overlay.topic.signing.TopicRules;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VerifyingClientTest {
    private static final StreamKey KEY = StreamKey.of(SignedTopic.STREAM);
    private static final long STORED_MILLIS = 1000;

    /** Each is a chunk of its own, and a response has one chunk. */
    private final List<byte[]> stored = new ArrayList<>();

    private long millis = STORED_MILLIS;
    private SignedTopic topic;
    private VerifyingClient client;

    @BeforeEach
    void create(@TempDir Path directory) throws Exception {
        topic = new SignedTopic(directory);
        StoreHost host = new StoreHost(
                "reader",
                Optional.empty(),
                null,
                null,
                Runnable::run,
                Runnable::run,
                () -> 0,
                () -> millis,
                "g",
                new TopicPermissions(topic.rules, TopicRules.NONE, TopicRules.NONE, Duration.ZERO),
                topic.reader);
        client = new VerifyingClient(host, topic.verifier, (store, request, response) -> {
            long from = ((StoreMessage.Read) request).from();
            response.accept(new StoreMessage.Content(
                    from > stored.size()
                            ? List.of()
                            : List.of(new Chunk(from, from, 0, STORED_MILLIS, stored.get((int) from - 1))),
                    stored.size(),
                    0,
                    null));
        });
    }

    private StoreMessage.Content read(String node, long from, long to) {
        CompletableFuture<StoreMessage> response = new CompletableFuture<>();
        client.ask(
                new KnownStore(node, 1, "", List.of("config"), 1, 0, 1, 0),
                new StoreMessage.Read(KEY, from, to, StoreMessage.ANY_TIME),
                response::complete);
        return (StoreMessage.Content) response.getNow(null);
    }

    private List<String> texts(String node, long from, long to) {
        return read(node, from, to).chunks().stream()
                .flatMap(chunk -> SignedTopic.texts(chunk.bytes()).stream())
                .toList();
    }

    @Test
    void readsAheadToTheSignatureOfARange() {
        stored.addAll(topic.batch(0, "a", "b", "c", "d"));

        assertThat(texts("other", 2, 3)).containsExactly("b", "c");
        assertThat(topic.rejections()).isZero();
    }

    @Test
    void aForgedMessageLooksMissingAndHidesNoLaterOne() {
        stored.add(topic.unsigned("forged"));
        stored.addAll(topic.batch(1, "b", "c"));
        stored.set(1, SignedTopic.altered(stored.get(1)));

        assertThat(read("other", 1, 3)).isEqualTo(new StoreMessage.Content(List.of(), 1, 0, null));
        assertThat(read("other", 2, 3).chunks()).singleElement().matches(chunk -> chunk.first() == 3);
        assertThat(topic.rejections()).isEqualTo(2);
    }

    @Test
    void unsignedMessagesAtTheEndOfAStreamAreMissingOnceTheyAreOld() {
        stored.addAll(List.of(topic.unsigned("a"), topic.unsigned("b")));
        assertThat(read("other", 2, 2)).isEqualTo(new StoreMessage.Content(List.of(), 1, 0, null));

        millis++;

        assertThat(read("other", 2, 2)).isEqualTo(new StoreMessage.Content(List.of(), 2, 0, null));
        assertThat(topic.rejections()).isEqualTo(1);
    }

    @Test
    void aStoreCannotServeOneMessageAsAnother() {
        stored.addAll(topic.batch(0, "old"));
        stored.add(stored.get(0));

        assertThat(texts("other", 2, 2)).isEmpty();
    }

    @Test
    void onlyATrustedStoreCanShowThatAMessagePrecedesARevocation() {
        stored.addAll(topic.batch(0, "a"));

        topic.revokeBuild(Instant.ofEpochMilli(STORED_MILLIS + 1));
        assertThat(texts("reader", 1, 1)).containsExactly("a");
        assertThat(texts("other", 1, 1)).isEmpty();

        topic.revokeBuild(Instant.ofEpochMilli(STORED_MILLIS));
        assertThat(texts("reader", 1, 1)).isEmpty();
    }
}

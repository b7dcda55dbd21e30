package dev.banyan.overlay.node;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.AckRequirement;
import dev.banyan.overlay.Await;
import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.DeliveryLimit;
import dev.banyan.overlay.Group;
import dev.banyan.overlay.Headers;
import dev.banyan.overlay.ListenOptions;
import dev.banyan.overlay.Publisher;
import dev.banyan.overlay.PublisherId;
import dev.banyan.overlay.PublisherOptions;
import dev.banyan.overlay.Subscription;
import dev.banyan.overlay.Topic;
import dev.banyan.overlay.TopicCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class DeliveryLimitTest {
    @TempDir
    static Path directory;

    private static Nodes nodes;
    private static Group group;

    private final List<String> heard = new CopyOnWriteArrayList<>();

    @BeforeAll
    static void start() {
        nodes = new Nodes(directory);
        nodes.start(
                "a",
                settings -> settings.with(
                                "banyan.state-directory", directory.resolve("a").toString())
                        .with("banyan.topic.durable", List.of("jobs.>", "dead.>")));
        group = nodes.party("g").at("a");
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static Topic<String> topic(String name) {
        return group.topic(name, TopicCodec.text());
    }

    private static PublisherId store(String name, Headers headers, String... values) {
        Publisher<String> publisher =
                topic("jobs." + name).publisher(PublisherOptions.defaults(), AckRequirement.stored(1));
        for (String value : values) {
            Await.result(publisher.publish(value, headers), SOON);
        }
        Await.result(publisher.closeAsync(), SOON);
        return publisher.id();
    }

    private static ListenOptions limited(String name) {
        return ListenOptions.since(Instant.EPOCH).withDurableName(name).withDeliveryLimit(2, "dead." + name);
    }

    private static Delivery.Message<String> firstDeadLetter(String name) {
        CompletableFuture<Delivery.Message<String>> first = new CompletableFuture<>();
        Subscription subscription =
                topic("dead." + name).onMessage(ListenOptions.since(Instant.EPOCH), first::complete);
        Delivery.Message<String> letter = Await.result(first, SOON);
        subscription.cancel();
        return letter;
    }

    /** Runs a source that acknowledges all messages but one. */
    private Subscription consume(String name, String poison, boolean crashes) {
        CompletableFuture<Subscription> self = new CompletableFuture<>();
        self.complete(topic("jobs." + name)
                .subscribe(limited(name))
                .async()
                .to(Sink.foreach(delivery -> {
                    if (delivery instanceof Delivery.Message<String> message) {
                        heard.add(message.value());
                        if (!message.value().equals(poison)) {
                            self.join().acknowledge(message);
                        } else if (crashes) {
                            throw new IllegalStateException("crashed");
                        } else {
                            self.join().cancel();
                        }
                    } else if (delivery.marksEndOfReplay()) {
                        self.join().cancel();
                    }
                }))
                .run(nodes.node("a").system()));
        return self.join();
    }

    @Test
    void aListenerGetsAMessageAgainUntilItIsMovedWithItsOrigin() {
        PublisherId publisher = store("listener", Headers.of("trace", "7"), "before", "poison", "after");
        Subscription subscription = topic("jobs.listener").onMessage(limited("listener"), message -> {
            heard.add(message.value());
            if (message.value().equals("poison")) {
                throw new IllegalStateException("rejected");
            }
        });
        await().until(() -> heard.contains("after"));
        Await.result(subscription.drain(), SOON);

        assertThat(heard).containsExactly("before", "poison", "poison", "after");
        Delivery.Message<String> letter = firstDeadLetter("listener");
        assertThat(letter.value()).isEqualTo("poison");
        assertThat(letter.headers())
                .isEqualTo(Headers.of("trace", "7")
                        .with(DeliveryLimit.TOPIC, "jobs.listener")
                        .with(DeliveryLimit.PUBLISHER, publisher.toString())
                        .with(DeliveryLimit.NUMBER, "2")
                        .with(DeliveryLimit.ATTEMPTS, "2")
                        .with(DeliveryLimit.NAME, "listener"));
    }

    @Test
    void aSourceThatFailsIsChargedOnlyForTheMessageThatItHad() {
        store("source", Headers.NONE, "before", "poison", "after");
        for (int run = 0; run < 3; run++) {
            Await.result(consume("source", "poison", true).ended(), SOON);
        }

        assertThat(heard).containsExactly("before", "poison", "poison", "after");
    }

    @Test
    void cancellingASourceIsNoAttempt() {
        store("cancel", Headers.NONE, "innocent");
        for (int run = 0; run < 3; run++) {
            Await.result(consume("cancel", "innocent", false).ended(), SOON);
        }

        assertThat(heard).containsExactly("innocent", "innocent", "innocent");
    }

    @Test
    void aMessageThatCannotBeDecodedIsMovedAtOnce() {
        store("typed", Headers.NONE, "{", "7");
        Subscription subscription = group.topic("jobs.typed", TopicCodec.json(Integer.class))
                .onMessage(
                        limited("typed"), message -> heard.add(message.value().toString()));
        await().until(() -> heard.contains("7"));
        subscription.cancel();

        assertThat(firstDeadLetter("typed").value()).isEqualTo("{");
    }

    @Test
    void aMessageWithoutRoomForMoreHeadersMovesWholeAndWithoutAForgedOrigin() {
        Headers large = Headers.of("large", "x".repeat(Headers.BYTES_MAX - 40));
        String longest = "x".repeat(nodes.node("a").settings().topic().messageBytesMax());
        store("headers", large.with(DeliveryLimit.TOPIC, "no"), "poison");
        store("body", Headers.NONE, longest);

        for (String name : List.of("headers", "body")) {
            Subscription subscription = topic("jobs." + name).onMessage(limited(name), message -> {
                throw new IllegalStateException("rejected");
            });
            Delivery.Message<String> letter = firstDeadLetter(name);
            subscription.cancel();
            assertThat(letter.value().equals(name.equals("body") ? longest : "poison"))
                    .isTrue();
            assertThat(letter.headers().text("large").isPresent()).isEqualTo(name.equals("headers"));
            assertThat(letter.headers().text(DeliveryLimit.TOPIC)).isEmpty();
        }
    }

    @Test
    void aMessageStaysIfItsDeadLetterFails() throws IOException {
        Path broken = directory.resolve("b");
        Files.createDirectories(broken.resolve("topics/g/messages.db"));
        nodes.start(
                "b",
                settings -> settings.with("banyan.state-directory", broken.toString())
                        .with("banyan.topic.durable", List.of("broken")));
        Group other = Nodes.joined("b", nodes.node("b").join("g"));
        Publisher<String> probe = topic("broken").publisher(PublisherOptions.defaults(), AckRequirement.stored(1));
        await().untilAsserted(() -> assertThatThrownBy(() -> Await.result(probe.publish("probe"), SOON))
                .hasMessageContaining("cannot open"));
        store("stays", Headers.NONE, "poison");
        Subscription failing = topic("jobs.stays")
                .onMessage(limited("stays").withDeliveryLimit(2, "broken"), message -> {
                    throw new IllegalStateException("rejected");
                });
        assertThatThrownBy(() -> Await.result(failing.ended(), SOON)).hasMessageContaining("stays unprocessed");

        Subscription next = topic("jobs.stays")
                .onMessage(ListenOptions.latest().withDurableName("stays"), message -> heard.add(message.value()));
        await().until(() -> heard.contains("poison"));
        next.cancel();
        other.leave();
    }

    @Test
    void theDeadLetterTopicMustBeStoredAndOutsideTheSubscription() {
        ListenOptions named = ListenOptions.latest().withDurableName("refused");
        Subscription unstored = topic("jobs.x").listen(named.withDeliveryLimit(2, "plain"), delivery -> {});
        Subscription loop =
                group.topics("jobs.>", TopicCodec.text()).listen(named.withDeliveryLimit(2, "jobs.dead"), next -> {});

        assertThatThrownBy(() -> loop.waitUntilReady(SOON)).hasMessageContaining("includes its dead-letter topic");
        assertThatThrownBy(() -> unstored.waitUntilReady(SOON)).hasMessageContaining("no node stores its dead-letter");
        assertThatThrownBy(() -> topic("jobs.x")
                        .listen(named.withDeliveryLimit(2, "dead.a\nb"), delivery -> {})
                        .waitUntilReady(SOON))
                .hasMessageContaining("control characters");
        assertThatThrownBy(() -> named.withDeliveryLimit(1, "dead.x")).hasMessageContaining("2 to 1000, was 1");
    }
}

package dev.banyan.overlay.node;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.Ack;
import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.Publisher;
import dev.banyan.overlay.PublisherOptions;
import dev.banyan.overlay.SubscribeOptions;
import dev.banyan.overlay.Subscription;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.TopicDelivery;
import dev.banyan.overlay.TopicPattern;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Wildcard subscriptions through the public API, in a chain of a core node and two edge nodes. */
@Tag("long")
class TopicPatternNodesTest {
    private static final List<String> CHAIN = List.of("core", "relay", "leaf");
    private static final PublisherOptions ALL = PublisherOptions.defaults().withAck(Ack.ALL);

    @TempDir
    static Path directory;

    private static Nodes nodes;
    private static Nodes.Party party;

    @BeforeAll
    static void start() {
        nodes = new Nodes(directory);
        String seed = nodes.start(
                        "core",
                        settings -> settings.with("banyan.tree.fan-out", 1).with("banyan.tree.root-preference", 100))
                .dataAddress();
        party = nodes.party("g", "core");
        for (String name : CHAIN.subList(1, CHAIN.size())) {
            nodes.start(
                    name,
                    settings -> settings.withSeeds(List.of())
                            .with("banyan.tree.fan-out", 1)
                            .with("banyan.role", "edge")
                            .with("banyan.edge-seeds", List.of(seed)));
            party.add(name);
            party.awaitTreeOf(CHAIN.indexOf(name) + 1);
        }
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture()
                .orTimeout(SOON.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    private static Publisher<String> publisher(String node, String topic) {
        return party.at(node).topic(topic, TopicCodec.text()).publisher(ALL);
    }

    private static TopicPattern<String> topics(String node, String pattern) {
        return party.at(node).topics(pattern, TopicCodec.text());
    }

    private static List<String> heard(String node, String pattern) {
        List<String> heard = new CopyOnWriteArrayList<>();
        join(topics(node, pattern)
                .onMessage((topic, message) -> heard.add(topic + "=" + message.value()))
                .ready());
        return heard;
    }

    @Test
    void matchingTopicsArriveFromTheirFirstMessageAndEachMemberCountsOnce() {
        List<String> one = heard("leaf", "prices.*");
        List<String> rest = heard("leaf", "prices.>");
        List<String> atRoot = heard("core", "*.eur");

        Publisher<String> eur = publisher("relay", "prices.eur");
        assertThat(join(eur.publish("1")).members()).isEqualTo(2);
        join(eur.awaitSubscribers(2, SOON));
        assertThat(join(publisher("core", "prices.eur.spot").publish("2")).members())
                .isEqualTo(1);
        assertThatThrownBy(() -> join(publisher("core", "prices").publish("3"))).hasMessageContaining("no subscriber");
        assertThat(join(publisher("leaf", "rates.eur").publish("4")).members()).isEqualTo(1);

        await().untilAsserted(() -> {
            assertThat(one).containsExactly("prices.eur=1");
            assertThat(rest).containsExactlyInAnyOrder("prices.eur=1", "prices.eur.spot=2");
            assertThat(atRoot).containsExactlyInAnyOrder("prices.eur=1", "rates.eur=4");
        });
    }

    @Test
    void aSourceAndAListenerNameTheTopicOfEveryDelivery() {
        int messages = 500;
        List<String> names = List.of("jobs.a", "jobs.b", "jobs.c");
        Pair<Subscription, CompletionStage<List<TopicDelivery<String>>>> source = topics("leaf", "jobs.*")
                .subscribe(SubscribeOptions.latest())
                .take(names.size() * (messages + 1L))
                .toMat(Sink.seq(), Keep.both())
                .run(nodes.node("core").system());
        List<TopicDelivery<String>> listened = new CopyOnWriteArrayList<>();
        join(source.first().ready());
        join(topics("relay", "jobs.>")
                .listen(SubscribeOptions.from(1), listened::add)
                .ready());

        List<Publisher<String>> publishers = names.stream()
                .map(name -> party.at("core").topic(name, TopicCodec.text()).publisher())
                .toList();
        for (int number = 1; number <= messages; number++) {
            for (int i = 0; i < names.size(); i++) {
                assertThat(publishers.get(i).tryPublish(names.get(i) + number)).isTrue();
            }
        }
        publishers.forEach(publisher -> join(publisher.closeAsync()));

        await().until(() -> listened.size() == names.size() * (messages + 1));
        for (List<TopicDelivery<String>> deliveries : List.of(join(source.second()), listened)) {
            for (String name : names) {
                assertThat(deliveries.stream()
                                .filter(each -> each.topic().equals(name))
                                .map(each -> each.delivery() instanceof Delivery.Message<String> message
                                        ? message.value()
                                        : "end")
                                .toList())
                        .isEqualTo(IntStream.rangeClosed(1, messages + 1)
                                .mapToObj(number -> number <= messages ? name + number : "end")
                                .toList());
            }
        }
    }

    @Test
    void aTopicWithAnotherCodecBecomesGapsAndTheOthersContinue() {
        List<String> heard = new CopyOnWriteArrayList<>();
        join(party.at("leaf")
                .topics("mixed.*", TopicCodec.json(Integer.class))
                .onMessage(
                        SubscribeOptions.latest(),
                        (topic, message) -> heard.add(topic + "=" + message.value()),
                        (topic, gap) -> heard.add(topic + " " + gap.reason()))
                .ready());

        join(publisher("core", "mixed.text").publish("no number"));
        join(publisher("core", "mixed.number").publish("7"));

        await().untilAsserted(
                        () -> assertThat(heard).containsExactlyInAnyOrder("mixed.text UNDECODABLE", "mixed.number=7"));
    }

    @Test
    void aTopicNameWithAWildcardStaysLiteral() {
        List<Delivery<String>> heard = new CopyOnWriteArrayList<>();
        join(party.at("leaf")
                .topic("plain.*", TopicCodec.text())
                .listen(SubscribeOptions.latest(), heard::add)
                .ready());

        assertThatThrownBy(() -> join(publisher("core", "plain.a").publish("1")))
                .hasMessageContaining("no subscriber");
        Publisher<String> literal = publisher("core", "plain.*");
        join(literal.publish("2"));

        await().untilAsserted(
                        () -> assertThat(heard).extracting(Delivery::publisher).containsExactly(literal.id()));
    }

    @Test
    void anInvalidPatternOrStartIsRejectedAtOnce() {
        assertThatThrownBy(() -> topics("leaf", "prices.>.eur"))
                .isInstanceOf(OverlayException.class)
                .hasMessage(
                        "invalid topic pattern 'prices.>.eur' in group g: '>' must be the last token; use '*' to match one token");
        assertThatThrownBy(() -> topics("leaf", "prices.*").subscribe(SubscribeOptions.from(42)))
                .isInstanceOf(OverlayException.class)
                .hasMessageContaining("pattern 'prices.*' from message 42");
    }
}

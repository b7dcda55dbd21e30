package dev.banyan.overlay.node;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.Ack;
import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.GatheredAnswers;
import dev.banyan.overlay.MemberInfo;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.Publisher;
import dev.banyan.overlay.PublisherOptions;
import dev.banyan.overlay.Questions;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.StateTable;
import dev.banyan.overlay.SubscribeOptions;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.files.fetch.origin.WebServer;
import dev.banyan.overlay.files.release.SampleTree;
import dev.banyan.overlay.net.security.TestAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Every feature on edge nodes, with TLS. The tree is a chain of two edge nodes, the core node and another edge node, so edge nodes are
 * root, relay and leaf, and both roles are parent and child of each other.
 */
@Tag("long")
class FeaturesOnEdgesTest {
    private static final List<String> CHAIN = List.of("root", "relay", "core", "leaf");

    @TempDir
    static Path directory;

    private static Nodes nodes;
    private static Nodes.Party party;

    @BeforeAll
    static void start() throws Exception {
        TestAuthority authority = new TestAuthority(directory, "ours");
        nodes = new Nodes(directory);
        Map<String, Object> ofCore = authority.issue("core");
        String seed = nodes.start("core", settings -> configured(settings, "core", ofCore))
                .dataAddress();
        for (String name : except("core")) {
            Map<String, Object> security = authority.issue(name);
            nodes.start(
                    name,
                    settings -> configured(settings, name, security)
                            .withSeeds(List.of())
                            .with("banyan.role", "edge")
                            .with("banyan.edge-seeds", List.of(seed)));
        }
        // The seed is not a member when the first two join.
        party = nodes.party("g", "root");
        for (int size = 2; size <= CHAIN.size(); size++) {
            party.add(CHAIN.get(size - 1));
            party.awaitTreeOf(size);
        }
        party.receiveEverywhere();
    }

    private static OverlaySettings configured(OverlaySettings settings, String name, Map<String, Object> security) {
        return Nodes.secured(settings, security)
                .with("banyan.tree.fan-out", 1)
                .with("banyan.tree.root-preference", name.equals("root") ? 100 : 0)
                .with(
                        "banyan.origin.directory",
                        directory.resolve("cache-" + name).toString());
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static String[] except(String member) {
        return CHAIN.stream().filter(name -> !name.equals(member)).toArray(String[]::new);
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture()
                .orTimeout(SOON.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    @Test
    void anEdgeNodeIsTheRootAndEveryNodeListsAllMembers() {
        for (String member : CHAIN) {
            await().untilAsserted(() -> {
                assertThat(party.tree(member).root()).contains("root");
                assertThat(party.at(member).members())
                        .extracting(MemberInfo::name)
                        .containsExactlyInAnyOrderElementsOf(CHAIN);
            });
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"root", "leaf"})
    void aFileFromAnEdgeNodeIsVerifiedEverywhere(String source) throws Exception {
        Path file = nodes.file("from-" + source, 1_200_000);

        Nodes.assertVerified(party.at(source).send(file), except(source));

        party.assertReceived(file, except(source));
    }

    @Test
    void aDirectoryFromAnEdgeNodeIsReplacedAndRolledBack() throws Exception {
        Path first = SampleTree.make(directory.resolve("v1").resolve("app"), 10, 1);
        Path second = SampleTree.make(directory.resolve("v2").resolve("app"), 12, 2);

        for (Path version : List.of(first, second)) {
            Nodes.assertVerified(party.at("relay").send(version), except("relay"));
            assertCurrent(version);
        }
        Nodes.assertVerified(
                join(party.at("relay").rollback("app", Optional.empty(), SendOptions.defaults())), except("relay"));

        assertCurrent(first);
    }

    private static void assertCurrent(Path version) throws IOException {
        for (String member : except("relay")) {
            assertThat(SampleTree.listing(party.target(member).resolve("app")))
                    .as(member)
                    .isEqualTo(SampleTree.listing(version));
        }
    }

    @Test
    void messagesFromAnEdgeNodeArriveInOrderWithAReceipt() {
        List<List<String>> heard = new ArrayList<>();
        for (String member : except("leaf")) {
            List<String> messages = new CopyOnWriteArrayList<>();
            heard.add(messages);
            join(party.at(member)
                    .topic("news", TopicCodec.text())
                    .listen(
                            SubscribeOptions.latest(),
                            delivery -> messages.add(
                                    delivery instanceof Delivery.Message<String> message
                                            ? message.value()
                                            : delivery.toString()))
                    .ready());
        }
        Publisher<String> publisher = party.at("leaf")
                .topic("news", TopicCodec.text())
                .publisher(PublisherOptions.defaults().withAck(Ack.ALL));
        join(publisher.awaitSubscribers(heard.size(), SOON));
        List<String> sent =
                IntStream.range(0, 20).mapToObj(number -> "message " + number).toList();

        sent.stream()
                .map(publisher::publish)
                .toList()
                .forEach(receipt -> assertThat(join(receipt).departed()).isEmpty());

        await().untilAsserted(() ->
                assertThat(heard).allSatisfy(messages -> assertThat(messages).isEqualTo(sent)));
    }

    @Test
    void everyNodeReadsTheStateOfEveryOther() {
        CHAIN.forEach(
                member -> join(party.at(member).state("name", TopicCodec.text()).put(member)));

        for (String reader : CHAIN) {
            StateTable<String> table = party.at(reader).state("name", TopicCodec.text());
            await().untilAsserted(() -> assertThat(table.all())
                    .hasSameSizeAs(CHAIN)
                    .allMatch(seen -> seen.alive() && seen.value().equals(seen.member())));
        }
    }

    @Test
    void aQueryFromAnEdgeNodeIsAnsweredByAll() {
        CHAIN.forEach(member -> echo(member).answer(text -> text + " " + member));

        GatheredAnswers<String> answers = join(echo("leaf").ask("hello", SOON));

        assertThat(answers.byMember())
                .containsOnlyKeys(CHAIN)
                .allSatisfy((member, answer) -> assertThat(answer).isEqualTo("hello " + member));
        assertThat(answers.silent()).isEmpty();
    }

    private static Questions<String, String> echo(String member) {
        return party.at(member).questions("echo", TopicCodec.text(), TopicCodec.text());
    }

    @Test
    void aSurveyFromAnEdgeNodeReachesAll() {
        await().untilAsserted(() ->
                assertThat(join(party.at("leaf").survey()).members()).hasSameSizeAs(CHAIN));
    }

    @Test
    void edgeNodesDownloadAUrlFromItsOriginOnce() throws Exception {
        byte[] content = Files.readAllBytes(nodes.file("model", 1_200_000));
        try (WebServer origin = new WebServer().file("/model", content, "\"1\"")) {
            for (String member : List.of("leaf", "root", "relay")) {
                ByteString read = join(join(party.at(member).fetch(origin.uri("/model"), FetchOptions.defaults()))
                        .content()
                        .runFold(
                                ByteString.emptyByteString(),
                                ByteString::concat,
                                nodes.node(member).system()));

                assertThat(read.toArray()).as(member).isEqualTo(content);
            }
            assertThat(origin.sentBytes()).isEqualTo(content.length);
        }
    }
}

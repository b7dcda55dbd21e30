package dev.banyan.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.AckRequirement;
import dev.banyan.overlay.BlockingPublisher;
import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.ListenOptions;
import dev.banyan.overlay.MemberValue;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlayEvent;
import dev.banyan.overlay.PublisherOptions;
import dev.banyan.overlay.StateTable;
import dev.banyan.overlay.SubscribeOptions;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.TransferResult;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BanyanClusterTest {
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    @RegisterExtension
    static final BanyanCluster SHARED = BanyanCluster.of(1).withTimeout(PATIENCE);

    private static Overlay first;

    @TempDir
    Path directory;

    @BeforeAll
    static void rememberTheNode() {
        first = SHARED.node("node-1");
    }

    private static BanyanCluster cluster(String... names) {
        return BanyanCluster.of(names).withTimeout(PATIENCE);
    }

    private static ConditionFactory soon() {
        return await().atMost(PATIENCE);
    }

    private static StateTable<String> table(BanyanCluster cluster, String node) {
        return cluster.group(node).state("t", TopicCodec.text());
    }

    private static List<String> values(BanyanCluster cluster, String node) {
        return table(cluster, node).all().stream().map(MemberValue::value).toList();
    }

    private static Socket connect(String address) throws IOException {
        return new Socket(
                InetAddress.getLoopbackAddress(), Integer.parseInt(address.substring(address.lastIndexOf(':') + 1)));
    }

    @Nested
    class InANestedClass {
        @Test
        void aStaticFieldKeepsItsNodes() {
            assertThat(SHARED.node("node-1")).isSameAs(first);
        }
    }

    @Test
    void mistakesAreNamed() {
        assertThatThrownBy(() -> BanyanCluster.of(0)).hasMessageContaining("was 0");
        assertThatThrownBy(() -> BanyanCluster.of("a", "a")).hasMessageContaining("[a, a]");
        assertThatThrownBy(() -> BanyanCluster.of("a").withEdgeNodes("a")).hasMessageContaining("already a core node");
        assertThatThrownBy(() -> BanyanCluster.of("a").node("a")).hasMessageContaining("@RegisterExtension");
        assertThatThrownBy(() -> SHARED.kill("x")).hasMessageContainingAll("'x'", "[node-1]");
        assertThatThrownBy(() -> SHARED.partition("node-1")).hasMessageContaining("both sides");
        assertThatThrownBy(() -> SHARED.start("node-1")).hasMessageContaining("is running");
        assertThatThrownBy(() -> SHARED.withGroup("g")).hasMessageContaining("already running");
    }

    @Test
    void closingReleasesPortsThreadsAndDirectoriesEvenIfFrozenAndInterrupted() throws IOException {
        BanyanCluster cluster = cluster("ending").start();
        Overlay node = cluster.node("ending");
        Path received = Files.createDirectories(cluster.receiveDirectory("ending"));
        Files.createSymbolicLink(received.resolve("link"), directory);
        Path outside = Files.createFile(directory.resolve("outside"));
        cluster.freeze("ending");

        Thread.currentThread().interrupt();
        cluster.close();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(received.getParent().getParent()).doesNotExist();
        assertThat(outside).exists();
        assertThatThrownBy(() -> connect(node.dataAddress()).close()).isInstanceOf(ConnectException.class);
        awaitNoThreadOf("ending");
    }

    @Test
    void aFailedStartStopsTheNodesThatHadStarted() {
        BanyanCluster cluster = cluster("early", "bad")
                .withSettings((name, settings) -> settings.with("banyan.tree.fan-out", name.equals("bad") ? -1 : 2));

        assertThatThrownBy(cluster::start).hasMessageContaining("banyan.tree.fan-out");
        awaitNoThreadOf("early");
    }

    private static void awaitNoThreadOf(String node) {
        soon().untilAsserted(() -> assertThat(Thread.getAllStackTraces().keySet())
                .noneMatch(thread -> thread.getName().startsWith("banyan-" + node + "-")));
    }

    @Test
    @Tag("long")
    void aKilledNodeSaysNoGoodbyeAndCanBeRestarted() throws IOException {
        try (BanyanCluster cluster = cluster("a", "b", "c").start()) {
            cluster.kill("a");
            cluster.awaitConvergence();
            assertThat(cluster.node("b").cluster().toCompletableFuture().join().members())
                    .anyMatch(member -> member.name().equals("a") && !member.reachable());

            cluster.start("a");
            TransferResult result = cluster.group("b")
                    .send(Files.writeString(directory.resolve("file"), "content"))
                    .completion()
                    .toCompletableFuture()
                    .join();

            assertThat(result.verified()).isEqualTo(2);
            assertThat(cluster.receiveDirectory("a").resolve("file")).hasContent("content");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "edge"})
    @Tag("long")
    void aFrozenNodeKeepsItsPortsAndDoesNothingUntilItIsThawed(String frozen) throws IOException {
        try (BanyanCluster cluster = cluster("a", "b").withEdgeNodes("edge").start()) {
            cluster.freeze(frozen);
            List<OverlayEvent> before = cluster.group(frozen).journal();
            table(cluster, "b").put("meanwhile");
            cluster.awaitConvergence();

            connect(cluster.node(frozen).dataAddress()).close();
            assertThat(cluster.group(frozen).journal()).isEqualTo(before);
            assertThat(values(cluster, frozen)).isEmpty();

            cluster.thaw(frozen);
            cluster.awaitConvergence();
            soon().until(() -> values(cluster, frozen).contains("meanwhile"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "edge"})
    @Tag("long")
    void aFrozenSubscriberGetsWhatWasPublishedMeanwhileWithoutAGap(String frozen) {
        try (BanyanCluster cluster = cluster("a", "b").withEdgeNodes("edge").start()) {
            List<Delivery<String>> seen = new CopyOnWriteArrayList<>();
            cluster.group(frozen)
                    .topic("news", TopicCodec.text())
                    .listen(SubscribeOptions.latest(), seen::add)
                    .waitUntilReady(PATIENCE);
            cluster.freeze(frozen);
            cluster.awaitConvergence();
            try (BlockingPublisher<String> publisher =
                    cluster.group("b").topic("news", TopicCodec.text()).blockingPublisher()) {
                publisher.publishAndWait("meanwhile");
            }

            cluster.thaw(frozen);

            soon().until(() -> seen.stream().anyMatch(Delivery.PublisherEnded.class::isInstance));
            assertThat(seen).hasSize(2).first().isInstanceOf(Delivery.Message.class);
        }
    }

    @Test
    @Tag("long")
    void nothingCrossesAPartitionUntilItHeals() {
        try (BanyanCluster cluster = cluster("a", "b").withEdgeNodes("e", "f").start()) {
            cluster.partition("a", "e");
            cluster.names().forEach(name -> table(cluster, name).put(name));
            cluster.awaitConvergence();

            soon().untilAsserted(() -> assertThat(values(cluster, "e")).containsExactlyInAnyOrder("a", "e"));
            soon().untilAsserted(() -> assertThat(values(cluster, "f")).containsExactlyInAnyOrder("b", "f"));

            cluster.heal();
            cluster.awaitConvergence();
            soon().untilAsserted(() -> assertThat(cluster.names())
                    .allSatisfy(name -> assertThat(values(cluster, name)).hasSize(4)));
        }
    }

    @Test
    @Tag("long")
    void aPartitionOutlastsTheReplacementOfADownedNodesActorSystem() {
        try (BanyanCluster cluster = cluster("a", "b", "c")
                .withSettings((name, settings) -> settings.with("banyan.membership.down-after", "2s")
                        .with("banyan.membership.found-after", "3s")
                        .with("banyan.membership.hail-every", "1s"))
                .start()) {
            cluster.partition("c");
            soon().until(() ->
                    cluster.group("c").journal().stream().anyMatch(OverlayEvent.ControlRestored.class::isInstance));

            assertThat(cluster.node("c").cluster().toCompletableFuture().join().members())
                    .hasSize(1);
            cluster.awaitConvergence();
            cluster.heal();
            cluster.awaitConvergence();
        }
    }

    @Test
    @Tag("long")
    void aTimeoutStatesWhatTheNodesList() {
        try (BanyanCluster cluster = cluster("a", "b").start()) {
            cluster.withTimeout(Duration.ofMillis(1)).freeze("b");

            assertThatThrownBy(cluster::awaitConvergence)
                    .isInstanceOf(AssertionError.class)
                    .hasMessageContaining("a lists [a, b] instead of [a]");
        }
    }

    @Test
    @Tag("long")
    void aDurableTopicSurvivesAKill() {
        try (BanyanCluster cluster = cluster("a", "b")
                .withSettings((name, settings) ->
                        name.equals("b") ? settings.with("banyan.topic.durable", List.of("orders")) : settings)
                .start()) {
            cluster.group("b")
                    .topic("orders", TopicCodec.text())
                    .blockingPublisher(PublisherOptions.defaults(), AckRequirement.stored(1))
                    .publishAndWait("kept");
            cluster.kill("b");
            cluster.start("b");

            CompletableFuture<String> last = new CompletableFuture<>();
            cluster.group("b")
                    .topic("orders", TopicCodec.text())
                    .onMessage(ListenOptions.last(), message -> last.complete(message.value()));

            assertThat(last).succeedsWithin(PATIENCE).isEqualTo("kept");
        }
    }
}

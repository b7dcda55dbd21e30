package dev.banyan.overlay.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.ClusterView;
import dev.banyan.overlay.FreePorts;
import dev.banyan.overlay.NodeRole;
import dev.banyan.overlay.OverlaySettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.artery.ArteryTransport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scala.Option;

/** Nodes come to one cluster, in whatever order they start, and start again; none has a state directory. */
@Tag("long")
class ClusterStartTest {
    @TempDir
    Path directory;

    private static OverlaySettings impatient(OverlaySettings settings) {
        return settings.with("banyan.membership.down-after", Duration.ofSeconds(1))
                .with("banyan.membership.hail-every", Duration.ofSeconds(1))
                .with("banyan.membership.found-after", Duration.ofSeconds(4))
                .with("banyan.pekko.cluster.seed-node-timeout", "1 s")
                .with("banyan.pekko.cluster.failure-detector.heartbeat-interval", "500 ms")
                .with("banyan.pekko.cluster.failure-detector.acceptable-heartbeat-pause", "2 s");
    }

    private static void awaitCluster(Nodes nodes, String... names) {
        await("one cluster of " + List.of(names))
                .until(() -> Stream.of(names)
                        .map(name -> Nodes.answer(nodes.node(name)::cluster))
                        .allMatch(view -> view.state() == ClusterView.State.MEMBER
                                && view.members().stream()
                                        .filter(ClusterView.Member::reachable)
                                        .map(ClusterView.Member::name)
                                        .toList()
                                        .equals(List.of(names))));
    }

    @Test
    void theFirstOfTheSeedsFoundsTheClusterAndComesBackToIt() throws Exception {
        List<Integer> ports = List.of(FreePorts.next(), FreePorts.next());
        List<String> seeds = ports.stream().map(port -> "127.0.0.1:" + port).toList();
        try (Nodes nodes = new Nodes(directory)) {
            nodes.start("a", s -> impatient(s).withSeeds(seeds).with("banyan.control.port", ports.get(0)));
            awaitCluster(nodes, "a");
            nodes.start("b", s -> impatient(s).withSeeds(seeds).with("banyan.control.port", ports.get(1)));
            awaitCluster(nodes, "a", "b");

            nodes.node("a").crash();
            nodes.start("a", s -> impatient(s).withSeeds(seeds).with("banyan.control.port", ports.get(0)));

            awaitCluster(nodes, "a", "b");
        }
    }

    @Test
    void nodesWhoseSeedsAreTheOthersFormOneCluster() {
        List<Integer> ports = List.of(FreePorts.next(), FreePorts.next(), FreePorts.next());
        try (Nodes nodes = new Nodes(directory)) {
            for (int i = 0; i < 3; i++) {
                int own = ports.get(i);
                List<String> others = ports.stream()
                        .filter(port -> port != own)
                        .map(port -> "127.0.0.1:" + port)
                        .toList();
                nodes.start("n" + i, s -> s.withSeeds(others).withControlPort(own));
            }

            awaitCluster(nodes, "n0", "n1", "n2");
        }
    }

    @Test
    void aSeedMayBeANameForTheAddressThatItAdvertises() {
        int port = FreePorts.next();
        try (Nodes nodes = new Nodes(directory)) {
            nodes.start("a", s -> s.withSeeds(List.of("localhost:" + port)).withControlPort(port));
            awaitCluster(nodes, "a");
            nodes.start("b", s -> s.withSeeds(List.of("localhost:" + port)));

            awaitCluster(nodes, "a", "b");
        }
    }

    @Test
    void nodesThatRegisterOnlyAfterTheyHaveStartedMerge() {
        List<String> registry = new CopyOnWriteArrayList<>();
        try (Nodes nodes = new Nodes(directory)) {
            for (String name : List.of("a", "b")) {
                nodes.start(name, s -> impatient(s).withSeeds(List.of()).withDiscovery(() -> registry));
                awaitCluster(nodes, name);
            }

            registry.add(nodes.node("b").controlAddress());

            awaitCluster(nodes, "a", "b");
        }
    }

    @Test
    void anEdgeNodeWaitsUntilTheApplicationSuppliesASeed() {
        List<String> registry = new CopyOnWriteArrayList<>();
        try (Nodes nodes = new Nodes(directory)) {
            nodes.start("a", s -> s);
            nodes.start("e", s -> s.withDiscovery(() -> registry).withRole(NodeRole.EDGE));
            await().until(() -> Nodes.answer(nodes.node("e")::cluster).detail().contains("it knows no seed"));

            registry.add(nodes.node("a").dataAddress());

            nodes.party("g");
        }
    }

    @Test
    void aFirstSeedThatResponsesDoNotReachFoundsNoSecondCluster() throws Exception {
        int stale = FreePorts.next();
        try (Nodes nodes = new Nodes(directory)) {
            nodes.start("a", ClusterStartTest::impatient);
            List<String> seeds = List.of("127.0.0.1:" + stale, nodes.node("a").controlAddress());
            nodes.start(
                    "b",
                    s -> impatient(s)
                            .withSeeds(seeds)
                            .with("banyan.control.port", FreePorts.next())
                            .with("banyan.control.advertised-port", stale));
            ClusterView view = await().until(
                            () -> Nodes.answer(nodes.node("b")::cluster),
                            v -> v.state() == ClusterView.State.MEMBER
                                    || v.detail().contains("founds no cluster yet"));
            assertThat(view.state()).isEqualTo(ClusterView.State.JOINING);
        }
    }

    @Test
    void aNodeThatFoundsAnotherClusterIsFetchedByTheOneThatKnewIt() throws Exception {
        int port = FreePorts.next();
        try (Nodes nodes = new Nodes(directory)) {
            nodes.start("a", s -> impatient(s).with("banyan.control.port", port));
            nodes.start("b", ClusterStartTest::impatient);
            nodes.start("c", ClusterStartTest::impatient);
            awaitCluster(nodes, "a", "b", "c");

            nodes.node("a").crash();
            nodes.start("a", s -> impatient(s).withSeeds(List.of()).with("banyan.control.port", port));

            awaitCluster(nodes, "a", "b", "c");
        }
    }

    @Test
    void aWaitingNodeJoinsASeedThatWasStoppedAndStartedAgain() throws Exception {
        try (Nodes nodes = new Nodes(directory)) {
            int port = startWaitingSeedAndNode(nodes, FreePorts.next());

            nodes.node("a").close();
            nodes.start("a", s -> impatient(s).withSeeds(List.of()).with("banyan.control.port", port));

            awaitCluster(nodes, "a", "b");
        }
    }

    @ParameterizedTest
    @CsvSource({"a, b", "b, a"})
    void aWaitingNodeJoinsAlthoughItAndItsSeedAreInQuarantine(String from, String to) throws Exception {
        int founderPort = FreePorts.next();
        try (Nodes nodes = new Nodes(directory)) {
            startWaitingSeedAndNode(nodes, founderPort);

            UniqueAddress other =
                    Cluster.get(nodes.node(to).clusterSystem()).selfMember().uniqueAddress();
            transport(nodes.node(from)).quarantine(other.address(), Option.apply(other.longUid()), "test");
            nodes.start("c", s -> impatient(s).withSeeds(List.of()).with("banyan.control.port", founderPort));

            awaitCluster(nodes, "a", "b", "c");
        }
    }

    /** Starts {@code a}, which waits for an absent founder, and {@code b}, whose only seed is {@code a}. Returns the port of {@code a}. */
    private static int startWaitingSeedAndNode(Nodes nodes, int founderPort) {
        int port = FreePorts.next();
        nodes.start(
                "a",
                s -> impatient(s)
                        .withSeeds(List.of("127.0.0.1:" + founderPort))
                        .with("banyan.pekko.cluster.seed-node-timeout", "1 h")
                        .with("banyan.control.port", port));
        nodes.start("b", s -> impatient(s).withSeeds(List.of("127.0.0.1:" + port)));
        await("a handshake").until(() -> hasShakenHands(nodes, "a", "b") && hasShakenHands(nodes, "b", "a"));
        return port;
    }

    private static boolean hasShakenHands(Nodes nodes, String from, String to) {
        return transport(nodes.node(from))
                .association(
                        Cluster.get(nodes.node(to).clusterSystem()).selfMember().address())
                .associationState()
                .uniqueRemoteAddress()
                .isDefined();
    }

    private static ArteryTransport transport(OverlayNode node) {
        ExtendedActorSystem system = (ExtendedActorSystem) node.clusterSystem().classicSystem();
        return (ArteryTransport) ((RemoteActorRefProvider) system.provider()).transport();
    }
}

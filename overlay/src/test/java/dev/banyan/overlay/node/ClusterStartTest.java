package dev.banyan.overlay.node;

import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.ClusterView;
import dev.banyan.overlay.FreePorts;
import dev.banyan.overlay.OverlaySettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
}

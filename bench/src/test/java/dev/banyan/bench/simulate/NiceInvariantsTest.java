package dev.banyan.bench.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.sim.SimNames;
import dev.banyan.tree.nice.ClusterRoster;
import dev.banyan.tree.protocol.NodeId;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class NiceInvariantsTest {
    private final NiceInvariants invariants = new NiceInvariants();
    private final TreeMap<NodeId, List<ClusterRoster>> clusters = new TreeMap<>();

    private static NodeId node(int index) {
        return SimNames.id(index, 1);
    }

    private static ClusterRoster cluster(int leader, int size) {
        return new ClusterRoster(
                0,
                1,
                node(leader),
                IntStream.range(0, size)
                        .mapToObj(NiceInvariantsTest::node)
                        .sorted()
                        .toList());
    }

    private List<String> allIn(ClusterRoster roster) {
        roster.members().forEach(member -> clusters.put(member, List.of(roster)));
        return invariants.check(clusters);
    }

    @Test
    void aClusterThatAllAgreeOnIsRight() {
        assertThat(allIn(cluster(0, 5))).isEmpty();
    }

    @Test
    void aClusterMustNotBeTooLarge() {
        assertThat(allIn(cluster(0, 9))).containsExactly("the cluster of n0#1 in layer 0 has more than 8 members");
    }

    @Test
    void nobodyIsAlone() {
        clusters.put(node(7), List.of());
        assertThat(allIn(cluster(0, 3))).singleElement().asString().endsWith("is in no cluster");
    }

    @Test
    void theDeadAreInNoCluster() {
        ClusterRoster roster = cluster(0, 4);
        clusters.put(node(0), List.of(roster));
        assertThat(invariants.check(clusters)).singleElement().asString().endsWith("contains dead members");
    }

    @Test
    void thereIsOneTop() {
        clusters.put(node(7), List.of(new ClusterRoster(0, 1, node(7), List.of(node(7)))));
        assertThat(allIn(cluster(0, 3))).containsExactly("the top layer has more than one cluster");
    }

    @Test
    void whatHeldInBetweenIsForgiven() {
        assertThat(allIn(cluster(0, 9))).isNotEmpty();
        clusters.clear();
        assertThat(allIn(cluster(0, 8))).isEmpty();
        clusters.clear();
        assertThat(allIn(cluster(0, 9))).isEmpty();
    }
}

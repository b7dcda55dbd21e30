package dev.banyan.overlay.group.membership.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CoreDirectoryTest {

    private final CoreDirectory directory = directory("a", 0, 0);

    private static CoreDirectory directory(String name, long epoch, int formerPeers) {
        return new CoreDirectory(new CoreCluster.Core(name, name + ":1", name + ":2"), epoch, formerPeers, true);
    }

    private static ClusterPeer peer(String name, boolean outdated, String status) {
        return new ClusterPeer(name, name + ":1", status, status.equals("Up"), false, true, true, "0.3.0", outdated);
    }

    private static ClusterPeer current(String name) {
        return peer(name, false, "Up");
    }

    private static ClusterPeer old(String name) {
        return peer(name, true, "Up");
    }

    private static CoreGreeting greeting(long epoch, boolean seesEdges) {
        return new CoreGreeting(epoch, "b:2", seesEdges);
    }

    @Test
    void anOutdatedMemberIsRefusedUntilItMayHaveASuccessor() {
        directory.clusterChanged(true, List.of(old("b"), current("c")));
        assertThat(List.of("b:1", "c:1"))
                .filteredOn(directory::isOutdatedMember)
                .containsExactly("b:1");

        directory.clusterChanged(true, List.of(peer("b", true, "Down"), current("c")));
        assertThat(directory.isOutdatedMember("b:1")).isFalse();
    }

    @Test
    void theFirstEdgeWaitsUntilTheNodeHasJoined() {
        CoreDirectory restarted = directory("a", 0, 4);
        assertThat(restarted.admitEdge().orElseThrow()).contains("has not joined");
        restarted.clusterChanged(true, List.of());
        assertThat(restarted.admitEdge()).isEmpty();
        assertThat(restarted.greeting()).isEqualTo(new CoreGreeting(1, "a:2", true));

        assertThat(directory("a", 1, 4).admitEdge()).as("a later edge").isEmpty();
        CoreDirectory founder = new CoreDirectory(new CoreCluster.Core("a", "a:1", "a:2"), 0, 0, false);
        assertThat(founder.admitEdge()).as("at a node that knows no other").isEmpty();
    }

    /** Lets every node probe once; returns the number of probes. */
    private static int round(Map<String, CoreDirectory> nodes) {
        int probes = 0;
        for (var node : nodes.entrySet()) {
            for (String address : node.getValue().membersToProbe()) {
                CoreDirectory other = nodes.get(address);
                CoreGreeting answer = other.greeting();
                other.greetingReceived(node.getKey(), node.getValue().greeting());
                node.getValue().greetingReceived(address, answer);
                probes++;
            }
        }
        return probes;
    }

    @Test
    void theAdmissionReachesAllOfALargeClusterThroughAFewHubsAndThenNothingIsSent() {
        List<String> names = IntStream.range(10, 50).mapToObj(i -> "n" + i).toList();
        TreeMap<String, CoreDirectory> nodes = new TreeMap<>();
        for (String name : names) {
            List<ClusterPeer> others = new ArrayList<>();
            names.stream().filter(other -> !other.equals(name)).forEach(other -> others.add(current(other)));
            nodes.put(name + ":1", directory(name, 0, 0));
            nodes.get(name + ":1").clusterChanged(true, others);
        }
        assertThat(round(nodes)).isLessThanOrEqualTo(8 * names.size());
        assertThat(round(nodes)).isZero();
        assertThat(nodes.get("n49:1").cores()).hasSize(9).startsWith(new CoreCluster.Core("n10", "n10:1", "n10:2"));

        nodes.get("n49:1").admitEdge();
        IntStream.range(0, 12).forEach(i -> round(nodes));
        assertThat(nodes.values()).allMatch(CoreDirectory::hasEdges);
        assertThat(round(nodes)).isZero();
    }

    @Test
    void asksAgainForTheLinkAddressOfAMemberThatHasRestartedAndNeverAsksOldOnes() {
        directory.clusterChanged(true, List.of(current("b"), old("c")));
        directory.greetingReceived("b:1", greeting(0, false));
        assertThat(directory.membersToProbe()).isEmpty();
        directory.memberRemoved("b:1");
        assertThat(directory.membersToProbe()).containsExactly("b:1");
    }

    @Test
    void theHighestEpochWins() {
        CoreDirectory returned = directory("a", 1, 0);
        CoreDirectory reset = directory("b", 2, 0);
        reset.greetingReceived("a:1", returned.greeting());
        returned.greetingReceived("b:1", reset.greeting());
        assertThat(List.of(returned, reset)).noneMatch(CoreDirectory::hasEdges);
    }

    @Test
    void advisesEdgesBeyondTwentyCoreNodes() {
        assertThat(CoreDirectory.sizeAdvice(20)).isEmpty();
        assertThat(CoreDirectory.sizeAdvice(21).orElseThrow()).contains("21 core nodes", "banyan.role = edge");
    }

    @Test
    void rejectsAGreetingWithAnAbsurdEpochOrAddress() {
        assertThatIllegalArgumentException().isThrownBy(() -> greeting(Long.MAX_VALUE, false));
        assertThatIllegalArgumentException().isThrownBy(() -> greeting(-1, false));
        assertThatIllegalArgumentException().isThrownBy(() -> new CoreGreeting(0, "a\nb:1", false));
    }
}

package dev.banyan.overlay.membership.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.banyan.tree.protocol.WireVersions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CoreDirectoryTest {
    private static final long MINUTE = TimeUnit.MINUTES.toNanos(1);

    private final CoreDirectory directory = directory("a", 0, 0);

    private static CoreDirectory directory(String name, long epoch, int formerPeers) {
        return new CoreDirectory(new CoreCluster.Core(name, name + ":1", name + ":2"), epoch, formerPeers, true);
    }

    private static ClusterPeer peer(String name, int protocol, String status, boolean reachable) {
        return new ClusterPeer(
                name, name + ":1", status, status.equals("Up"), false, reachable, true, "0.1.0", protocol);
    }

    private static ClusterPeer current(String name) {
        return peer(name, 5, "Up", true);
    }

    private static ClusterPeer old(String name) {
        return peer(name, 4, "Up", true);
    }

    private static CoreGreeting greeting(long epoch, boolean seesEdges) {
        return new CoreGreeting(epoch, "b:2", seesEdges);
    }

    @Test
    void anEdgeWaitsForOldMembersAndNamesThemAlsoIfTheyAreUnreachable() {
        directory.changed(0, true, List.of(old("b"), peer("c", 4, "Up", false), current("d")));
        assertThat(directory.admitEdge(0).orElseThrow()).endsWith("upgrade b at b:1, c at c:1 (unreachable)");
        assertThat(directory.versions()).isEqualTo(WireVersions.OWN);
        assertThat(directory.toEvict()).isEmpty();

        directory.changed(0, true, List.of(current("b"), peer("c", 4, "Down", false), current("d")));
        assertThat(directory.edgeObstacle(0)).isEmpty();
        assertThat(directory.hasEdges()).isFalse();
        assertThat(directory.admitEdge(0)).isEmpty();
        assertThat(directory.versions().meets(new WireVersions(4, 4))).isFalse();
    }

    @Test
    void anOldNodeThatRacesWithTheFirstEdgeIsEvictedAndFurtherEdgesWaitForThat() {
        directory.changed(0, true, List.of());
        directory.admitEdge(0);
        ClusterPeer late = peer("b", 4, "Joining", true);
        directory.changed(0, true, List.of(late));
        assertThat(directory.toEvict()).containsExactly(late);
        assertThat(directory.admitEdge(0)).isPresent();
    }

    @Test
    void anOldNodeStaysRefusedOutsideTheClusterUntilItIsUpgraded() {
        directory.changed(0, true, List.of(old("b"), current("c")));
        assertThat(directory.refuses("b:1")).as("before the first edge").isFalse();
        directory.changed(0, true, List.of());
        directory.admitEdge(0);
        directory.greetedByOld(0, "d:1");

        assertThat(List.of("b:1", "c:1", "d:1")).filteredOn(directory::refuses).containsExactly("b:1", "d:1");

        directory.greeted("b:1", greeting(1, false));
        directory.changed(0, true, List.of(peer("b", 4, "Down", false), current("d")));
        assertThat(List.of("b:1", "d:1")).noneMatch(directory::refuses);
    }

    @Test
    void anOldNodeMayBeInATreeUntilItIsUpgradedOrEdgesAreAdmitted() {
        directory.changed(0, true, List.of(old("b")));
        directory.changed(0, true, List.of());
        assertThat(directory.hasOldNodes()).isTrue();
        directory.changed(0, true, List.of(current("b")));
        assertThat(directory.hasOldNodes()).isFalse();

        directory.admitEdge(0);
        directory.greetedByOld(0, "c:1");
        assertThat(directory.hasOldNodes()).isFalse();
    }

    @Test
    void theFirstEdgeWaitsWhileTheNodeMayNotSeeItsWholeCluster() {
        CoreDirectory restarted = directory("a", 0, 4);
        assertThat(restarted.admitEdge(0).orElseThrow()).contains("has not joined");
        restarted.changed(0, true, List.of());
        assertThat(restarted.admitEdge(0).orElseThrow()).contains("the rest of its cluster");
        restarted.greetedByOld(MINUTE, "x:1");
        assertThat(restarted.admitEdge(MINUTE).orElseThrow()).endsWith("upgrade the node at x:1");
        assertThat(restarted.admitEdge(2 * MINUTE)).isEmpty();

        assertThat(directory("a", 1, 4).admitEdge(0)).as("a later edge").isEmpty();
        CoreDirectory founder = new CoreDirectory(new CoreCluster.Core("a", "a:1", "a:2"), 0, 0, false);
        assertThat(founder.admitEdge(0)).as("at a node that knows no other").isEmpty();
    }

    @Test
    void aNodeThatIsCutOffFromOldMembersAdmitsNoEdge() {
        directory.changed(0, true, List.of(old("b"), old("c")));
        directory.started();
        directory.changed(0, true, List.of());
        assertThat(directory.admitEdge(MINUTE).orElseThrow()).contains("upgrade b at b:1, c at c:1");
        directory.changed(MINUTE, true, List.of(current("b"), current("c")));
        assertThat(directory.admitEdge(MINUTE)).isEmpty();
    }

    /** Lets every node probe once; returns the number of probes. */
    private static int round(Map<String, CoreDirectory> nodes) {
        int probes = 0;
        for (var node : nodes.entrySet()) {
            for (String address : node.getValue().toProbe()) {
                CoreDirectory other = nodes.get(address);
                CoreGreeting answer = other.greeting(0, false);
                other.greeted(node.getKey(), node.getValue().greeting(0, false));
                node.getValue().greeted(address, answer);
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
            nodes.get(name + ":1").changed(0, true, others);
        }
        assertThat(round(nodes)).isLessThanOrEqualTo(8 * names.size());
        assertThat(round(nodes)).isZero();
        assertThat(nodes.get("n49:1").cores()).hasSize(9).startsWith(new CoreCluster.Core("n10", "n10:1", "n10:2"));

        nodes.get("n49:1").admitEdge(0);
        IntStream.range(0, 12).forEach(i -> round(nodes));
        assertThat(nodes.values()).allMatch(CoreDirectory::hasEdges);
        assertThat(round(nodes)).isZero();
    }

    @Test
    void asksAgainForTheLinkAddressOfAMemberThatHasRestartedAndNeverAsksOldOnes() {
        directory.changed(0, true, List.of(current("b"), old("c")));
        directory.greeted("b:1", greeting(0, false));
        assertThat(directory.toProbe()).isEmpty();
        directory.removed("b:1");
        assertThat(directory.toProbe()).containsExactly("b:1");
    }

    @Test
    void aNodeThatWasDownDuringAResetDoesNotUndoIt() {
        CoreDirectory returned = directory("a", 1, 0);
        CoreDirectory reset = directory("b", 2, 0);
        reset.greeted("a:1", returned.greeting(0, false));
        returned.greeted("b:1", reset.greeting(0, false));
        assertThat(List.of(returned, reset)).noneMatch(CoreDirectory::hasEdges);
    }

    private EdgeReset reset(long nowNanos) {
        directory.changed(0, true, List.of(current("b")));
        directory.admitEdge(0);
        return new EdgeReset(nowNanos, directory, "a", directory.greeting(nowNanos, false));
    }

    private void greet(EdgeReset reset, CoreGreeting greeting) {
        directory.greeted("b:1", greeting);
        reset.greeted("b:1", greeting);
    }

    private static String failure(EdgeReset reset, long nowNanos) {
        return ((EdgeReset.Failed) reset.advance(nowNanos).orElseThrow()).reason();
    }

    @Test
    void aResetAsksAllCoreNodesAndIsDoneWhenAllHaveTakenIt() {
        EdgeReset reset = reset(MINUTE);
        assertThat(reset.advance(MINUTE)).isEmpty();
        assertThat(directory.hasEdges()).isTrue();
        greet(reset, greeting(1, false));
        assertThat(reset.advance(MINUTE)).isEmpty();
        assertThat(directory.hasEdges()).isFalse();
        greet(reset, greeting(2, false));
        assertThat(reset.advance(MINUTE)).contains(new EdgeReset.Done(List.of("a", "b")));
    }

    @Test
    void aResetFailsIfAnyCoreNodeSeesAnEdgeOrDoesNotRespond() {
        assertThat(failure(reset(0), 0)).startsWith("core node a still sees edge nodes");
        EdgeReset seenElsewhere = reset(MINUTE);
        greet(seenElsewhere, greeting(1, true));
        assertThat(failure(seenElsewhere, MINUTE)).startsWith("core node b still sees edge nodes");
        assertThat(failure(reset(MINUTE), 2 * MINUTE)).startsWith("no response from b");
        assertThat(directory.hasEdges()).isTrue();
    }

    @Test
    void aResetFailsIfAnEdgeJoinsMeanwhile() {
        EdgeReset reset = reset(MINUTE);
        greet(reset, greeting(1, false));
        reset.advance(MINUTE);
        greet(reset, greeting(3, true));
        assertThat(failure(reset, MINUTE)).contains("has joined meanwhile");
    }

    @Test
    void advisesEdgesBeyondTwentyCoreNodes() {
        assertThat(CoreDirectory.advice(20)).isEmpty();
        assertThat(CoreDirectory.advice(21).orElseThrow()).contains("21 core nodes", "banyan.role = edge");
    }

    @Test
    void rejectsAGreetingWithAnAbsurdEpochOrAddress() {
        assertThatIllegalArgumentException().isThrownBy(() -> greeting(Long.MAX_VALUE, false));
        assertThatIllegalArgumentException().isThrownBy(() -> greeting(-1, false));
        assertThatIllegalArgumentException().isThrownBy(() -> new CoreGreeting(0, "a\nb:1", false));
    }
}

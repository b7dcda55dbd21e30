package dev.banyan.overlay.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.ClusterView;
import dev.banyan.overlay.FreePorts;
import dev.banyan.overlay.MemberInfo;
import dev.banyan.overlay.OverlayEvent;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.group.membership.GroupAddress;
import dev.banyan.overlay.node.member.CoreFault;
import dev.banyan.overlay.node.member.GroupMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.receptionist.Receptionist;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.transport.ThrottlerTransportAdapter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a cluster does when members are lost: those who are left go on, take in newcomers and find the lost ones again. */
@Tag("long")
class ClusterLossTest {
    @TempDir
    Path directory;

    private static OverlaySettings impatient(OverlaySettings settings) {
        return settings.with("banyan.membership.down-after", Duration.ofSeconds(5))
                .with("banyan.membership.hail-every", Duration.ofSeconds(1))
                .with("banyan.membership.found-after", Duration.ofSeconds(6))
                .with("banyan.pekko.cluster.seed-node-timeout", "1 s")
                .with("banyan.pekko.cluster.failure-detector.heartbeat-interval", "500 ms")
                .with("banyan.pekko.cluster.failure-detector.acceptable-heartbeat-pause", "2 s");
    }

    private static boolean knows(OverlayNode node, String... names) {
        ClusterView view = Nodes.answer(node::cluster);
        return view.state() == ClusterView.State.MEMBER
                && view.members().stream()
                        .allMatch(m -> m.reachable() && m.status().equals("Up"))
                && view.members().stream()
                        .map(ClusterView.Member::name)
                        .toList()
                        .equals(List.of(names));
    }

    private static void awaitCluster(Nodes nodes, String... names) {
        await("one cluster of " + List.of(names))
                .until(() -> Stream.of(names).allMatch(name -> knows(nodes.node(name), names)));
    }

    /** The dead one has the lowest address, which used to decide, and counts as much as the one that is left. */
    @Test
    void aCrashOfOneOfTwoCostsNeitherTheOtherNorNewcomersTheirCluster() {
        List<Integer> ports =
                Stream.generate(FreePorts::next).distinct().limit(2).sorted().toList();
        try (Nodes nodes = new Nodes(directory)) {
            nodes.start("a", s -> impatient(s).with("banyan.control.port", ports.get(0)));
            nodes.start("b", s -> impatient(s).with("banyan.control.port", ports.get(1)));
            awaitCluster(nodes, "a", "b");
            OverlayNode left = nodes.node("b");
            ActorSystem<?> before = left.clusterSystem();

            nodes.node("a").crash();
            nodes.start("c", s -> impatient(s).withSeeds(List.of(left.controlAddress())));

            awaitCluster(nodes, "b", "c");
            assertThat(left.clusterSystem()).as("the control plane of b").isSameAs(before);
        }
    }

    @Test
    void theOtherSeedsFindEachOtherWhereTheFirstDoesNotRun() {
        List<Integer> ports =
                Stream.generate(FreePorts::next).distinct().limit(3).toList();
        List<String> seeds = ports.stream().map(port -> "127.0.0.1:" + port).toList();
        try (Nodes nodes = new Nodes(directory)) {
            nodes.start("b", s -> impatient(s).withSeeds(seeds).with("banyan.control.port", ports.get(1)));
            nodes.start("c", s -> impatient(s).withSeeds(seeds).with("banyan.control.port", ports.get(2)));
            awaitCluster(nodes, "b", "c");
        }
    }

    /** As after a power cut: neither is a seed, and the only seed stays dead. */
    @Test
    void membersOfAFormerLifeFindEachOtherWithoutTheirSeed() {
        List<Integer> ports =
                Stream.generate(FreePorts::next).distinct().limit(3).toList();
        try (Nodes nodes = new Nodes(directory)) {
            nodes.start("a", s -> lasting("a", ports.get(0), ports, s));
            nodes.start("b", s -> lasting("b", ports.get(1), ports, s));
            nodes.start("c", s -> lasting("c", ports.get(2), ports, s));
            awaitCluster(nodes, "a", "b", "c");
            await("b and c have written down whom they know")
                    .until(() -> remembers("b", ports.get(2)) && remembers("c", ports.get(1)));
        }
        try (Nodes nodes = new Nodes(directory)) {
            nodes.start("b", s -> lasting("b", ports.get(1), ports, s));
            nodes.start("c", s -> lasting("c", ports.get(2), ports, s));
            awaitCluster(nodes, "b", "c");
        }
    }

    private OverlaySettings lasting(String name, int port, List<Integer> ports, OverlaySettings settings) {
        return impatient(settings)
                .withSeeds(List.of("127.0.0.1:" + ports.get(0)))
                .with("banyan.control.port", port)
                .with("banyan.state-directory", directory.resolve(name).toString());
    }

    private boolean remembers(String name, int port) throws IOException {
        Path members = directory.resolve(name).resolve("members");
        return Files.exists(members) && Files.readString(members).contains(":" + port);
    }

    /** Each downs the other and drops all that it says from then on. */
    @Test
    void twoThatTookEachOtherForDeadFindEachOtherAgain() throws Exception {
        List<Integer> ports =
                Stream.generate(FreePorts::next).distinct().limit(2).toList();
        try (Line toA = new Line(FreePorts.next(), ports.get(0));
                Line toB = new Line(FreePorts.next(), ports.get(1));
                Nodes nodes = new Nodes(directory)) {
            nodes.start("a", s -> behind(toA, ports.get(0), s));
            nodes.start("b", s -> behind(toB, ports.get(1), s));
            awaitCluster(nodes, "a", "b");
            List<ActorSystem<?>> before =
                    List.of(nodes.node("a").clusterSystem(), nodes.node("b").clusterSystem());

            toA.cut();
            toB.cut();
            await("each is alone").until(() -> knows(nodes.node("a"), "a") && knows(nodes.node("b"), "b"));
            assertThat(List.<ActorSystem<?>>of(
                            nodes.node("a").clusterSystem(), nodes.node("b").clusterSystem()))
                    .as("both go on")
                    .isEqualTo(before);

            toA.mend();
            toB.mend();
            awaitCluster(nodes, "a", "b");
        }
    }

    /** Pekko reports both ends of the broken path as unreachable to all nodes, although the tree still connects them. */
    @Test
    void twoThatDoNotReachEachOtherRemainMembersOfTheirGroup() {
        try (Nodes nodes = new Nodes(directory)) {
            List<String> names = List.of("a", "b", "c");
            names.forEach(name ->
                    nodes.start(name, s -> impatient(s).with("banyan.pekko.remote.artery.advanced.test-mode", true)));
            Nodes.Party party = nodes.party("g");
            awaitCluster(nodes, "a", "b", "c");
            GroupMember a = nodes.node("a").member("g");
            await("the cluster lists all at a")
                    .until(() -> a.lifecycle().session().knownMembers().size() == 3);

            dropMessages(nodes.node("b"), nodes.node("c"));
            await("the cluster lists neither b nor c at a")
                    .until(() -> a.lifecycle().session().knownMembers().size() == 1);

            await().untilAsserted(() -> assertThat(names)
                    .allSatisfy(name -> assertThat(party.at(name).members())
                            .extracting(MemberInfo::name)
                            .isEqualTo(names)));
        }
    }

    @Test
    void aListedNodeFindsItsParentWhileNoMessageOfTheClusterArrives() {
        try (Nodes nodes = new Nodes(directory)
                .startAll(List.of("a", "b"), s -> s.with("banyan.pekko.remote.artery.advanced.test-mode", true))) {
            Nodes.Party party = nodes.party("g");
            OverlayNode a = nodes.node("a");
            OverlayNode b = nodes.node("b");
            // The session may know a only from an answer, which the next session does not inherit.
            await("the cluster lists a at b").until(() -> listedCount(b, "g") == 2);
            dropMessages(a, b);
            dropMessages(b, a);

            // The next session has no parent and no failover plan, so it depends on control messages.
            CoreFault.in(party.at("b"), "as a test wants it");

            await().until(() ->
                    !party.events("b", OverlayEvent.GroupRebuilt.class).isEmpty());
            await().until(() -> party.tree("b").parent().equals(Optional.of("a")));
        }
    }

    private static int listedCount(OverlayNode node, String group) {
        ActorSystem<?> system = node.clusterSystem();
        var key = GroupAddress.serviceKey(group);
        Receptionist.Listing listing = Nodes.answer(() -> AskPattern.<Receptionist.Command, Receptionist.Listing>ask(
                system.receptionist(),
                replyTo -> Receptionist.find(key, replyTo),
                Duration.ofMinutes(1),
                system.scheduler()));
        return listing.getServiceInstances(key).size();
    }

    @SuppressWarnings("deprecation") // Artery's test mode takes the commands of the classic transport
    private static void dropMessages(OverlayNode one, OverlayNode other) {
        var provider = (RemoteActorRefProvider)
                ((ExtendedActorSystem) one.clusterSystem().classicSystem()).provider();
        provider.transport()
                .managementCommand(new ThrottlerTransportAdapter.SetThrottle(
                        other.clusterSystem().address(),
                        ThrottlerTransportAdapter.bothDirection(),
                        ThrottlerTransportAdapter.blackholeThrottleMode()));
    }

    private static OverlaySettings behind(Line line, int port, OverlaySettings settings) {
        return impatient(settings)
                .with("banyan.control.port", port)
                .with("banyan.control.advertised-port", line.port());
    }
}

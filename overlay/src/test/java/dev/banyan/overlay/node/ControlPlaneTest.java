package dev.banyan.overlay.node;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.banyan.overlay.ClusterView;
import dev.banyan.overlay.FreePorts;
import dev.banyan.overlay.OverlayEvent;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.group.status.BuildVersion;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Down;
import org.apache.pekko.stream.DelayOverflowStrategy;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Tcp;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a node does when its cluster has downed it, and when it may not stay. */
@Tag("long")
class ControlPlaneTest {
    private static final List<String> NAMES = List.of("a", "b", "c", "d");

    @TempDir
    Path directory;

    /** The cluster removes a downed node when it has noticed that it is gone. */
    private static OverlaySettings noticingSoon(OverlaySettings settings) {
        return settings.with("banyan.pekko.cluster.failure-detector.heartbeat-interval", "500 ms")
                .with("banyan.pekko.cluster.failure-detector.acceptable-heartbeat-pause", "2 s");
    }

    private static ClusterView clusterOf(OverlayNode node) {
        return Nodes.answer(node::cluster);
    }

    private static void awaitMembers(OverlayNode node, int count) {
        await(node + " knows " + count + " members that answer").until(() -> {
            ClusterView view = clusterOf(node);
            return view.state() == ClusterView.State.MEMBER
                    && view.members().stream()
                                    .filter(m -> m.status().equals("Up") && m.reachable())
                                    .count()
                            == count;
        });
    }

    @Test
    @SuppressWarnings("ReferenceEquality") // actor systems with the same name are equal
    void aDownedNodeComesBackWhileItsTransferGoesOn() throws Exception {
        try (Nodes nodes =
                new Nodes(directory).startAll(NAMES, s -> noticingSoon(s).with("banyan.tree.fan-out", 1))) {
            Nodes.Party party = nodes.party("g").receiveEverywhere();
            List<String> chain = party.chain();
            OverlayNode downed = nodes.node(chain.get(1));
            awaitMembers(downed, 4);
            awaitMembers(nodes.node("a"), 4);
            Path file = nodes.file("payload.bin", 12_000_000);
            Transfer transfer = party.at("a").send(file, Nodes.SLOWLY);
            party.awaitBegun(chain.get(2), 0.05);
            var former = downed.clusterSystem();
            ActorSystem<?> own = downed.system();

            Cluster.get(nodes.node("a").clusterSystem())
                    .manager()
                    .tell(new Down(AddressFromURIString.parse("pekko://banyan@" + downed.controlAddress())));

            await("another ActorSystem at " + downed).until(() -> downed.clusterSystem() != former);
            assertThat(downed.system()).isSameAs(own);
            transfer.limit(0);
            awaitMembers(downed, 4);
            awaitMembers(nodes.node("a"), 4);
            Nodes.assertVerified(transfer, "b", "c", "d");
            party.assertReceived(file, "b", "c", "d");
            List<OverlayEvent> journal = party.at(chain.get(1)).journal();
            assertThat(journal).hasAtLeastOneElementOfType(OverlayEvent.ControlLost.class);
            assertThat(journal).hasAtLeastOneElementOfType(OverlayEvent.ControlRestored.class);
            for (String member : NAMES) {
                assertThat(party.events(member, OverlayEvent.Orphaned.class))
                        .as("what " + member + " noticed")
                        .isEmpty();
            }
            Path second = nodes.file("second.bin", 100_000);
            Nodes.assertVerified(party.at("a").send(second), "b", "c", "d");
        }
    }

    @Test
    void aReplacedActorSystemIsGarbageCollected() {
        // Light nodes share their dispatcher threads, which outlive an ActorSystem.
        try (Nodes nodes = new Nodes(directory)
                .startAll(List.of("a", "b"), s -> noticingSoon(s).with("banyan.light", false))) {
            nodes.party("g");
            OverlayNode downed = nodes.node("b");
            awaitMembers(downed, 2);
            WeakReference<Object> former =
                    new WeakReference<>(downed.clusterSystem().classicSystem());
            Cluster.get(downed.clusterSystem())
                    .manager()
                    .tell(new Down(downed.clusterSystem().address()));

            await("the former ActorSystem is collected")
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> {
                        System.gc();
                        return former.refersTo(null);
                    });
        }
    }

    @Test
    void everyMemberTellsWhichVersionItRuns() throws Exception {
        try (Nodes nodes = new Nodes(directory).startAll(List.of("a", "b"), s -> s)) {
            awaitMembers(nodes.node("a"), 2);
            assertThat(clusterOf(nodes.node("a")).members())
                    .extracting(ClusterView.Member::version)
                    .containsExactly(BuildVersion.get(), BuildVersion.get());
        }
    }

    @Test
    void aSecondNodeOfANameStopsAndSaysWhichOneRuns() throws Exception {
        try (Nodes nodes = new Nodes(directory)) {
            nodes.start("a", ControlPlaneTest::noticingSoon);
            nodes.start("b", ControlPlaneTest::noticingSoon);
            OverlayNode first = nodes.node("b");
            awaitMembers(first, 2);
            OverlayNode second = (OverlayNode)
                    nodes.start("b", s -> s.with("banyan.membership.name-conflict-after", Duration.ofSeconds(2)));
            CompletableFuture<?> ended = second.ended().toCompletableFuture();
            await("the second b stops").until(ended::isDone);
            ExecutionException why =
                    assertThrows(ExecutionException.class, () -> ended.get(SOON.toSeconds(), TimeUnit.SECONDS));
            assertThat(why.getCause())
                    .isInstanceOf(OverlayException.class)
                    .hasMessageContaining("named b")
                    .hasMessageContaining(first.controlAddress());
            assertThat(first.ended().toCompletableFuture()).isNotDone();
            first.crash();
        }
    }

    private static OverlaySettings downingNobody(OverlaySettings settings) {
        return settings.with("banyan.membership.down-after", Duration.ofHours(1));
    }

    /** The others would wait for its answers, until they down it; and nobody can join or leave as long as they do. */
    @Test
    void aNodeThatEndsWhileItIsJoiningDoesNotStayBehind() throws Exception {
        try (Nodes nodes = new Nodes(directory)) {
            nodes.start("a", ControlPlaneTest::downingNobody);
            awaitMembers(nodes.node("a"), 1);
            nodes.start("b", settings -> settings);
            Cluster joining = Cluster.get(nodes.node("b").clusterSystem());
            // It is let in within a second or so after that.
            await("b is known to the cluster")
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> !joining.selfMember().status().equals(MemberStatus.removed()));

            nodes.node("b").close();

            await("a is alone").until(() -> clusterOf(nodes.node("a")).members().size() == 1);
        }
    }

    /** As the one above, on a line so slow that the node has not heard of it. */
    @Test
    void aNodeThatEndsBeforeItHearsThatItWasLetInDoesNotStayBehind() throws Exception {
        try (Nodes nodes = new Nodes(directory)) {
            nodes.start("a", ControlPlaneTest::downingNobody);
            awaitMembers(nodes.node("a"), 1);
            int listening = FreePorts.next();
            int advertised = slowLine(nodes.node("a").clusterSystem(), listening);
            nodes.start(
                    "b",
                    settings -> settings.with("banyan.control.port", listening)
                            .with("banyan.control.advertised-port", advertised));
            Cluster cluster = Cluster.get(nodes.node("a").clusterSystem());
            await("b is known to the cluster")
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> cluster.state().members().size() == 2);

            nodes.node("b").close();

            await("a is alone").until(() -> clusterOf(nodes.node("a")).members().size() == 1);
        }
    }

    /** Returns the port whose connections it passes on to another one, late. */
    private static int slowLine(ActorSystem<?> system, int to) throws Exception {
        Tcp tcp = Tcp.get(system);
        return tcp.bind("127.0.0.1", 0)
                .to(Sink.foreach(connection -> connection.handleWith(
                        Flow.of(ByteString.class)
                                .delay(Duration.ofMillis(300), DelayOverflowStrategy.backpressure())
                                .via(tcp.outgoingConnection("127.0.0.1", to)),
                        system)))
                .run(system)
                .toCompletableFuture()
                .get(SOON.toSeconds(), TimeUnit.SECONDS)
                .localAddress()
                .getPort();
    }
}

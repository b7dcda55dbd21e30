package dev.banyan.overlay.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.banyan.overlay.ClusterView;
import dev.banyan.overlay.Patience;
import dev.banyan.overlay.group.membership.Membership;
import dev.banyan.overlay.group.membership.core.ClusterSize;
import dev.banyan.overlay.group.membership.core.CoreGreeting;
import dev.banyan.overlay.net.baseline.JoinCheck;
import dev.banyan.overlay.net.link.LinkService;
import dev.banyan.overlay.net.link.TestLinks;
import dev.banyan.overlay.node.config.NodeSettings;
import dev.banyan.overlay.node.config.PekkoConfig;
import dev.banyan.tree.config.Section;
import dev.banyan.tree.protocol.WireVersions;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.JoinSeedNodes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A core node meets one of an earlier release. Only what the older one says first is played here. */
@Tag("long")
class OlderNodeTest {
    private static final String CHECK = "pekko.cluster.configuration-compatibility-check.checkers.banyan";

    @TempDir
    Path directory;

    /** The control plane of an older node, which is in no cluster yet. */
    private static ActorTestKit older() {
        Config config = Nodes.settings("older").config();
        Config pekko = PekkoConfig.ofCluster(NodeSettings.from(Section.at(config, "banyan")), 0, "127.0.0.1:1", config)
                .withoutPath(JoinCheck.KEY)
                .withValue(CHECK, ConfigFactory.parseString("x = \"\"").getValue("x"));
        return ActorTestKit.create("banyan", pekko);
    }

    private static String addressOf(ActorSystem<?> system) {
        Address address = Cluster.get(system).selfMember().address();
        return address.getHost().get() + ":" + address.getPort().get();
    }

    private static void join(ActorSystem<?> system, String seed) {
        Cluster.get(system)
                .manager()
                .tell(new JoinSeedNodes(List.of(AddressFromURIString.parse("pekko://banyan@" + seed))));
    }

    /** Answers hails as a member of a cluster of nine. */
    private static Behavior<Membership.Command> answering(String address) {
        return Behaviors.receiveMessage(message -> {
            if (message instanceof Membership.Hailed hailed) {
                assertThat(hailed.cluster().members()).as("draws older nodes").isZero();
                hailed.replyTo()
                        .tell(new Membership.HailAnswered(
                                address, new ClusterSize(9, address), Optional.empty(), Optional.empty()));
            }
            return Behaviors.same();
        });
    }

    @Test
    void aNodeWhoseSeedIsOlderSaysSoAndDoesNotJoinIt() {
        ActorTestKit older = older();
        try (Nodes nodes = new Nodes(directory)) {
            String seed = addressOf(older.system());
            join(older.system(), seed);
            older.spawn(answering(seed), Membership.ACTOR_NAME);

            OverlayNode node = (OverlayNode) nodes.start("n", settings -> settings.withSeeds(List.of(seed)));

            await("n names the node to upgrade")
                    .until(() -> Nodes.answer(node::cluster).obstacle().isPresent());
            ClusterView view = Nodes.answer(node::cluster);
            assertThat(view.obstacle().orElseThrow())
                    .startsWith("the node at " + seed + " runs a Banyan version that is too old")
                    .endsWith(WireVersions.UPGRADE_ADVICE);
            assertThat(view.state()).isEqualTo(ClusterView.State.JOINING);
            assertThat(Cluster.get(older.system()).state().members().size()).isEqualTo(1);
        } finally {
            older.shutdownTestKit();
        }
    }

    /** Both send the same probe, but only 0.2.0 accepts a dial-back. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aProbeOfProtocol5LearnsOfTheClusterOnlyIfItsSenderRunsTheLastRelease(boolean lastRelease) {
        ActorTestKit peer = older();
        String address = addressOf(peer.system());
        try (Nodes nodes = new Nodes(directory);
                LinkService links = TestLinks.listening(address, !lastRelease)) {
            nodes.start("n", settings -> settings);
            OverlayNode node = nodes.node("n");
            await("n is in its cluster").until(() -> Nodes.answer(node::cluster).state() == ClusterView.State.MEMBER);
            ClusterSize nobody = new ClusterSize(0, address);
            CoreGreeting core =
                    new CoreGreeting(0, "127.0.0.1:" + links.boundAddress().getPort(), false);
            TestProbe<Membership.Command> responses = peer.createTestProbe();

            ActorRefResolver.get(peer.system())
                    .resolveActorRef("pekko://banyan@" + node.controlAddress() + "/user/" + Membership.ACTOR_NAME)
                    .tell(new Membership.Hailed(
                            responses.ref(),
                            address,
                            nobody,
                            Optional.of(new Membership.Greeting(new WireVersions(4, 5), nobody, Optional.of(core)))));

            Membership.Greeting response = responses
                    .expectMessageClass(Membership.HailAnswered.class, Patience.SOON)
                    .greeting()
                    .orElseThrow();
            assertThat(response.versions()).isEqualTo(new WireVersions(lastRelease ? 5 : 6, 6));
            assertThat(response.cluster().members()).isEqualTo(lastRelease ? 1 : 0);
        } finally {
            peer.shutdownTestKit();
        }
    }

    @Test
    void anOlderNodeThatWouldJoinEndsAtOnce() {
        ActorTestKit older = older();
        try (Nodes nodes = new Nodes(directory)) {
            nodes.start("n", settings -> settings);
            OverlayNode node = nodes.node("n");
            await("n is in its cluster").until(() -> Nodes.answer(node::cluster).state() == ClusterView.State.MEMBER);

            join(older.system(), node.controlAddress());

            await("the older node has ended")
                    .until(() -> older.system()
                            .getWhenTerminated()
                            .toCompletableFuture()
                            .isDone());
            assertThat(Nodes.answer(node::cluster).members()).hasSize(1);
        } finally {
            older.shutdownTestKit();
        }
    }
}

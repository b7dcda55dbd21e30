package dev.banyan.overlay.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.actor.TreeBuilder;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.receptionist.ServiceKey;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.cluster.ddata.ORMultiMap;
import org.apache.pekko.cluster.ddata.SelfUniqueAddress;
import org.apache.pekko.cluster.typed.internal.receptionist.ClusterReceptionist;
import org.apache.pekko.serialization.SerializationExtension;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pekko gossips the members of a group in one message, and drops a message that is larger than a frame. */
@Tag("long")
class MemberListFrameTest {
    /** The size of group that the design targets. */
    private static final int MEMBERS_MAX = 10_000;

    private static final int CONTROL_PORT = 7350;

    @TempDir
    Path directory;

    @Test
    void theListOfAllMembersFitsOneFrame() {
        try (Nodes nodes = new Nodes(directory)) {
            nodes.start("a", settings -> settings);
            ActorSystem<?> system = nodes.node("a").clusterSystem();
            long frameBytes = system.settings().config().getBytes("pekko.remote.artery.advanced.maximum-frame-size");
            byte[] message = SerializationExtension.get(Adapter.toClassic(system))
                    .serialize(members(system))
                    .get();
            assertThat((long) message.length)
                    .as("bytes of the list of %d members", MEMBERS_MAX)
                    .isLessThan(frameBytes);
        }
    }

    /** As the receptionist keeps them. */
    private static ORMultiMap<ServiceKey<?>, ClusterReceptionist.Entry> members(ActorSystem<?> system) {
        SplittableRandom random = new SplittableRandom(1);
        ServiceKey<?> key = ServiceKey.create(TreeBuilder.Command.class, "banyan-tree-main");
        ORMultiMap<ServiceKey<?>, ClusterReceptionist.Entry> members = ORMultiMap.emptyWithValueDeltas();
        for (int i = 0; i < MEMBERS_MAX; i++) {
            Address address = new Address("pekko", system.name(), "10.20." + i / 250 + "." + i % 250, CONTROL_PORT);
            ActorRef<?> tree =
                    ActorRefResolver.get(system).resolveActorRef(address + "/user/main/tree#" + random.nextInt());
            long uid = random.nextLong();
            members = members.addBinding(
                            new SelfUniqueAddress(new UniqueAddress(address, uid)),
                            key,
                            new ClusterReceptionist.Entry(tree, uid, random.nextLong(1L << 40)))
                    // The message has no deltas, and each further one would be merged with all before it.
                    .resetDelta();
        }
        return members;
    }
}

package dev.banyan.tree.actor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.attach.AttachMessage;
import dev.banyan.tree.member.BuilderCore;
import dev.banyan.tree.member.BuilderProtocol;
import dev.banyan.tree.protocol.Candidate;
import dev.banyan.tree.protocol.Effect;
import dev.banyan.tree.protocol.Input;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import dev.banyan.tree.protocol.TreeMessage;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;
import org.junit.jupiter.api.Test;

class TreeBuilderTest {
    private static final NodeId SELF = new NodeId("self", 1, "self:1");
    private static final NodeId PEER = new NodeId("peer", 1, "peer:1");
    private static final NodeId REFUSED = new NodeId("refused", 1, "refused:1");

    private final List<NodeId> senders = new ArrayList<>();

    @Test
    void dropsMailThatTheControlChannelDoesNotAccept() {
        BuilderCore core = new BuilderCore(BuilderProtocol.NICE, new IdleBuilder());
        BehaviorTestKit<TreeBuilder.Command> actor = BehaviorTestKit.create(
                TreeBuilder.create(new TreeBuilder.Wiring(SELF, core, new Post(), new Listener(), () -> 0)));

        actor.run(new TreeMail(REFUSED, SELF, new AttachMessage.ProbeRequest(1)));
        actor.run(new TreeMail(PEER, SELF, new AttachMessage.ProbeRequest(1)));

        assertThat(senders).containsExactly(PEER);
    }

    private static final class Post implements TreePost {
        @Override
        public void send(TreeMail mail) {}

        @Override
        public boolean accepts(NodeId sender) {
            return !sender.equals(REFUSED);
        }
    }

    private static final class IdleBuilder implements TreeProtocol {
        @Override
        public List<Effect> handle(long nowNanos, Input input) {
            return List.of();
        }

        @Override
        public long nextWakeNanos() {
            return NEVER;
        }
    }

    private final class Listener implements BuilderListener {
        @Override
        public void candidatesChanged(List<Candidate> nearestFirst) {}

        @Override
        public void mailReceived(NodeId from, TreeMessage message) {
            senders.add(from);
        }

        @Override
        public void eventOccurred(TreeEvent event) {}
    }
}

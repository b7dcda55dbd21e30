package dev.banyan.tree.actor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.member.BuilderCore;
import dev.banyan.tree.member.BuilderProtocol;
import dev.banyan.tree.nice.NiceMessage;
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

    private final List<TreeMail> sent = new ArrayList<>();

    @Test
    void passesMailToItsProtocolAndSendsTheResponseToTheSender() {
        BuilderCore core = new BuilderCore(BuilderProtocol.NICE, new Echo());
        BehaviorTestKit<TreeBuilder.Command> actor = BehaviorTestKit.create(
                TreeBuilder.create(new TreeBuilder.Wiring(SELF, core, sent::add, new Listener(), () -> 0)));
        TreeMessage message = new NiceMessage.Probe(1);

        actor.run(new TreeMail(PEER, SELF, message));

        assertThat(sent).containsExactly(new TreeMail(SELF, PEER, message));
    }

    private static final class Echo implements TreeProtocol {
        @Override
        public List<Effect> handle(long nowNanos, Input input) {
            return input instanceof Input.Received received
                    ? List.of(new Effect.Send(received.from(), received.message()))
                    : List.of();
        }

        @Override
        public long nextWakeNanos() {
            return NEVER;
        }
    }

    private static final class Listener implements BuilderListener {
        @Override
        public void candidatesChanged(List<Candidate> nearestFirst) {}

        @Override
        public void eventOccurred(TreeEvent event) {}
    }
}

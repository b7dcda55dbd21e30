package dev.banyan.overlay.group.membership;

import dev.banyan.overlay.Patience;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class ClusterGuardianTest {
    private final ActorTestKit kit = ActorTestKit.create();
    private final TestProbe<String> events = kit.createTestProbe();
    private final ActorRef<ClusterGuardian.Command> guardian = kit.spawn(ClusterGuardian.create());

    @AfterEach
    void shutDown() {
        kit.shutdownTestKit();
    }

    private void start(String label) {
        guardian.tell(new ClusterGuardian.Start("contacts.g", Behaviors.setup(context -> {
            events.ref().tell(label + " runs as " + context.getSelf().path().name());
            return Behaviors.receive(Object.class)
                    .onSignal(PostStop.class, _ -> {
                        events.ref().tell(label + " has stopped");
                        return Behaviors.same();
                    })
                    .build();
        })));
    }

    @Test
    void aChildGetsTheNameOfItsPredecessorOnceThatHasStopped() {
        start("first");
        events.expectMessage(Patience.SOON, "first runs as contacts.g");

        guardian.tell(new ClusterGuardian.Stop("contacts.g"));
        start("second");

        events.expectMessage(Patience.SOON, "first has stopped");
        events.expectMessage(Patience.SOON, "second runs as contacts.g");
    }
}

package dev.banyan.overlay.group;

import dev.banyan.overlay.group.core.GroupCore;
import dev.banyan.tree.actor.TreeBuilder;
import java.util.function.BooleanSupplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;

/**
 * Passes commands from the application and the tree builder to a {@link GroupLoop}, and runs on that loop ({@link
 * LoopDispatcher}). The session fails if this actor or the tree builder stops, except while the ActorSystem is
 * replaced.
 */
final class StreamingActor extends AbstractBehavior<GroupCommand> {
    private final GroupLoop<?> group;
    private final BooleanSupplier isReplacingActorSystem;

    private StreamingActor(
            ActorContext<GroupCommand> context,
            GroupLoop<?> group,
            ActorRef<TreeBuilder.Command> builder,
            BooleanSupplier isReplacingActorSystem) {
        super(context);
        this.group = group;
        this.isReplacingActorSystem = isReplacingActorSystem;
        context.watch(builder);
        group.tellCore(GroupCore::register);
    }

    /** @param isReplacingActorSystem whether the node's ActorSystem is being replaced, so that actors are expected to stop */
    static Behavior<GroupCommand> create(
            GroupLoop<?> group, ActorRef<TreeBuilder.Command> builder, BooleanSupplier isReplacingActorSystem) {
        return Behaviors.setup(context -> new StreamingActor(context, group, builder, isReplacingActorSystem));
    }

    @Override
    public Receive<GroupCommand> createReceive() {
        return newReceiveBuilder()
                .onMessage(
                        GroupCommand.ContactsChanged.class,
                        m -> tellCore((core, now) -> core.contacts(now, m.oldestFirst())))
                .onMessage(
                        GroupCommand.CandidatesOffered.class,
                        m -> tellCore((core, now) -> core.setCandidates(now, m.nearestFirst())))
                .onMessage(
                        GroupCommand.TreeMessageReceived.class,
                        m -> tellCore((core, now) -> core.mailReceived(now, m.from(), m.message())))
                .onMessage(GroupCommand.TreeChanged.class, m -> run(() -> group.treeChanged(m.event())))
                .onMessage(GroupCommand.Run.class, m -> run(m.command()))
                .onMessage(GroupCommand.Leave.class, m -> run(() -> group.leave(m.nodeStops())))
                .onMessage(GroupCommand.HandOver.class, this::onHandOver)
                .onMessage(GroupCommand.Stop.class, _ -> Behaviors.stopped())
                .onSignal(Terminated.class, _ -> onBuilderTerminated())
                .onSignal(PostStop.class, _ -> onPostStop())
                .build();
    }

    private Behavior<GroupCommand> tellCore(GroupContext.CoreInput input) {
        group.tellCore(input);
        return this;
    }

    private Behavior<GroupCommand> run(Runnable task) {
        group.run(task);
        return this;
    }

    private Behavior<GroupCommand> onHandOver(GroupCommand.HandOver handOver) {
        handOver.replyTo().tell(Done.getInstance());
        return Behaviors.stopped();
    }

    private Behavior<GroupCommand> onBuilderTerminated() {
        if (!isReplacingActorSystem.getAsBoolean()) {
            group.endAfterError("the tree builder stopped; see the log");
        }
        return this;
    }

    private Behavior<GroupCommand> onPostStop() {
        if (!isReplacingActorSystem.getAsBoolean()) {
            group.endAfterError("the streaming actor stopped; see the log");
        }
        return this;
    }
}

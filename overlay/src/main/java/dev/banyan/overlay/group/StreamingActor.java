package dev.banyan.overlay.group;

import dev.banyan.overlay.group.core.GroupCore;
import dev.banyan.tree.actor.TreeBuilder;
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
 * LoopDispatcher}). The session fails if this actor or the tree builder stops.
 */
final class StreamingActor extends AbstractBehavior<GroupCommand> {
    private final GroupLoop<?> group;

    private StreamingActor(
            ActorContext<GroupCommand> context, GroupLoop<?> group, ActorRef<TreeBuilder.Command> builder) {
        super(context);
        this.group = group;

        context.watch(builder);
        group.tellCore(GroupCore::register);
    }

    static Behavior<GroupCommand> create(GroupLoop<?> group, ActorRef<TreeBuilder.Command> builder) {
        return Behaviors.setup(context -> new StreamingActor(context, group, builder));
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
                .onMessage(GroupCommand.TreeChanged.class, m -> run(() -> group.treeChanged(m.event())))
                .onMessage(GroupCommand.Run.class, m -> run(m.command()))
                .onMessage(GroupCommand.Leave.class, m -> run(() -> group.leave(m.nodeStops())))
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

    private Behavior<GroupCommand> onBuilderTerminated() {
        group.endAfterError("the tree builder stopped; see the log");
        return this;
    }

    private Behavior<GroupCommand> onPostStop() {
        group.endAfterError("the streaming actor stopped; see the log");
        return this;
    }
}

package dev.banyan.overlay.group.membership;

import java.util.HashMap;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * The guardian of the cluster's ActorSystem. Other nodes address its children by name, so a child that reuses a name waits
 * until its predecessor has stopped.
 */
public final class ClusterGuardian {
    public sealed interface Command {}

    /** Starts a child, in place of any other with that name. */
    public record Start(String name, Behavior<?> behavior) implements Command {}

    record Stop(String name) implements Command {}

    /** A message for the {@link Membership} actor; dropped if that is not running. */
    public record ToMembership(Membership.Command message) implements Command {}

    private record Stopped(String name) implements Command {}

    private final ActorContext<Command> context;
    /** The children that wait for their predecessors, by name. */
    private final Map<String, Behavior<?>> waiting = new HashMap<>();

    private ClusterGuardian(ActorContext<Command> context) {
        this.context = context;
    }

    public static Behavior<Command> create() {
        return Behaviors.setup(context -> Behaviors.receiveMessage(new ClusterGuardian(context)::onMessage));
    }

    private Behavior<Command> onMessage(Command command) {
        switch (command) {
            case Start(String name, Behavior<?> behavior) -> {
                waiting.put(name, behavior);
                context.getChild(name).ifPresentOrElse(context::stop, () -> startWaiting(name));
            }
            case Stop(String name) -> {
                waiting.remove(name);
                context.getChild(name).ifPresent(context::stop);
            }
            case Stopped(String name) -> {
                if (context.getChild(name).isEmpty()) {
                    startWaiting(name);
                }
            }
            case ToMembership(Membership.Command message) ->
                context.getChild(Membership.ACTOR_NAME)
                        .map(ActorRef::<Object>unsafeUpcast)
                        .ifPresent(membership -> membership.tell(message));
        }
        return Behaviors.same();
    }

    private void startWaiting(String name) {
        Behavior<?> behavior = waiting.remove(name);
        if (behavior != null) {
            context.watchWith(context.spawn(behavior, name), new Stopped(name));
        }
    }
}

package dev.banyan.tree.actor;

import dev.banyan.tree.member.BuilderCore;
import dev.banyan.tree.protocol.Effect;
import dev.banyan.tree.protocol.Input;
import dev.banyan.tree.protocol.NodeId;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * The actor that runs one group's tree builder ({@link BuilderCore}), which finds candidate parents. The {@link
 * dev.banyan.tree.attach.Attachment} selects the parent among them. The attachment and
 * the group's connections run on the group's event loop, so slow work in this actor does not delay them.
 */
public final class TreeBuilder extends AbstractBehavior<TreeBuilder.Command> {
    /** A message to the actor. */
    public interface Command {}

    /** An input from the local node. */
    public record FromHost(Input input) implements Command {}

    private record Wake() implements Command {}

    /**
     * The actor's dependencies.
     *
     * @param post sends control messages to other nodes
     * @param group receives the builder's output
     * @param nanoClock a monotonic clock
     */
    public record Wiring(NodeId self, BuilderCore core, TreePost post, BuilderListener group, LongSupplier nanoClock) {}

    private static final Wake WAKE = new Wake();

    private final Wiring wiring;
    private final TimerScheduler<Command> timers;
    private long wakeNanos = Long.MAX_VALUE;

    private TreeBuilder(ActorContext<Command> context, TimerScheduler<Command> timers, Wiring wiring) {
        super(context);
        this.timers = timers;
        this.wiring = wiring;
    }

    /** Returns the actor's behaviour. */
    public static Behavior<Command> create(Wiring wiring) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> new TreeBuilder(context, timers, wiring)));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(TreeMail.class, mail -> step(new Input.Received(mail.from(), mail.message())))
                .onMessage(FromHost.class, m -> step(m.input()))
                .onMessage(Wake.class, _ -> onWake())
                .build();
    }

    private Behavior<Command> onWake() {
        wakeNanos = Long.MAX_VALUE;
        return step(new Input.Tick());
    }

    private Behavior<Command> step(Input input) {
        wiring.core().handle(wiring.nanoClock().getAsLong(), input).forEach(this::execute);
        scheduleWake();
        return this;
    }

    private void scheduleWake() {
        long next = wiring.core().nextWakeNanos();
        if (next < wakeNanos) {
            wakeNanos = next;
            long delay = Math.max(0, next - wiring.nanoClock().getAsLong());
            timers.startSingleTimer(WAKE, WAKE, Duration.ofNanos(delay));
        }
    }

    private void execute(Effect effect) {
        switch (effect) {
            case Effect.Send send -> wiring.post().send(new TreeMail(wiring.self(), send.to(), send.message()));
            case Effect.OfferCandidates offer -> wiring.group().candidatesChanged(offer.nearestFirst());
            case Effect.Emit emit -> wiring.group().eventOccurred(emit.event());
            case Effect.SendOnLink _, Effect.OpenLink _, Effect.AcceptLink _, Effect.RefuseLink _, Effect.CloseLink _ ->
                throw new IllegalStateException("a tree builder has no links, but requested " + effect);
        }
    }
}

package dev.banyan.overlay.net.actor;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.Scheduler;
import org.apache.pekko.actor.typed.SpawnProtocol;
import org.apache.pekko.actor.typed.javadsl.AskPattern;

/** A node's ActorSystem, which lasts as long as the node. Thread-safe. */
public record NodeActors(ActorSystem<SpawnProtocol.Command> system) {
    /** The timeout for a request to an actor or an event loop of this node, once it is running. */
    public static final Duration ASK_TIMEOUT = Duration.ofSeconds(5);

    /**
     * Longest wait for a local step during start-up. It must outlast overload and pauses, because the node exits on a
     * timeout.
     */
    public static final Duration START_TIMEOUT = Duration.ofMinutes(10);

    /** Starts an actor below the guardian. Blocks until the actor's reference is available. */
    public <T> ActorRef<T> spawn(Behavior<T> behavior, String name) {
        return spawn(behavior, name, Props.empty());
    }

    /** As {@link #spawn(Behavior, String)}, with properties such as a dispatcher. */
    public <T> ActorRef<T> spawn(Behavior<T> behavior, String name, Props props) {
        CompletionStage<ActorRef<T>> spawned = AskPattern.ask(
                system,
                replyTo -> new SpawnProtocol.Spawn<>(behavior, name, props, replyTo),
                START_TIMEOUT,
                scheduler());
        return spawned.toCompletableFuture().join();
    }

    public Scheduler scheduler() {
        return system.scheduler();
    }
}

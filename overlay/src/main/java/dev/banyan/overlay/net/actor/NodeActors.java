package dev.banyan.overlay.net.actor;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ActorPathExtractor;
import org.apache.pekko.actor.ActorPaths;
import org.apache.pekko.actor.ActorRefProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.Scheduler;
import org.apache.pekko.actor.typed.SpawnProtocol;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.AskPattern;

/** The ActorSystem of a node's control plane. Replaced if the cluster declares the node down. Thread-safe. */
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

    /**
     * Returns a reference to the actor at a path, or to the dead letters if the path is malformed.
     *
     * <p>Threads that outlive the ActorSystem must use this instead of Pekko's {@code ActorRefResolver}, whose thread-local cache would keep
     * the whole system from being garbage collected.
     */
    public <T> ActorRef<T> resolve(String path) {
        ActorRefProvider provider = ((ExtendedActorSystem) system.classicSystem()).provider();
        return ActorPathExtractor.unapply(path).isDefined()
                ? Adapter.toTyped(provider.resolveActorRef(ActorPaths.fromString(path)))
                : system.deadLetters();
    }

    public Scheduler scheduler() {
        return system.scheduler();
    }
}

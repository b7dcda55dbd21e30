package dev.banyan.overlay.net.actor;

import java.time.Duration;
import org.apache.pekko.actor.typed.ActorSystem;

/** A node's ActorSystem, which lasts as long as the node. Thread-safe. */
public record NodeActors(ActorSystem<?> system) {
    /** The timeout for a request to an actor or an event loop of this node, once it is running. */
    public static final Duration ASK_TIMEOUT = Duration.ofSeconds(5);

    /**
     * Longest wait for a local step during start-up. It must outlast overload and pauses, because the node exits on a
     * timeout.
     */
    public static final Duration START_TIMEOUT = Duration.ofMinutes(10);
}

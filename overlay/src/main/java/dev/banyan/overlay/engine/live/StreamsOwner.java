package dev.banyan.overlay.engine.live;

import dev.banyan.overlay.engine.live.core.LiveFeed;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The operations that a {@link LiveShell} needs from its group. Called on the group's event loop, unless noted. */
public interface StreamsOwner {
    /** Returns the core's input queue. Creates the core and the queue on first use. */
    LiveFeed liveFeed();

    /** Returns the input queue; null until this node or a neighbour has used a topic. */
    @Nullable
    LiveFeed liveFeedIfCreated();

    /** Called when the core has processed all queued inputs. The time of its next timer may then have changed. */
    void settled();

    /** Called, possibly repeatedly, once a leaving node's publishers have appended all their pending messages. */
    void publishersClosed();

    /** Runs a task in the group's actor, which an exception fails. Returns false if the node has stopped. Any thread. */
    boolean runOnLoop(Runnable task);

    /** Runs a task at the end of this turn of the loop. An exception fails the group's actor. */
    void atEndOfTurn(Runnable task);

    /** As {@link #runOnLoop(Runnable)}, after a delay. Any thread. */
    void runOnLoop(Duration delay, Runnable task);
}

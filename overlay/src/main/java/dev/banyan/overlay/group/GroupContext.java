package dev.banyan.overlay.group;

import dev.banyan.overlay.group.core.GroupCore;
import dev.banyan.tree.attach.Attachment;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The interface through which a feature, such as transfers or topics, uses one {@link GroupSession}.
 * The group's state belongs to an actor on one event loop: {@link #runOnLoop}, {@link #enqueue} and {@link #ask} submit work to it from any thread,
 * and {@link #tellCore} passes input to the {@link GroupCore}. A task that throws fails the session, and the node rejoins with a new one.
 */
public interface GroupContext {
    /** The reason for failing a request after this node has left the group. */
    String LEFT = "this node has left the group";

    /** The reason for failing a request after the event loop has stopped. */
    String STOPPED = "this node has stopped";

    /** The reason for failing the requests of a session that an internal error has ended. */
    String INTERRUPTED = "an internal error interrupted the group on this node, which rejoins automatically; try again";

    @FunctionalInterface
    interface CoreInput {
        void apply(GroupCore core, long nowNanos);
    }

    /** The name of the group. Any thread. */
    String name();

    /** This node's identity, settings and links. Any thread. */
    GroupHost host();

    /**
     * Runs a task on the event loop. Any thread.
     *
     * @return false if the node has stopped, so that the task will not run
     */
    boolean runOnLoop(Runnable task);

    /** Runs a task on the event loop after a delay. Call only on the event loop. */
    void runOnLoop(Duration delay, Runnable task);

    /**
     * Runs an application's command on the event loop, in order with the application's other commands and its request
     * to leave the group. Unlike {@link #runOnLoop}, the command waits while the node is rejoining. Any thread.
     */
    void enqueue(Runnable command);

    /**
     * Runs a query on the event loop. Any thread.
     *
     * @param query completes the future that it is given, immediately or later
     * @return fails with an {@link dev.banyan.overlay.OverlayException} if the node has stopped or the query throws
     */
    <T> CompletableFuture<T> ask(Consumer<CompletableFuture<T>> query);

    /** Passes an input to the core, after any input that the core is processing. Does nothing once the session is over. On the event loop. */
    void tellCore(CoreInput input);

    /** The core, for read-only queries. On the event loop. */
    GroupCore core();

    /** Whether the session has ended. On the event loop. */
    boolean isOver();

    /** Completes, with a reason for users, when nothing of the session runs any more. Any thread. */
    CompletionStage<String> ended();

    /** Reads the node's place in the tree on the event loop, and fails as {@link #ask} does. */
    default <T> CompletableFuture<T> readTree(Function<Attachment, T> query) {
        return ask(answer -> answer.complete(query.apply(core().attachment())));
    }
}

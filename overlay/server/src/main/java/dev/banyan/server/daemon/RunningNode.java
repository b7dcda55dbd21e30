package dev.banyan.server.daemon;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.Done;

/** A running node, as the process that hosts it sees it. Thread-safe. */
public interface RunningNode {
    /** Returns the node's name, group and addresses, in one line. */
    String summary();

    /** Returns why the node fails its health check; empty if it passes. Blocks. */
    Optional<String> healthProblem();

    /** Returns the event loops that must stay responsive for the node to work. Does not block. */
    List<Executor> eventLoops();

    /** Completes when the node has stopped, for any reason, and exported its last traces; exceptionally after a failure. */
    CompletionStage<Done> ended();

    /** Announces that the node may return soon, leaves gracefully and stops. Blocks; a second call does nothing. */
    void stop();
}

package dev.banyan.server.cli.node;

import dev.banyan.overlay.OverlaySettings;
import dev.banyan.server.daemon.NodeProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.Done;

/** Loads the settings of a node and starts it, for {@link NodeCommand}. */
interface NodeRunner {
    /**
     * Reads a configuration.
     *
     * @param overrides settings in the form {@code KEY=VALUE}
     * @throws com.typesafe.config.ConfigException if the file cannot be read
     */
    OverlaySettings load(Path config, List<String> overrides);

    /**
     * Validates all settings without starting anything.
     *
     * @throws com.typesafe.config.ConfigException if a setting is missing or invalid
     */
    void check(OverlaySettings settings);

    /**
     * Starts a node.
     *
     * @param process the callbacks that the node uses to reload its settings
     * @throws com.typesafe.config.ConfigException if a setting is missing or invalid
     * @throws dev.banyan.overlay.OverlayException if the node cannot start
     */
    Running start(OverlaySettings settings, NodeProcess process);

    /** A running node. Thread-safe. */
    interface Running {
        /** Returns the node's name and addresses, in one line. */
        String summary();

        /** Returns why the node fails its health check; empty if it passes. Blocks. */
        Optional<String> healthProblem();

        /** Returns the event loops that must stay responsive for the node to work. Does not block. */
        List<Executor> eventLoops();

        /** Completes when the node has stopped, for any reason. */
        CompletionStage<Done> ended();

        /** Leaves gracefully and stops. Blocks; a second call does nothing. */
        void close();
    }
}

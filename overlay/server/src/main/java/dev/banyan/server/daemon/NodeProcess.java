package dev.banyan.server.daemon;

import dev.banyan.overlay.OverlaySettings;

/** The process that runs a node of its own, as far as the node needs it while it runs. Called by any thread. */
public interface NodeProcess {
    /**
     * Reads the node's settings anew, from where they came at the start.
     *
     * @throws com.typesafe.config.ConfigException if they cannot be read
     */
    OverlaySettings settings();

    /** Logs from now on as {@code banyan.log-level} says. */
    void logLevel(String level);
}

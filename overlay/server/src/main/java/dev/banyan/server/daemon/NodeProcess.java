package dev.banyan.server.daemon;

import dev.banyan.overlay.OverlaySettings;

/** The services that a standalone node needs from its process. Called from any thread. */
public interface NodeProcess {
    /**
     * Reads the settings again from their original sources.
     *
     * @throws com.typesafe.config.ConfigException if they cannot be read
     */
    OverlaySettings readSettings();

    /** Sets the log level to a value of {@code banyan.log-level}. */
    void setLogLevel(String level);
}

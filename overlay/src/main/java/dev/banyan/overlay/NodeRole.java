package dev.banyan.overlay;

import java.util.Locale;

/** The role of a node ({@code banyan.role}). Both roles have all features. */
public enum NodeRole {
    /** A member of the Pekko cluster. It has a port for the control channel (Pekko remoting), and one for links. */
    CORE,
    /** A node outside the Pekko cluster. It joins through {@code banyan.edge-seeds}, without Pekko remoting. */
    EDGE;

    /** Returns the name as in the configuration and in JSON: {@code core} or {@code edge}. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}

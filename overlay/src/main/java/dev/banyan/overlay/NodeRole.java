package dev.banyan.overlay;

import java.util.Locale;

/** The role of a node ({@code banyan.role}). Both roles have all features. */
public enum NodeRole {
    /** A member of the Pekko cluster. It has a control channel and a link port. */
    CORE,
    /** A node outside the Pekko cluster, which finds its groups through {@code banyan.edge-seeds} and uses only links. */
    EDGE;

    /** Returns the name as in the configuration and in JSON: {@code core} or {@code edge}. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}

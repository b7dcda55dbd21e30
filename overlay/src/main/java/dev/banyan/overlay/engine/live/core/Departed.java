package dev.banyan.overlay.engine.live.core;

import dev.banyan.tree.protocol.NodeId;
import java.util.Optional;

/**
 * A member for which acknowledgements no longer wait, and which may therefore lack acknowledged messages.
 *
 * @param stream the affected stream; empty if the departure is not limited to one stream
 */
public record Departed(NodeId member, Optional<StreamId> stream, Cause cause) {
    public enum Cause {
        /** The root evicted the member, which had no path to the root for longer than {@code banyan.live.orphan-grace}. */
        STRUCK,
        /** The member has left the group, or its process has ended. */
        GONE,
        /** The member was too slow, or missed messages for another reason, such as an ancestor's topic limit. */
        DEMOTED
    }
}

package dev.banyan.overlay.engine.live.core;

import dev.banyan.tree.protocol.NodeId;
import java.util.Optional;

/**
 * A member that is no longer waited for before a publisher's messages are acknowledged. The member may therefore miss
 * messages that were acknowledged to the publisher.
 *
 * @param stream the affected stream; empty if the departure is not limited to one stream
 */
public record Departed(NodeId member, Optional<StreamId> stream, Cause cause) {
    /** The reason for the departure. */
    public enum Cause {
        /**
         * The root evicted the member, because it had no path to the root for longer than {@code
         * banyan.live.orphan-grace}.
         */
        STRUCK,
        /** The member has left the group, or its process has ended. */
        GONE,
        /**
         * The member was too slow, or missed messages for another reason. For example, one of its ancestors in the tree
         * had reached its limit on topics, and refused the member's topic.
         */
        DEMOTED
    }
}

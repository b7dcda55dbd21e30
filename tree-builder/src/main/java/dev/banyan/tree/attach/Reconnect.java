package dev.banyan.tree.attach;

import dev.banyan.tree.protocol.NodeId;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Dials the parent again if its link has closed although the parent may still be running. That happens, for example,
 * when a node closes its connections because a certificate authority is no longer trusted.
 *
 * <p>The two alternatives to redialling can take so long that the root evicts this node: the failover plan works only
 * if the parent has really failed, and a search for a new parent sends control messages over connections that may be
 * closed too.
 */
final class Reconnect {
    /** If the link closes this soon after a redial, the fault is probably permanent, so another parent is sought. */
    static final Duration INTERVAL_MIN = Duration.ofSeconds(10);

    private final AttachParts parts;
    private @Nullable NodeId target;
    private long nextAllowedNanos = Long.MIN_VALUE;

    Reconnect(AttachParts parts) {
        this.parts = parts;
    }

    /** Makes the parent the first target of the next search, if it may be redialled now. Returns whether it did so. */
    boolean tryBegin(NodeId parent) {
        if (parts.search.isPersistent()
                || parts.departure.isLeaving()
                || parts.place.parentAddress().isEmpty()
                || parts.context.now() < nextAllowedNanos) {
            return false;
        }
        target = parent;
        nextAllowedNanos = parts.context.now() + INTERVAL_MIN.toNanos();
        return true;
    }

    boolean isTarget(NodeId node) {
        return node.equals(target);
    }

    /** Ends the attempt once the dial is over. If a dial to the root has failed, reports the root as lost. */
    void tick() {
        NodeId dialled = target;
        if (dialled == null || parts.search.isConnectingTo(dialled)) {
            return;
        }
        target = null;
        if (!parts.place.hasParent(dialled) && parts.place.hasRoot(dialled)) {
            parts.claims.rootLost(false);
        }
    }
}

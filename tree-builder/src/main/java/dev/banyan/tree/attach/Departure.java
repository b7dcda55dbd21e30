package dev.banyan.tree.attach;

import dev.banyan.tree.protocol.Effect;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;

/**
 * Leaves the tree gracefully. A root tells its successor to take over immediately. The links are closed only after the
 * children have moved or a timeout has expired.
 */
final class Departure {
    private final AttachParts parts;
    private final AttachContext context;
    private boolean leaving;
    private boolean left;
    private long deadlineNanos = Long.MAX_VALUE;

    Departure(AttachParts parts) {
        this.parts = parts;
        this.context = parts.context;
    }

    boolean isLeaving() {
        return leaving;
    }

    boolean hasLeft() {
        return left;
    }

    long nextWakeNanos() {
        return deadlineNanos;
    }

    void begin() {
        if (leaving) {
            return;
        }
        leaving = true;
        deadlineNanos = context.now() + context.settings.leaveTimeout().toNanos();
        if (parts.place.isRoot()) {
            // The root normally chooses its successor when it sends a heartbeat. Choose again now, because there may be
            // no successor yet, or the last one may have left.
            parts.rootDuty.refreshSuccessor();
            parts.failover.refresh();
        }
        Member successor = parts.place.successor();
        if (parts.place.isRoot() && successor != null) {
            // The receiver ignores the message's sequence number.
            context.send(successor.id(), new AttachMessage.Abdicated(1));
        }
        parts.rootDuty.sendToChildren(new AttachMessage.Leaving(parts.place.isRoot()));
    }

    /** Completes the departure once all children have moved or the timeout has expired. */
    void tick() {
        if (!leaving || (parts.children.count() > 0 && context.now() < deadlineNanos)) {
            return;
        }
        NodeId parent = parts.place.parent();
        if (parent != null) {
            context.sendOnLink(parent, new AttachMessage.Detached(true));
            context.addEffect(new Effect.CloseLink(parent, "leaving"));
        }
        for (NodeId child : parts.children.ids()) {
            context.addEffect(new Effect.CloseLink(child, "leaving"));
        }
        parts.search.cancel("leaving");
        end();
    }

    /** Marks the departure as complete and publishes {@link TreeEvent.Left}. */
    void end() {
        left = true;
        context.publish(new TreeEvent.Left());
    }
}

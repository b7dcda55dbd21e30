package dev.banyan.tree.attach;

import dev.banyan.tree.attach.AttachMessage.AttachRequest;
import dev.banyan.tree.attach.AttachMessage.Refusal;
import dev.banyan.tree.attach.Children.Child;
import dev.banyan.tree.protocol.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Gives a child's slot to a requester that displaces the child. The child moves first, and the vacated slot is reserved
 * immediately, so this node never exceeds its fan-out and neither the child nor the requester is ever without a parent. Only one
 * handover runs at a time.
 *
 * <p>In an {@link Exchange}, the child first attaches to any parent that has room. Its next search probes the requester's former
 * parent, or the requester itself if the child was that parent.
 */
final class Handover {
    private record Pending(NodeId child, NodeId requester, AttachRequest request, long deadlineNanos) {}

    private final AttachParts parts;
    private final AttachContext context;
    private @Nullable Pending pending;

    Handover(AttachParts parts) {
        this.parts = parts;
        this.context = parts.context;
    }

    /**
     * Asks the displaced child to move, and defers the response to the requester. Returns false if the request names no
     * child of this node, a different handover is running, the child was recently asked to move, or this node is about
     * to change its own parent.
     */
    boolean tryBegin(NodeId requester, AttachRequest request) {
        Child child = request.displaces().map(parts.children::get).orElse(null);
        if (child == null) {
            return false;
        }
        Pending current = pending;
        if (current != null
                && current.requester().equals(requester)
                && current.child().equals(child.id())) {
            pending = new Pending(child.id(), requester, request, current.deadlineNanos());
            return true;
        }
        if (current != null || parts.improvement.wasRecentlyAskedToMove(child) || parts.search.isMoving()) {
            return false;
        }
        long deadlineNanos = context.now() + AttachSettings.HANDOVER_TIME.toNanos();
        pending = new Pending(child.id(), requester, request, deadlineNanos);
        request.offers()
                .ifPresentOrElse(
                        newParent -> parts.improvement.askToVacate(child, newParent),
                        () -> parts.improvement.askToMove(child, requester));
        return true;
    }

    /** Responds to the requester that is waiting for the slot of the removed child, if there is one. */
    void childGone(NodeId child) {
        Pending current = pending;
        if (current != null && current.child().equals(child)) {
            pending = null;
            parts.admission.respondAfterHandover(current.requester(), current.request());
        }
    }

    void tick() {
        Pending current = pending;
        if (current != null && context.now() >= current.deadlineNanos()) {
            pending = null;
            context.send(
                    current.requester(),
                    new AttachMessage.AttachRefused(
                            current.request().sequence(),
                            Refusal.MOVING,
                            parts.admission.position(current.request().child())));
        }
    }

    long nextWakeNanos() {
        return pending == null ? Long.MAX_VALUE : pending.deadlineNanos();
    }
}

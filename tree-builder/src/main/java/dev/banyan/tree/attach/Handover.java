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
    private record Pending(NodeId child, NodeId requester, AttachRequest request, long endsNanos) {}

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
        Pending known = pending;
        if (known != null
                && known.requester().equals(requester)
                && known.child().equals(child.id())) {
            pending = new Pending(child.id(), requester, request, known.endsNanos());
            return true;
        }
        if (known != null || parts.improvement.wasAskedToMove(child) || parts.search.isMoving()) {
            return false;
        }
        long ends = context.now() + AttachSettings.HANDOVER_TIME.toNanos();
        pending = new Pending(child.id(), requester, request, ends);
        request.offers()
                .ifPresentOrElse(
                        offered -> parts.improvement.askToVacate(child, offered),
                        () -> parts.improvement.askToMove(child, requester));
        return true;
    }

    /** Responds to the requester that is waiting for the slot of the removed child, if there is one. */
    void childGone(NodeId child) {
        Pending ended = pending;
        if (ended != null && ended.child().equals(child)) {
            pending = null;
            parts.admission.answerAfterHandover(ended.requester(), ended.request());
        }
    }

    void tick() {
        Pending late = pending;
        if (late != null && context.now() >= late.endsNanos()) {
            pending = null;
            context.send(
                    late.requester(),
                    new AttachMessage.AttachRefused(
                            late.request().sequence(),
                            Refusal.MOVING,
                            parts.admission.position(late.request().child())));
        }
    }

    long nextWakeNanos() {
        return pending == null ? Long.MAX_VALUE : pending.endsNanos();
    }
}

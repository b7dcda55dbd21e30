package dev.banyan.tree.attach;

import dev.banyan.tree.attach.AttachMessage.AttachRequest;
import dev.banyan.tree.attach.AttachMessage.Refusal;
import dev.banyan.tree.attach.Children.Child;
import dev.banyan.tree.attach.Children.Slot;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import java.util.List;
import java.util.Optional;

/** Responds to peers that want this node as their parent. Each attach request is accepted, redirected, or refused with a reason. */
final class Admission {
    /**
     * The delay that a member on a metered connection adds to its advertised delay, unless it is the root. It is half
     * the penalty for a parent in another site. Other nodes thus prefer an unmetered parent, unless it is in a more
     * distant site than the metered one.
     */
    private static final long METERED_DELAY_NANOS = ParentCost.SITE_STEP_NANOS / 2;

    private final AttachParts parts;
    private final AttachContext context;
    private final Place place;
    private final Children children;

    Admission(AttachParts parts) {
        this.parts = parts;
        this.context = parts.context;
        this.place = parts.place;
        this.children = parts.children;
    }

    /** Responds to a probe. A sender behind NAT also learns of members that may be on its local network. */
    AttachMessage.ProbeReply replyToProbe(NodeId from, AttachMessage.ProbeRequest probe) {
        Optional<Site> site = probe.natSite();
        boolean needsNatSlot =
                site.filter(other -> !other.sharesNetworkWith(context.site())).isPresent();
        Optional<List<NodeId>> localPeers = site.map(
                        other -> parts.roster.natMembers().localPeersOf(other, from))
                .filter(peers -> !peers.isEmpty());
        return new AttachMessage.ProbeReply(probe.sequence(), position(usualSlotOf(from, needsNatSlot)), localPeers);
    }

    /** Returns this node's position in the tree, with the number of free slots that the given member may take. */
    Position position(Member requester) {
        return position(usualSlotOf(requester));
    }

    private Slot usualSlotOf(Member requester) {
        return usualSlotOf(requester.id(), requester.isBehindNatFor(context.site()));
    }

    private static Slot usualSlotOf(NodeId requester, boolean needsNatSlot) {
        if (needsNatSlot) {
            return Slot.NAT;
        }
        return requester.isDialable() ? Slot.ORDINARY : Slot.OUTBOUND;
    }

    private Position position(Slot slot) {
        boolean acceptsChildren = !parts.departure.isLeaving();
        return new Position(
                Optional.ofNullable(place.root()),
                place.isAttached(),
                place.delayNanos() + (context.self.isMetered() && !place.isRoot() ? METERED_DELAY_NANOS : 0),
                acceptsChildren ? freeSlots(slot, Urgency.JOIN) : 0,
                acceptsChildren ? freeSlots(slot, Urgency.ORPHAN) : 0,
                parts.vivaldi.coordinate(),
                context.self.site());
    }

    private int freeSlots(Slot slot, Urgency urgency) {
        return slot == Slot.ORDINARY && urgency != Urgency.ORPHAN ? children.freeSlots() : children.free(slot);
    }

    void respond(NodeId from, AttachRequest request) {
        Optional<Refusal> refusal = refusal(from, request);
        if (refusal.isPresent()) {
            context.send(
                    from,
                    new AttachMessage.AttachRefused(request.sequence(), refusal.get(), position(request.child())));
        } else if (mayReserve(from, request)) {
            accept(from, request);
        } else if (usualSlotOf(request.child()) != Slot.ORDINARY) {
            redirect(from, request);
        } else if (tryReplaceLostParent(from, request) || parts.handover.tryBegin(from, request)) {
            // The response has been sent, or will be sent when the handover completes or times out.
            return;
        } else if (children.ordinary().isEmpty()) {
            // All slots are reserved for nodes that have not dialled yet, so there is no child to redirect to.
            context.send(
                    from,
                    new AttachMessage.AttachRefused(request.sequence(), Refusal.MOVING, position(request.child())));
        } else {
            redirect(from, request);
        }
    }

    private void redirect(NodeId from, AttachRequest request) {
        context.send(
                from,
                new AttachMessage.AttachRedirected(
                        request.sequence(), position(request.child()), children.hints(parts.roster)));
    }

    /** Reserves a slot for a request in a link handshake; empty if none is free now or the request is refused. */
    Optional<Children.Reservation> reserveForHandshake(NodeId from, AttachRequest request) {
        return refusal(from, request).isEmpty() && mayReserve(from, request)
                ? Optional.of(children.reserve(request))
                : Optional.empty();
    }

    /**
     * Responds once a displaced child has vacated its slot ({@link Handover}). The requester is then allowed to take
     * even a slot that is kept for orphans.
     */
    void respondAfterHandover(NodeId from, AttachRequest request) {
        if (refusal(from, request).isEmpty() && children.freeSlotsForOrphans() > 0) {
            accept(from, request);
        } else {
            respond(from, request);
        }
    }

    private void accept(NodeId from, AttachRequest request) {
        Children.Reservation reservation = children.reserve(request);
        context.send(
                from,
                new AttachMessage.AttachAccepted(
                        request.sequence(),
                        reservation.number(),
                        context.self.dataAddress(),
                        position(request.child())));
    }

    private Optional<Refusal> refusal(NodeId from, AttachRequest request) {
        if (parts.departure.isLeaving()) {
            return Optional.of(Refusal.LEAVING);
        }
        if (place.pathContains(from) || from.equals(context.id())) {
            return Optional.of(Refusal.IN_ROOT_PATH);
        }
        if (context.self.slots() == 0) {
            return Optional.of(Refusal.NO_SLOTS);
        }
        boolean isExpected = isPlannedOrphan(from, request) || parts.search.isDisplacing(from);
        if (!place.isAttached() && !isExpected) {
            return Optional.of(Refusal.NOT_ATTACHED);
        }
        if (place.root() != null
                && request.child().rank().isBetterThan(place.root().rank())) {
            return Optional.of(Refusal.BETTER_ROOT);
        }
        if (parts.search.isMoving() && request.subtreeSize() > 1 && !isExpected) {
            return Optional.of(Refusal.MOVING);
        }
        return isCrossingRequest(from, request) ? Optional.of(Refusal.MOVING) : Optional.empty();
    }

    /**
     * Whether the request must be refused because this node is trying to attach to the requester. If two nodes ask each
     * other, only the lower-ranked one accepts. A node that is already dialling the other never accepts.
     */
    private boolean isCrossingRequest(NodeId from, AttachRequest request) {
        boolean ranksHigher = context.self.rank().isBetterThan(request.child().rank());
        return parts.search.isConnectingTo(from) || (parts.search.isRequesting(from) && ranksHigher);
    }

    /**
     * Whether the requester is an orphaned sibling that the failover plan assigns to this node, and so is accepted even
     * before this node has found a new parent. This exception ends when the last root heartbeat is older than its timeout plus
     * {@code orphanGrace}; otherwise, a tree that has lost its root would keep following outdated plans.
     */
    private boolean isPlannedOrphan(NodeId from, AttachRequest request) {
        long beaconAgeMaxNanos =
                place.beaconTimeoutNanos() + context.settings.orphanGrace().toNanos();
        return request.urgency() == Urgency.ORPHAN
                && place.beaconAge() <= beaconAgeMaxNanos
                && parts.failover.isAssignedToThisNode(from);
    }

    /**
     * Gives an orphan the slot of its former parent, if that parent is an unresponsive child of this node. The failover
     * plan relies on this slot, which would otherwise stay occupied until the link times out.
     *
     * @return whether a response has been sent
     */
    private boolean tryReplaceLostParent(NodeId from, AttachRequest request) {
        NodeId parent = request.urgency() == Urgency.ORPHAN ? parts.roster.parentOf(from) : null;
        Child lost = parent == null ? null : children.get(parent);
        if (lost == null || !lost.isSuspected) {
            return false;
        }
        boolean hadReservation = children.hasReservation(from);
        parts.changes.disconnectChild(lost.id(), "unresponsive, and its children are looking for new parents");
        if (!hadReservation && children.hasReservation(from)) {
            // The requester was waiting for a handover of that slot. Removing the child completed it and sent the
            // response.
            return true;
        }
        if (children.freeSlotsForOrphans() == 0) {
            return false;
        }
        accept(from, request);
        return true;
    }

    private boolean mayReserve(NodeId from, AttachRequest request) {
        if (children.contains(from) || children.hasReservation(from, request.childToMoveBelow())) {
            return true;
        }
        Slot slot = children.slotOf(request);
        if (slot != Slot.ORDINARY) {
            return children.free(slot) > 0;
        }
        Optional<NodeId> displacedId = request.childToMoveBelow();
        if (displacedId.isPresent()) {
            Child displaced = children.get(displacedId.get());
            return displaced != null
                    && !parts.improvement.wasRecentlyAskedToMove(displaced)
                    && children.freeSlotsForOrphans() > 0;
        }
        return freeSlots(slot, request.urgency()) > 0;
    }
}

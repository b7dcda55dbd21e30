package dev.banyan.tree.attach;

import dev.banyan.tree.latency.Coordinate;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.site.SiteMessage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The slots of this node: children whose links are open, and reservations of those that may still dial. Children that cannot be dialled
 * have slots of their own, the outbound slots, so that they never take a place where the tree has to grow.
 */
final class Children {
    /** A child whose link is open. */
    static final class Child {
        /** Changes with its site. */
        Member member;

        /** Whether it has an outbound slot. */
        boolean outbound;

        /** Grows when the child has tried to move and stayed. */
        long attachNumber;

        long rttNanos;

        /** The shortest round trip measured on the link: queues only ever add to it. */
        long leastRttNanos = Long.MAX_VALUE;

        int freeSlots;
        Coordinate coordinate;
        long askedToMoveAtNanos = Long.MIN_VALUE;
        /** Whether nothing came over its link for a while. */
        boolean silent;
        /** The size of its subtree according to its last report; 0 if it reports none. */
        int reportedSize;

        final RosterAudit.Dispute dispute = new RosterAudit.Dispute();
        /** Where a child that only dials out was last told to go if this node is lost. */
        List<AttachMessage.Assignment> failoverPlan = List.of();

        /** What it has last reported of the links in its subtree. */
        SiteMessage.Links links = SiteMessage.Links.NONE;

        Child(Member member, long attachNumber, long rttNanos, Coordinate coordinate) {
            this.member = member;
            this.attachNumber = attachNumber;
            this.rttNanos = rttNanos;

            this.freeSlots = member.slots();
            this.coordinate = coordinate;
        }

        NodeId id() {
            return member.id();
        }
    }

    /** A slot kept for one that was accepted and has not dialled yet. */
    record Reservation(
            long number,
            Member member,
            long attachNumber,
            long rttNanos,
            Optional<NodeId> displaces,
            boolean outbound,
            long endsNanos) {}

    private final AttachContext context;
    private final Coordinate unknownPlace;
    private final TreeMap<NodeId, Child> children = new TreeMap<>();
    private final TreeMap<NodeId, Reservation> reservations = new TreeMap<>();
    private long reservationCounter;
    private int outboundCount;

    Children(AttachContext context) {
        this.context = context;
        this.unknownPlace = Coordinate.unknown(context.settings.coordinate());
    }

    Collection<Child> all() {
        return children.values();
    }

    /** The children that can be dialled, and so can be a parent. */
    Collection<Child> dialable() {
        return outboundCount == 0
                ? all()
                : all().stream().filter(child -> !child.outbound).toList();
    }

    /** In order of the ids. */
    List<NodeId> ids() {
        return List.copyOf(children.keySet());
    }

    int count() {
        return children.size();
    }

    @Nullable
    Child get(NodeId node) {
        return children.get(node);
    }

    boolean contains(NodeId node) {
        return children.containsKey(node);
    }

    /** Ordinary slots in use: children, and reservations of those that are not children already. */
    int used() {
        return children.size() - outboundCount + reserved(false);
    }

    /** Outbound slots in use, counted in the same way. */
    int usedOutbound() {
        return outboundCount + reserved(true);
    }

    private int reserved(boolean outbound) {
        int count = 0;
        if (reservations.isEmpty()) {
            return count;
        }
        for (Reservation reserved : reservations.values()) {
            if (reserved.outbound() == outbound
                    && !children.containsKey(reserved.member().id())) {
                count++;
            }
        }
        return count;
    }

    /** Whether that member has or would get an outbound slot. One that has found itself unreachable may also take an ordinary one. */
    boolean isOutbound(Member member) {
        Child child = children.get(member.id());
        if (child != null) {
            return child.outbound;
        }
        Reservation reservation = reservations.get(member.id());
        if (reservation != null) {
            return reservation.outbound();
        }
        return !member.id().isDialable() || (Reachability.hasSteppedDown(member) && freeOutboundSlots() > 0);
    }

    int freeOutboundSlots() {
        return context.self.slots() == 0 ? 0 : Math.max(0, context.settings.outboundSlots() - usedOutbound());
    }

    int freeOrphanSlots() {
        return Math.max(0, context.self.slots() - used());
    }

    int freeSlots() {
        int kept = context.settings.orphanSlotsOf(context.self.slots());
        return Math.max(0, context.self.slots() - kept - used());
    }

    /** Whether a slot kept for orphans is in use. */
    boolean isOvercommitted() {
        return children.size() - outboundCount
                > context.self.slots() - context.settings.orphanSlotsOf(context.self.slots());
    }

    Reservation reserve(AttachMessage.AttachRequest request) {
        // The random part keeps a node from using the reservation number it was given in an earlier life of this node.
        long number = ++reservationCounter << 20 | context.random.nextInt(1 << 20);
        Reservation reservation = new Reservation(
                number,
                request.child(),
                request.attachNumber(),
                request.rttNanos(),
                request.movesUnderSender(),
                isOutbound(request.child()),
                context.now() + context.patient(context.settings.reservationTime()));
        reservations.put(request.child().id(), reservation);
        return reservation;
    }

    void cancel(NodeId node, long number) {
        Reservation reservation = reservations.get(node);
        if (reservation != null && reservation.number() == number) {
            reservations.remove(node);
        }
    }

    /** Turns the reservation into a child; empty if there is none of that number. */
    Optional<Reservation> redeem(NodeId node, long number) {
        Reservation reservation = reservations.get(node);
        if (reservation == null || reservation.number() != number) {
            return Optional.empty();
        }
        reservations.remove(node);
        Child child = new Child(reservation.member(), reservation.attachNumber(), reservation.rttNanos(), unknownPlace);
        child.outbound = reservation.outbound();
        outboundCount += child.outbound && !children.containsKey(node) ? 1 : 0;
        children.put(node, child);
        return Optional.of(reservation);
    }

    @Nullable
    Child remove(NodeId node) {
        Child removed = children.remove(node);
        outboundCount -= removed != null && removed.outbound ? 1 : 0;
        return removed;
    }

    /** Drops the reservations that were not used in time, and returns their number. */
    int expireReservations() {
        int before = reservations.size();
        if (before > 0) {
            reservations.values().removeIf(r -> r.endsNanos() <= context.now());
        }
        return before - reservations.size();
    }

    void cancelReservations() {
        reservations.clear();
    }

    /** Whether the node was granted the same before and has not dialled yet. */
    boolean hasReservation(NodeId node, Optional<NodeId> displaces) {
        Reservation reservation = reservations.get(node);
        return reservation != null && reservation.displaces().equals(displaces);
    }

    /** Whether the node may dial at any moment. */
    boolean hasReservation(NodeId node) {
        return reservations.containsKey(node);
    }

    boolean hasReservations() {
        return !reservations.isEmpty();
    }

    long nextExpiryNanos() {
        long next = Long.MAX_VALUE;
        if (reservations.isEmpty()) {
            return next;
        }
        for (Reservation r : reservations.values()) {
            next = Math.min(next, r.endsNanos());
        }
        return next;
    }

    /** The children as hints for a redirected node, nearest first. */
    List<ChildHint> hints(SubtreeMembers roster) {
        List<ChildHint> hints = new ArrayList<>();
        for (Child child : dialable()) {
            hints.add(new ChildHint(
                    child.id(),
                    child.rttNanos,
                    child.member.slots(),
                    child.freeSlots,
                    roster.size(child.id()),
                    child.coordinate,
                    child.member.site()));
        }
        hints.sort(Comparator.comparingLong(ChildHint::rttNanos).thenComparing(ChildHint::child));
        return hints;
    }
}

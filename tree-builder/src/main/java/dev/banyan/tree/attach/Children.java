package dev.banyan.tree.attach;

import dev.banyan.tree.latency.Coordinate;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.site.SiteMessage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The slots of this node: children whose links are open, and reservations of those that may still dial. Children that this node cannot dial
 * have slots of their own, so that they never take a place where the tree has to grow.
 */
final class Children {
    /** The kinds of slots, each with its own limit. */
    enum Slot {
        /** Limited by the fan-out. */
        ORDINARY,
        /** For a child that only dials out, or that reaches no member with an ordinary slot. */
        OUTBOUND,
        /** For a child behind NAT in another network. */
        NAT
    }

    /** A child whose link is open. */
    static final class Child {
        /** Changes with its site. */
        Member member;

        Slot slot = Slot.ORDINARY;

        /** The rate of heartbeats that it was last told. */
        AttachMessage.Pace pace = IdleMode.FULL_RATE;

        /** When it was last sent a heartbeat. */
        long heartbeatAtNanos = Long.MIN_VALUE;

        /** Until when its subtree counts as carrying data. */
        long activeUntilNanos = Long.MIN_VALUE;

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

        /** Whether it is not offered to other members as a parent. */
        boolean isOutbound() {
            return slot != Slot.ORDINARY;
        }
    }

    /** A slot kept for one that was accepted and has not dialled yet. */
    record Reservation(
            long number,
            Member member,
            long attachNumber,
            long rttNanos,
            Optional<NodeId> displaces,
            Slot slot,
            long endsNanos) {}

    private final AttachContext context;
    private final Coordinate unknownPlace;
    private final TreeMap<NodeId, Child> children = new TreeMap<>();
    private final TreeMap<NodeId, Reservation> reservations = new TreeMap<>();
    private long reservationCounter;
    /** The number of children in each kind of slot. */
    private final Map<Slot, Integer> counts = new EnumMap<>(Slot.class);

    Children(AttachContext context) {
        this.context = context;
        this.unknownPlace = Coordinate.unknown(context.settings.coordinate());
    }

    Collection<Child> all() {
        return children.values();
    }

    /** The children that can be dialled, and so can be a parent. */
    Collection<Child> dialable() {
        return count(Slot.ORDINARY) == count()
                ? all()
                : all().stream().filter(child -> !child.isOutbound()).toList();
    }

    /** In order of the ids. */
    List<NodeId> ids() {
        return List.copyOf(children.keySet());
    }

    int count() {
        return children.size();
    }

    private int count(Slot slot) {
        return counts.getOrDefault(slot, 0);
    }

    @Nullable
    Child get(NodeId node) {
        return children.get(node);
    }

    boolean contains(NodeId node) {
        return children.containsKey(node);
    }

    /** Ordinary slots in use. */
    int used() {
        return used(Slot.ORDINARY);
    }

    /** Slots of that kind in use: children, and reservations of those that are not children already. */
    int used(Slot slot) {
        int count = count(slot);
        if (reservations.isEmpty()) {
            return count;
        }
        for (Reservation reserved : reservations.values()) {
            if (reserved.slot() == slot
                    && !children.containsKey(reserved.member().id())) {
                count++;
            }
        }
        return count;
    }

    /** The slot that the sender has or would get. One that may use either kind takes an outbound slot while there is one. */
    Slot slotOf(AttachMessage.AttachRequest request) {
        Member member = request.child();
        Child child = children.get(member.id());
        if (child != null) {
            return child.slot;
        }
        Reservation reservation = reservations.get(member.id());
        if (reservation != null) {
            return reservation.slot();
        }
        if (member.isBehindNatFor(context.site())) {
            return Slot.NAT;
        }
        boolean mayUseEither =
                Reachability.hasSteppedDown(member) || request.lastResort().isPresent();
        return !member.id().isDialable() || (mayUseEither && free(Slot.OUTBOUND) > 0) ? Slot.OUTBOUND : Slot.ORDINARY;
    }

    /** The free slots of that kind, including those that are kept for orphans. */
    int free(Slot slot) {
        int limit = switch (slot) {
            case ORDINARY -> context.self.slots();
            case OUTBOUND -> context.settings.outboundSlots();
            case NAT -> context.settings.natSlots();
        };
        return context.self.slots() == 0 ? 0 : Math.max(0, limit - used(slot));
    }

    int freeOrphanSlots() {
        return free(Slot.ORDINARY);
    }

    int freeSlots() {
        int kept = context.settings.orphanSlotsOf(context.self.slots());
        return Math.max(0, context.self.slots() - kept - used());
    }

    /** Whether a slot kept for orphans is in use. */
    boolean isOvercommitted() {
        return count(Slot.ORDINARY) > context.self.slots() - context.settings.orphanSlotsOf(context.self.slots());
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
                slotOf(request),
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
        child.slot = reservation.slot();
        remove(node);
        children.put(node, child);
        counts.merge(child.slot, 1, Integer::sum);
        return Optional.of(reservation);
    }

    @Nullable
    Child remove(NodeId node) {
        Child removed = children.remove(node);
        if (removed != null) {
            counts.merge(removed.slot, -1, Integer::sum);
        }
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

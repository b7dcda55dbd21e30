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
 * This node's children, and the reservations for accepted nodes that have yet to dial. Each occupies one slot. Children
 * that others cannot dial have separate limits, so that the ordinary slots remain for members that can relay.
 */
final class Children {
    /** The kinds of slots, each with its own limit. */
    enum Slot {
        /** For a child that may have children itself. The limit is the fan-out. */
        ORDINARY,
        /** For a child that accepts no connections, or that cannot reach any member with a free ordinary slot. */
        OUTBOUND,
        /** For a child behind NAT in another network. */
        NAT
    }

    /** A child whose link is open. */
    static final class Child {
        Member member;

        Slot slot = Slot.ORDINARY;

        /** The rate at which this node forwards the root's heartbeats to the child, as last announced to the child. */
        AttachMessage.Pace pace = IdleMode.FULL_RATE;

        /** When the child was last sent a heartbeat; {@link Long#MIN_VALUE} makes the next one due for it. */
        long heartbeatAtNanos = Long.MIN_VALUE;

        /** Until this time, heartbeats use the full rate because the child's subtree recently sent or received data. */
        long activeUntilNanos = Long.MIN_VALUE;

        /** The child's attach number. It can increase while the child keeps this parent, for example after a failed move. */
        long attachNumber;

        long rttNanos;

        /** The minimum round-trip time measured on the link, which excludes queueing delay. */
        long minRttNanos = Long.MAX_VALUE;

        int freeSlots;
        Coordinate coordinate;
        long askedToMoveAtNanos = Long.MIN_VALUE;
        /** Whether the child's link is suspect because nothing has been received on it recently. */
        boolean isSuspected;
        /** The subtree size in the child's last report; 0 before the first report, or below protocol version 5. */
        int reportedSize;

        /** Tracks a disagreement between the child's report and this node's roster. */
        final RosterAudit.Dispute dispute = new RosterAudit.Dispute();
        /** The failover plan last sent to this child. Unused for children in ordinary slots, which share one plan. */
        List<AttachMessage.Assignment> failoverPlan = List.of();

        /** The child's latest summary of the round-trip times of the tree links in its subtree. */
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

        /** Whether the child occupies an outbound or NAT slot, and so is not offered to other members as a parent. */
        boolean occupiesSpecialSlot() {
            return slot != Slot.ORDINARY;
        }
    }

    /**
     * A slot reserved for a node that was accepted and has not dialled yet.
     *
     * @param displaces the child that is asked to move below the accepted node once that node has dialled
     */
    record Reservation(
            long number,
            Member member,
            long attachNumber,
            long rttNanos,
            Optional<NodeId> displaces,
            Slot slot,
            long expiresNanos) {}

    private final AttachContext context;
    private final Coordinate unknownCoordinate;
    private final TreeMap<NodeId, Child> children = new TreeMap<>();
    private final TreeMap<NodeId, Reservation> reservations = new TreeMap<>();
    private long reservationCounter;
    private final Map<Slot, Integer> childCountsBySlot = new EnumMap<>(Slot.class);

    Children(AttachContext context) {
        this.context = context;
        this.unknownCoordinate = Coordinate.unknown();
    }

    Collection<Child> all() {
        return children.values();
    }

    /** Returns the children in ordinary slots, which other members may choose as their parent. */
    Collection<Child> ordinary() {
        return count(Slot.ORDINARY) == count()
                ? all()
                : all().stream().filter(child -> !child.occupiesSpecialSlot()).toList();
    }

    List<NodeId> ids() {
        return List.copyOf(children.keySet());
    }

    int count() {
        return children.size();
    }

    private int count(Slot slot) {
        return childCountsBySlot.getOrDefault(slot, 0);
    }

    @Nullable
    Child get(NodeId node) {
        return children.get(node);
    }

    boolean contains(NodeId node) {
        return children.containsKey(node);
    }

    /** Returns the ordinary slots in use, including reserved ones. */
    int used() {
        return used(Slot.ORDINARY);
    }

    /** Returns the slots of that kind in use: children, and reservations for nodes that are not already children. */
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

    /**
     * Returns the kind of slot that the requester has or would get. A requester that has found itself unreachable (see
     * {@link Reachability}), or that can reach no other parent, gets an outbound slot if one is free, else an ordinary
     * one.
     */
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

    /** Returns the free slots of that kind, including those kept for orphans; always 0 if the fan-out is 0. */
    int free(Slot slot) {
        int limit = switch (slot) {
            case ORDINARY -> context.self.slots();
            case OUTBOUND -> context.settings.outboundSlots();
            case NAT -> context.settings.natSlots();
        };
        return context.self.slots() == 0 ? 0 : Math.max(0, limit - used(slot));
    }

    /** Returns the free ordinary slots that an orphan may take: all of them, including those kept for orphans. */
    int freeSlotsForOrphans() {
        return free(Slot.ORDINARY);
    }

    /** Returns the free ordinary slots, excluding those kept for orphans. */
    int freeSlots() {
        int kept = context.settings.orphanSlotsOf(context.self.slots());
        return Math.max(0, context.self.slots() - kept - used());
    }

    /** Whether a child occupies one of the slots that are kept free for orphans. */
    boolean isOvercommitted() {
        return count(Slot.ORDINARY) > context.self.slots() - context.settings.orphanSlotsOf(context.self.slots());
    }

    Reservation reserve(AttachMessage.AttachRequest request) {
        // The counter starts again after a restart. The random bits prevent a peer from redeeming a reservation that
        // this node granted before the restart.
        long number = ++reservationCounter << 20 | context.random.nextInt(1 << 20);
        Reservation reservation = new Reservation(
                number,
                request.child(),
                request.attachNumber(),
                request.rttNanos(),
                request.childToMoveBelow(),
                slotOf(request),
                context.now() + context.extendedNanos(AttachSettings.RESERVATION_TIME));
        reservations.put(request.child().id(), reservation);
        return reservation;
    }

    void cancel(NodeId node, long number) {
        Reservation reservation = reservations.get(node);
        if (reservation != null && reservation.number() == number) {
            reservations.remove(node);
        }
    }

    /** Turns a reservation into a child. Returns empty if the node has no reservation with that number. */
    Optional<Reservation> redeem(NodeId node, long number) {
        Reservation reservation = reservations.get(node);
        if (reservation == null || reservation.number() != number) {
            return Optional.empty();
        }
        reservations.remove(node);
        Child child =
                new Child(reservation.member(), reservation.attachNumber(), reservation.rttNanos(), unknownCoordinate);
        child.slot = reservation.slot();
        remove(node);
        children.put(node, child);
        childCountsBySlot.merge(child.slot, 1, Integer::sum);
        return Optional.of(reservation);
    }

    @Nullable
    Child remove(NodeId node) {
        Child removed = children.remove(node);
        if (removed != null) {
            childCountsBySlot.merge(removed.slot, -1, Integer::sum);
        }
        return removed;
    }

    /** Drops the reservations that were not used in time, and returns their number. */
    int expireReservations() {
        int before = reservations.size();
        if (before > 0) {
            reservations.values().removeIf(r -> r.expiresNanos() <= context.now());
        }
        return before - reservations.size();
    }

    void cancelReservations() {
        reservations.clear();
    }

    /** Whether the node holds a reservation that displaces exactly the given child, or no child if {@code displaces} is empty. */
    boolean hasReservation(NodeId node, Optional<NodeId> displaces) {
        Reservation reservation = reservations.get(node);
        return reservation != null && reservation.displaces().equals(displaces);
    }

    /** Whether the node holds a reservation, and so may dial at any moment. */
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
            next = Math.min(next, r.expiresNanos());
        }
        return next;
    }

    /** Describes the children in ordinary slots, nearest first, for a redirect. */
    List<ChildHint> hints(SubtreeMembers roster) {
        List<ChildHint> hints = new ArrayList<>();
        for (Child child : ordinary()) {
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

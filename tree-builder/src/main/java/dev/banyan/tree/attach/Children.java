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
 * Tracks this node's children, and the reservations for nodes that it has accepted as children but that have yet to
 * <i>dial</i> (open a connection to) it. Each child or reservation occupies one <i>slot</i>. Children that other
 * members cannot dial are counted against separate limits, so that the ordinary slots remain available to members that
 * can have children themselves. Some ordinary slots may be kept free for <i>orphans</i>, which are members that have
 * lost their parent.
 */
final class Children {
    /** The kinds of slots, each with its own limit. */
    enum Slot {
        /**
         * The default kind, for a child that may have children itself. The limit is this node's fan-out ({@link
         * Member#slots}).
         */
        ORDINARY,
        /** For a child that accepts no connections, or that cannot reach any member with a free ordinary slot. */
        OUTBOUND,
        /** For a child behind NAT in another network. */
        NAT
    }

    /** A child whose link is open. */
    static final class Child {
        /** The child's description, which is replaced when its site or connectivity changes. */
        Member member;

        Slot slot = Slot.ORDINARY;

        /** The rate at which this node forwards the root's heartbeats to the child, as last announced to the child. */
        AttachMessage.Pace pace = IdleMode.FULL_RATE;

        /** The time at which the child was last sent a heartbeat. */
        long heartbeatAtNanos = Long.MIN_VALUE;

        /**
         * Until this time, the child receives heartbeats at the normal rate instead of the reduced rate of {@link
         * IdleMode}, because it has reported that its subtree sends or receives data.
         */
        long activeUntilNanos = Long.MIN_VALUE;

        /**
         * The sequence number of the child's current {@link MembershipRecord}. It can increase while the child keeps
         * this parent, for example after the child has tried and failed to move to another parent.
         */
        long attachNumber;

        long rttNanos;

        /** The minimum round-trip time measured on the link, which excludes queueing delay. */
        long leastRttNanos = Long.MAX_VALUE;

        int freeSlots;
        Coordinate coordinate;
        long askedToMoveAtNanos = Long.MIN_VALUE;
        /** Whether the child's link is suspect because nothing has been received on it recently. */
        boolean silent;
        /**
         * The size of the child's subtree according to its last report. It is 0 before the first report, and if the
         * child uses a protocol version below 5, whose reports contain no size.
         */
        int reportedSize;

        final RosterAudit.Dispute dispute = new RosterAudit.Dispute();
        /**
         * The failover plan (the new parent for the case that this node fails) that was last sent to this child. Used
         * only for a child without an ordinary slot, because the children in ordinary slots all share one plan.
         */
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

        /** Whether the child has no ordinary slot, and so is not offered to other members as a parent. */
        boolean isOutbound() {
            return slot != Slot.ORDINARY;
        }
    }

    /**
     * A slot reserved for a node that was accepted and has not dialled yet.
     *
     * @param displaces the child whose position the node takes, and which is then asked to move below that node; empty
     *     if there is none
     */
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
        this.unknownPlace = Coordinate.unknown();
    }

    Collection<Child> all() {
        return children.values();
    }

    /** Returns the children in ordinary slots, which other members may choose as their parent. */
    Collection<Child> dialable() {
        return count(Slot.ORDINARY) == count()
                ? all()
                : all().stream().filter(child -> !child.isOutbound()).toList();
    }

    /** Returns the children's IDs in ascending order. */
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
     * Returns the kind of slot that the requester has or would get. Two kinds of requesters may use either an ordinary
     * or an outbound slot, and get an outbound slot if one is free: a requester that has detected that other members
     * cannot dial it (see {@link Reachability}), and one that cannot reach any member with a free ordinary slot.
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

    /**
     * Returns the free slots of that kind, including those that are reserved for orphans. Returns 0 for every kind if
     * this node's fan-out is 0.
     */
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
                request.movesUnderSender(),
                slotOf(request),
                context.now() + context.patient(AttachSettings.RESERVATION_TIME));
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

    /**
     * Whether the node holds a reservation that displaces exactly the given child, or no child if {@code displaces} is
     * empty.
     */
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
            next = Math.min(next, r.endsNanos());
        }
        return next;
    }

    /**
     * Describes the children in ordinary slots, nearest first, as candidate parents for a node that this node has no
     * room for.
     */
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

package dev.banyan.tree.attach;

import dev.banyan.tree.attach.Children.Child;
import dev.banyan.tree.attach.ParentSearch.Goal;
import dev.banyan.tree.backoff.Backoff;
import dev.banyan.tree.latency.FalseAlarms;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.site.MemberTree;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Periodically starts a search for a better parent, called a look. Also asks children to vacate slots that are needed for others. */
final class Improvement {
    /**
     * The maximum time between two looks. In simulations with members in 242 cities and fan-out 2, control traffic is
     * 1,210 bytes per member and second with a maximum of 40 s, and 1,040 with 120 s. The mean delays differ by at most 2 %. The
     * interval is deliberately not reset when a member's delay grows: whole subtrees would search at once, and the mean
     * delay would be 11 % longer.
     */
    private static final Duration IMPROVE_INTERVAL_MAX = Duration.ofSeconds(60);

    private static final int DOUBLINGS_MAX = 10;

    /**
     * A node behind NAT whose parent is outside its network makes this many extra looks before the interval starts to
     * double, so that the members of a branch office that start together find each other.
     */
    private static final int EXTRA_LOOKS_BEHIND_NAT = 3;

    /**
     * The number of unsuccessful looks, besides the {@link #EXTRA_LOOKS_BEHIND_NAT}, after which a metered node stops
     * looking until it has a new parent. Each look costs traffic, because it opens connections.
     */
    private static final int METERED_LOOKS = 1;

    /**
     * The time after a CPU shortage during which the measured delay from the root may still include queueing. An idle
     * link measures its round-trip time three times in this period.
     */
    private static final long REMEASURE_NANOS = 30_000_000_000L;

    private final AttachParts parts;
    private final AttachContext context;

    /**
     * The looks that have become due since the last change of parent, even if they were then skipped; {@link #tick} has
     * two exceptions. Starts below zero to allow the {@link #EXTRA_LOOKS_BEHIND_NAT}.
     */
    private int failedLooks;

    /** The number of looks that have become due on an idle link while the interval was at its maximum. */
    private long idleLooks;

    private long nextLookNanos = Long.MAX_VALUE;
    /** The node at which a slot is about to become free for this node; null if there is none. */
    private @Nullable NodeId promised;

    Improvement(AttachParts parts) {
        this.parts = parts;
        this.context = parts.context;
    }

    /** Suspends or resumes voluntary moves. A running look is cancelled if {@link #areMovesSuspended} then holds. */
    void setMovesSuspended(boolean suspended) {
        context.movesHeld = suspended;
        boolean voluntary =
                parts.search.goal().filter(g -> g.urgency() == Urgency.MOVE).isPresent();
        if (areMovesSuspended() && voluntary) {
            parts.search.cancel("parent changes are paused");
        }
    }

    /**
     * Whether voluntary moves are suspended. A node behind NAT with a remote parent is exempt: until it finds a local
     * parent, it downloads a separate copy of the transfer over its network's uplink.
     */
    private boolean areMovesSuspended() {
        return context.movesHeld && (!context.self.isBehindNat() || parts.place.hasLocalParent());
    }

    /** Resets the search interval after this node has attached to a new parent. */
    void resetInterval() {
        failedLooks = parts.place.hasLocalParent() ? 0 : -EXTRA_LOOKS_BEHIND_NAT;
        idleLooks = 0;
        scheduleLook();
        if (promised != null) {
            // In an exchange, a slot becomes free at the promised parent when the other member takes this node's old
            // slot. Allow time for that member's attach request and dial.
            nextLookNanos =
                    context.now() + 2 * context.settings.requestTimeout().toNanos();
        }
    }

    /** Records that a slot at the given node is about to become free. Searches probe it, up to the next look. */
    void promised(NodeId node) {
        promised = node;
    }

    /**
     * Follows the root's advice to move to a parent in a nearer site, unless this node is busy. Suspended moves count
     * as busy even if {@link #areMovesSuspended} exempts this node. The root repeats its advice later.
     */
    void followAdvice(List<NodeId> parents) {
        boolean busy = context.movesHeld || parts.departure.isLeaving() || parts.search.isActive();
        if (!busy && parts.place.parent() != null && !parts.children.hasReservations()) {
            if (parts.children.freeSlots() == 0 && parents.stream().allMatch(this::isKnownToBeFull)) {
                freeOneSlot();
            }

            long costNanos = parts.place.costNanos(parts.cost, parts.roster.sizeWithSelf());
            parts.search.beginAmong(Goal.cheaperThan(costNanos - ParentCost.SITE_STEP_NANOS / 2), parents);
        }
    }

    private boolean isKnownToBeFull(NodeId node) {
        Position position = parts.table.position(node);
        return position != null && position.freeSlots() == 0;
    }

    /**
     * Frees a slot by asking a child to move below another descendant in the child's site. If all advised parents are full,
     * this node must displace one of their children, and the displaced child then needs the freed slot.
     */
    private void freeOneSlot() {
        MemberTree tree = new MemberTree(context.self);
        parts.roster.forEach(tree::add);
        for (Member member : tree.members()) {
            if (member.id().equals(context.id())
                    || member.slots() - tree.childrenOf(member).size() < 2) {
                continue;
            }
            for (Child child : parts.children.ordinary()) {
                boolean fits =
                        child.member.site().equals(member.site()) && !child.id().equals(parts.roster.via(member.id()));
                if (fits && !wasRecentlyAskedToMove(child)) {
                    askToMove(child, member.id());
                    return;
                }
            }
        }
    }

    Optional<NodeId> promised() {
        return Optional.ofNullable(promised);
    }

    /**
     * Schedules the next look. The interval doubles with each unsuccessful look, so that a stable tree causes little
     * traffic; see {@link #EXTRA_LOOKS_BEHIND_NAT} and {@link #tick} for the exceptions.
     */
    private void scheduleLook() {
        nextLookNanos = context.now() + context.jittered(intervalNanos());
    }

    long intervalNanos() {
        long interval =
                Backoff.doubled(AttachSettings.IMPROVE_INTERVAL.toNanos(), Math.clamp(failedLooks, 0, DOUBLINGS_MAX));
        long maxNanos = IMPROVE_INTERVAL_MAX.toNanos();
        return Math.min(interval, maxNanos);
    }

    long nextWakeNanos() {
        boolean paused = areMovesSuspended() || parts.departure.isLeaving() || parts.place.parent() == null;
        return paused ? Long.MAX_VALUE : nextLookNanos;
    }

    void tick() {
        if (context.now() < nextLookNanos) {
            return;
        }
        if ((context.overload.factor() == FalseAlarms.FACTOR_MAX || context.starved) && promised == null) {
            // Under overload, round-trip times reflect queueing. A move would be arbitrary and add to the load.
            scheduleLook();
            return;
        }
        // Members that accept no connections spread evenly over their parents by random moves, which takes several
        // looks. So while OutboundChoice sees an imbalance, the interval does not grow, and idle links do not stop
        // looks.
        boolean balancing = parts.choice.takeImbalance() && !context.self.isMetered();
        failedLooks += balancing ? 0 : 1;
        parts.reports.reportCoordinate();
        scheduleLook();
        boolean meteredLimitReached = context.self.isMetered() && failedLooks > METERED_LOOKS;
        if (areMovesSuspended() || meteredLimitReached || parts.departure.isLeaving()) {
            return;
        }
        vacateOrphanSlot();
        if (parts.place.parent() == null || parts.search.isActive() || parts.children.hasReservations()) {
            return;
        }
        long bound = parts.place.costNanos(parts.cost, parts.roster.sizeWithSelf())
                - parts.margin.minSavingNanos(parts.place.delayNanos());
        if (parts.place.isIdle() && promised == null && !balancing && !isWorthALookWhileIdle(bound)) {
            return;
        }
        parts.search.begin(Goal.cheaperThan(bound), List.of());
        promised = null;
    }

    /**
     * Whether to run a look that is due, although the link is idle. A look opens many connections, so it is skipped if no move
     * could save enough, or if the measured delay may still reflect a CPU shortage. At the maximum interval, only the
     * 1st, 2nd, 4th, 8th and so on of the due looks run.
     */
    private boolean isWorthALookWhileIdle(long boundNanos) {
        return boundNanos > 0
                && context.recoveredNanos < context.now() - REMEASURE_NANOS
                && (intervalNanos() < IMPROVE_INTERVAL_MAX.toNanos() || Long.bitCount(++idleLooks) == 1);
    }

    /**
     * If a child occupies a slot that is kept for orphans, asks the child with the smallest subtree to move below a
     * sibling. The sibling needs at least two free slots, and its site must be no farther from the child's than this
     * node's is. Of those, the one nearest to this node is chosen.
     */
    private void vacateOrphanSlot() {
        if (!parts.children.isOvercommitted()) {
            return;
        }
        Child smallest = null;
        for (Child child : parts.children.ordinary()) {
            boolean smaller = smallest == null || parts.roster.size(child.id()) < parts.roster.size(smallest.id());
            if (!wasRecentlyAskedToMove(child) && smaller) {
                smallest = child;
            }
        }
        Child target = null;
        for (Child child : parts.children.ordinary()) {
            boolean nearer = child.freeSlots > 1 && (target == null || child.rttNanos < target.rttNanos);
            if (smallest != null && child != smallest && nearer && !increasesSitePenalty(smallest, child)) {
                target = child;
            }
        }
        if (smallest != null && target != null) {
            askToMove(smallest, target.id());
        }
    }

    private boolean increasesSitePenalty(Child moved, Child target) {
        return ParentCost.penaltyBetweenNanos(moved.member.site(), target.member.site())
                > ParentCost.penaltyBetweenNanos(moved.member.site(), context.self.site());
    }

    boolean wasRecentlyAskedToMove(Child child) {
        return child.askedToMoveAtNanos != Long.MIN_VALUE
                && context.now() - child.askedToMoveAtNanos < 2 * AttachSettings.IMPROVE_INTERVAL.toNanos();
    }

    void askToVacate(Child child, NodeId promisedParent) {
        child.askedToMoveAtNanos = context.now();
        context.sendOnLink(child.id(), new AttachMessage.VacateRequested(promisedParent));
    }

    void askToMove(Child child, NodeId target) {
        child.askedToMoveAtNanos = context.now();
        context.sendOnLink(child.id(), new AttachMessage.MoveRequested(target));
    }
}

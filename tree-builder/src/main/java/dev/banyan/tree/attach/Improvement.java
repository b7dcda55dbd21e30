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

/**
 * Periodically searches for a better parent. Identifiers call such a voluntary search a <i>look</i>. Also asks children
 * to move if they occupy a <i>slot</i> (the capacity for one child) that is kept free for members that lose their
 * parent. To <i>move</i> is to change one's parent.
 *
 * <p>A <i>site</i> is a set of nearby members, such as a data centre. A link is <i>idle</i> while the heartbeats that
 * the root sends down the tree cross it at a reduced rate. This is normally the case if the link has carried no data
 * recently and the tree has not changed ({@link IdleMode}). A connection is <i>metered</i> if its traffic is billed by
 * volume.
 */
final class Improvement {
    /**
     * The maximum time between two looks. In simulations with members in 242 cities and fan-out 2, control traffic is
     * 1,210 bytes per member and second with 40 s, and 1,040 with 120 s. The mean delays differ by at most 2 %. The
     * interval is deliberately not reset when a member's delay grows: whole subtrees would search at once, and the mean
     * delay would be 11 % longer.
     */
    private static final Duration IMPROVE_INTERVAL_MAX = Duration.ofSeconds(60);

    private static final int MAX_SHIFT = 10;

    /**
     * A node behind NAT whose parent is in another network makes this many extra searches at the initial interval,
     * before the interval starts to double (see {@link #schedule}). These searches let the members of a branch office
     * that start together find each other.
     */
    private static final int PROMPT_LOOKS_BEHIND_NAT = 3;

    /**
     * The number of unsuccessful searches after which a node on a metered connection stops searching until it has a new
     * parent, because each search opens connections. The {@link #PROMPT_LOOKS_BEHIND_NAT} extra searches do not count
     * towards this limit.
     */
    private static final int METERED_LOOKS = 1;

    /**
     * The time after a CPU shortage during which the measured delay from the root may still include queueing. An idle
     * link measures its round-trip time three times in this period.
     */
    private static final long REMEASURE_NANOS = 30_000_000_000L;

    private final AttachParts parts;
    private final AttachContext context;

    private int fruitless;

    /**
     * The number of searches that have become due while the link to the parent was idle and the search interval was at
     * its maximum.
     */
    private long idleLooks;

    private long nextNanos = Long.MAX_VALUE;
    private @Nullable NodeId promised;

    Improvement(AttachParts parts) {
        this.parts = parts;
        this.context = parts.context;
    }

    /**
     * Suspends or resumes voluntary moves. Suspending also cancels a search in progress for a better parent, except on
     * a node that {@link #isHeld} exempts.
     */
    void hold(boolean nowHeld) {
        context.movesHeld = nowHeld;
        boolean voluntary =
                parts.search.goal().filter(g -> g.urgency() == Urgency.MOVE).isPresent();
        if (isHeld() && voluntary) {
            parts.search.cancel("parent changes are paused");
        }
    }

    /**
     * Whether voluntary moves are suspended, as they are during a transfer. A node behind NAT whose parent is in
     * another network is exempt. Until it finds a parent in its own network, it downloads a separate copy of the
     * transfer over that network's uplink.
     */
    private boolean isHeld() {
        return context.movesHeld && (!context.self.isBehindNat() || parts.place.hasLocalParent());
    }

    /** Resets the search interval after this node has attached to a new parent. */
    void beginAnew() {
        fruitless = parts.place.hasLocalParent() ? 0 : -PROMPT_LOOKS_BEHIND_NAT;
        idleLooks = 0;
        schedule();
        if (promised != null) {
            // This node has given its previous slot to another member. When that member moves into it, a slot becomes
            // free at the node that {@code promised} names. Search soon, but first allow that member time to get the
            // response to its attach request and to open its new link.
            nextNanos = context.now() + 2 * context.settings.requestTimeout().toNanos();
        }
    }

    /**
     * Records that a slot at the given node is about to become free for this node. The next search probes that node.
     */
    void promised(NodeId node) {
        promised = node;
    }

    /**
     * Follows the root's advice to move to a parent in a nearer site. The advice is dropped if this node has no parent,
     * or is leaving, searching or expecting a new child. It is also dropped while moves are suspended, even on a node
     * that {@link #isHeld} exempts. The root repeats its advice later.
     */
    void advise(List<NodeId> parents) {
        boolean busy = context.movesHeld || parts.departure.isLeaving() || parts.search.isActive();
        if (!busy && parts.place.parent() != null && !parts.children.hasReservations()) {
            if (parts.children.freeSlots() == 0 && parents.stream().allMatch(this::isKnownToBeFull)) {
                freeOneSlot();
            }

            long costNanos = parts.place.costNanos(parts.cost, parts.roster.size() + 1);
            parts.search.beginAmong(Goal.better(costNanos - ParentCost.SITE_STEP_NANOS / 2), parents);
        }
    }

    private boolean isKnownToBeFull(NodeId node) {
        CandidateTable.Known known = parts.table.get(node);
        Position position = known == null ? null : known.position;
        return position != null && position.freeSlots() == 0;
    }

    /**
     * Frees a slot by asking a child to move below another descendant in the child's site. The slot is needed if all
     * parents that the root has advised are full. This node then has to displace a child of one of them, and the
     * displaced child attaches below this node.
     */
    private void freeOneSlot() {
        MemberTree tree = new MemberTree(context.self);
        parts.roster.forEach(tree::add);
        for (Member member : tree.members()) {
            if (member.id().equals(context.id())
                    || member.slots() - tree.childrenOf(member).size() < 2) {
                continue;
            }
            for (Child child : parts.children.dialable()) {
                boolean fits =
                        child.member.site().equals(member.site()) && !child.id().equals(parts.roster.via(member.id()));
                if (fits && !isBeingMoved(child)) {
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
     * Schedules the next search. The interval doubles with each unsuccessful search, up to a maximum, so that a stable
     * tree causes little traffic. It does not double during the {@link #PROMPT_LOOKS_BEHIND_NAT} extra searches, or
     * while this node searches for a parent with more free slots than its current one (see {@link #tick}).
     */
    private void schedule() {
        nextNanos = context.now() + context.jittered(intervalNanos());
    }

    long intervalNanos() {
        long interval =
                Backoff.doubled(AttachSettings.IMPROVE_INTERVAL.toNanos(), Math.max(0, Math.min(fruitless, MAX_SHIFT)));
        long most = IMPROVE_INTERVAL_MAX.toNanos();
        return Math.min(interval, most);
    }

    long nextWakeNanos() {
        boolean idle = isHeld() || parts.departure.isLeaving() || parts.place.parent() == null;
        return idle ? Long.MAX_VALUE : nextNanos;
    }

    void tick() {
        if (context.now() < nextNanos) {
            return;
        }
        if ((context.overload.factor() == FalseAlarms.MOST || context.starved) && promised == null) {
            // Under overload, round-trip times reflect queueing rather than distance. A move would be arbitrary and add
            // to the load, so skip the search unless a slot has been promised to this node.
            schedule();
            return;
        }
        // Members that accept no connections spread themselves evenly over their parents by random moves, which takes
        // several searches. An imbalance means that a nearby candidate parent has at least OutboundChoice.IMBALANCE_MIN
        // more free slots than this node's current parent. While there is an imbalance, the search interval does not
        // grow, and searches run even if the link to the parent is idle. A node on a metered connection ignores
        // imbalances.
        boolean balancing = parts.choice.takeImbalance()
                && !context.self.connectivityOrDirect().metered();
        fruitless += balancing ? 0 : 1;
        parts.reports.tellCoordinate();
        schedule();
        boolean savesTraffic = context.self.connectivityOrDirect().metered() && fruitless > METERED_LOOKS;
        if (isHeld() || savesTraffic || parts.departure.isLeaving()) {
            return;
        }
        emptyOrphanSlot();
        if (parts.place.parent() == null || parts.search.isActive() || parts.children.hasReservations()) {
            return;
        }
        long bound = parts.place.costNanos(parts.cost, parts.roster.size() + 1)
                - parts.margin.nanos(parts.place.delayNanos());
        if (parts.place.isIdle() && promised == null && !balancing && !isWorthALookWhileIdle(bound)) {
            return;
        }
        parts.search.begin(Goal.better(bound), List.of());
        promised = null;
    }

    /**
     * Whether a member whose link is idle should run a search that is due. A search opens connections to many peers. It
     * is therefore skipped if no other parent could reduce the delay enough to justify a move, or if the measured delay
     * may still reflect a recent CPU shortage. Once the interval has reached its maximum, only the 1st, 2nd, 4th, 8th
     * and so on of the due searches run.
     */
    private boolean isWorthALookWhileIdle(long boundNanos) {
        return boundNanos > 0
                && context.recoveredNanos < context.now() - REMEASURE_NANOS
                && (intervalNanos() < IMPROVE_INTERVAL_MAX.toNanos() || Long.bitCount(++idleLooks) == 1);
    }

    /**
     * If a child occupies a slot that is kept free for members that lose their parent, asks one child to move below a
     * sibling. Only children that other members can choose as their parent are considered for either role. Of those
     * that have not recently been asked to move, the one with the smallest subtree is chosen. Its new parent is the
     * sibling nearest to this node that has at least two free slots, and whose site is no farther from the child's site
     * than this node's site is.
     */
    private void emptyOrphanSlot() {
        if (!parts.children.isOvercommitted()) {
            return;
        }
        Child smallest = null;
        for (Child child : parts.children.dialable()) {
            boolean smaller = smallest == null || parts.roster.size(child.id()) < parts.roster.size(smallest.id());
            if (!isBeingMoved(child) && smaller) {
                smallest = child;
            }
        }
        Child roomiest = null;
        for (Child child : parts.children.dialable()) {
            boolean nearer = child.freeSlots > 1 && (roomiest == null || child.rttNanos < roomiest.rttNanos);
            if (smallest != null && child != smallest && nearer && !leavesItsSite(smallest, child)) {
                roomiest = child;
            }
        }
        if (smallest != null && roomiest != null) {
            askToMove(smallest, roomiest.id());
        }
    }

    private boolean leavesItsSite(Child moved, Child target) {
        return ParentCost.betweenNanos(moved.member.site(), target.member.site())
                > ParentCost.betweenNanos(moved.member.site(), context.self.site());
    }

    boolean isBeingMoved(Child child) {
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

package dev.banyan.tree.attach;

import dev.banyan.tree.attach.Children.Child;
import dev.banyan.tree.attach.ParentSearch.Goal;
import dev.banyan.tree.backoff.Backoff;
import dev.banyan.tree.latency.FalseAlarms;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.site.MemberTree;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Now and then, without need: looks for a better parent, and empties the slot that is kept for orphans. */
final class Improvement {
    private static final int MAX_SHIFT = 10;

    /** The members of a branch that start together find each other in these looks, before the interval begins to double. */
    private static final int PROMPT_LOOKS_BEHIND_NAT = 3;

    /** Each look opens connections, so a metered node stops after this many further ones. */
    private static final int METERED_LOOKS = 1;

    /** Three pings of an idle link. Until then, the delay from the root still includes the queues of starved nodes. */
    private static final long REMEASURE_NANOS = 30_000_000_000L;

    private final AttachParts parts;
    private final AttachContext context;

    private int fruitless;

    /** The looks that were due in an idle tree since their interval reached its maximum. */
    private long idleLooks;

    private long nextNanos = Long.MAX_VALUE;
    private @Nullable NodeId promised;

    Improvement(AttachParts parts) {
        this.parts = parts;
        this.context = parts.context;
    }

    /** While held, no voluntary move begins; one that is under way ends. */
    void hold(boolean nowHeld) {
        context.movesHeld = nowHeld;
        boolean voluntary =
                parts.search.goal().filter(g -> g.urgency() == Urgency.MOVE).isPresent();
        if (isHeld() && voluntary) {
            parts.search.cancel("parent changes are paused");
        }
    }

    /** A node behind NAT still looks for its site during a transfer, which it would otherwise receive separately. */
    private boolean isHeld() {
        return context.movesHeld && (!context.self.isBehindNat() || parts.place.hasLocalParent());
    }

    /** The parent is new: looks for a better one begin anew. */
    void beginAnew() {
        fruitless = parts.place.hasLocalParent() ? 0 : -PROMPT_LOOKS_BEHIND_NAT;
        idleLooks = 0;
        schedule();
        if (promised != null) {
            // Whoever took this node's old place needs an answer and a link before it leaves its own.
            nextNanos = context.now() + 2 * context.settings.requestTimeout().toNanos();
        }
    }

    /** A place under that node is about to become free for this one: the next look asks there. */
    void promised(NodeId node) {
        promised = node;
    }

    /** The root has named parents in a nearer site. It repeats that, so advice that comes at a bad time is dropped. */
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

    /** To take the place of a full parent's child, this node needs a slot for that child. So one of its own moves down, within its site. */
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

    /** The more looks in vain, the rarer they get: a settled tree costs little. */
    private void schedule() {
        nextNanos = context.now() + context.jittered(intervalNanos());
    }

    long intervalNanos() {
        long interval = Backoff.doubled(
                context.settings.improveInterval().toNanos(), Math.max(0, Math.min(fruitless, MAX_SHIFT)));
        long most = Math.max(
                context.settings.improveInterval().toNanos(),
                context.settings.improveIntervalMax().toNanos());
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
            // Round trips measure queues now, not distances. A move would be arbitrary and add to the load.
            schedule();
            return;
        }
        // Outbound-only members even out by chance, over several looks, so these continue at their rate even in an idle
        // tree.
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
     * A look opens connections to many strangers. An idle member skips it if no parent could save enough or its delay
     * is outdated, and otherwise keeps doubling the time between looks.
     */
    private boolean isWorthALookWhileIdle(long boundNanos) {
        return boundNanos > 0
                && context.recoveredNanos < context.now() - REMEASURE_NANOS
                && (intervalNanos() < context.settings.improveIntervalMax().toNanos()
                        || Long.bitCount(++idleLooks) == 1);
    }

    /** Asks the child with the smallest subtree to move under the nearest sibling that has room. */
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
                && context.now() - child.askedToMoveAtNanos
                        < 2 * context.settings.improveInterval().toNanos();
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

package dev.banyan.tree.attach;

import dev.banyan.tree.attach.AttachMessage.Assignment;
import dev.banyan.tree.attach.Children.Child;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the failover plans that this node sends to its children and receives from its parent. A plan assigns each child a new
 * parent, its target, in case the plan's sender fails.
 */
final class FailoverState {
    /** 2^64 divided by the golden ratio, the multiplier of Fibonacci hashing. */
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    private final AttachContext context;
    private final Place place;
    private final Children children;
    private List<Assignment> sentPlan = List.of();
    private List<Assignment> parentPlan = List.of();
    private List<Assignment> specialSlotTargets = List.of();

    FailoverState(AttachContext context, Place place, Children children) {
        this.context = context;
        this.place = place;
        this.children = children;
    }

    void setParentPlan(List<Assignment> plan) {
        parentPlan = plan;
    }

    /** Whether the parent's plan names this node as the target of the given node. */
    boolean isAssignedToThisNode(NodeId node) {
        return parentPlan.stream()
                .anyMatch(assignment ->
                        assignment.child().equals(node) && assignment.target().equals(context.id()));
    }

    /** Returns the peers to ask when the parent is lost: the assigned target first, then the plan's other targets. */
    List<NodeId> targets() {
        List<NodeId> targets = new ArrayList<>();
        for (Assignment assignment : parentPlan) {
            if (assignment.child().equals(context.id())) {
                targets.add(0, assignment.target());
            } else if (!targets.contains(assignment.target())
                    && !assignment.target().equals(context.id())) {
                targets.add(assignment.target());
            }
        }
        return targets.stream().distinct().toList();
    }

    /**
     * Returns the link address of {@code target} if it is this node's assigned target, so that the attach request can
     * travel in the link handshake. Any other peer is first asked by mail.
     */
    Optional<String> addressOf(NodeId target) {
        return parentPlan.stream()
                .filter(assignment -> assignment.child().equals(context.id())
                        && assignment.target().equals(target))
                .findFirst()
                .flatMap(Assignment::dataAddress);
    }

    /** Recomputes the failover plans, and sends those that have changed. */
    void refresh() {
        List<Assignment> plan = computePlan();
        if (!plan.equals(sentPlan)) {
            sentPlan = plan;
            children.ordinary().forEach(child -> sendPlanTo(child.id()));
        }
        refreshSpecialSlotPlans();
    }

    /**
     * Updates the plans of the children without an ordinary slot. Each such child gets at most one assignment, and appears in no
     * other plan. Rendezvous hashing spreads these children evenly over the targets, and changes few assignments when the targets change.
     */
    private void refreshSpecialSlotPlans() {
        List<Assignment> targets = children.used(Children.Slot.OUTBOUND) + children.used(Children.Slot.NAT) == 0
                ? List.of()
                : computeSpecialSlotTargets();
        if (targets.equals(specialSlotTargets)) {
            return;
        }
        specialSlotTargets = targets;
        for (Child child : children.all()) {
            if (child.occupiesSpecialSlot()) {
                updateSpecialSlotPlan(child);
            }
        }
    }

    private void updateSpecialSlotPlan(Child child) {
        List<Assignment> plan = specialSlotTargets.stream()
                .max(Comparator.comparingLong(candidate -> rendezvousScore(child.id(), candidate.target())))
                .map(best -> List.of(new Assignment(child.id(), best.target(), best.dataAddress())))
                .orElse(List.of());
        if (!plan.equals(child.failoverPlan)) {
            child.failoverPlan = plan;
            context.sendOnLink(child.id(), new AttachMessage.FailoverPlan(plan));
        }
    }

    /**
     * Returns the possible targets of children without an ordinary slot: the parent, and the children that accept
     * children. In each assignment, {@code child} is only a placeholder.
     */
    private List<Assignment> computeSpecialSlotTargets() {
        List<Assignment> targets = new ArrayList<>();
        NodeId parent = place.parent();
        if (parent != null) {
            targets.add(new Assignment(context.id(), parent, place.parentAddress()));
        }
        for (Child child : children.ordinary()) {
            if (child.member.slots() > 0) {
                targets.add(new Assignment(context.id(), child.id(), child.member.dataAddress()));
            }
        }
        return targets;
    }

    private static long rendezvousScore(NodeId child, NodeId target) {
        long mixed = ((long) child.digest() << Integer.SIZE ^ target.digest()) * GOLDEN_RATIO;
        return (mixed ^ mixed >>> Integer.SIZE) * GOLDEN_RATIO;
    }

    void sendPlanTo(NodeId node) {
        Child child = children.get(node);
        if (child != null && child.occupiesSpecialSlot()) {
            updateSpecialSlotPlan(child);
        } else {
            context.sendOnLink(node, new AttachMessage.FailoverPlan(sentPlan));
        }
    }

    private List<Assignment> computePlan() {
        if (place.isRoot()) {
            Member successor = place.successor();
            if (successor == null) {
                return List.of();
            }
            Child successorAsChild = children.get(successor.id());
            long rtt = successorAsChild == null ? 0 : successorAsChild.rttNanos;
            int slots = successorAsChild == null ? successor.slots() : successorAsChild.freeSlots;
            return FailoverPlanner.plan(
                    new FailoverPlanner.Anchor(successor.id(), successor.dataAddress(), successor.site(), rtt, slots),
                    children.ordinary());
        }
        @Nullable NodeId parent = place.parent();
        return parent == null
                ? sentPlan
                : FailoverPlanner.plan(
                        new FailoverPlanner.Anchor(
                                parent, place.parentAddress(), place.parentSite(), place.parentRttNanos(), 1),
                        children.ordinary());
    }
}

package dev.banyan.tree.attach;

import dev.banyan.tree.attach.AttachMessage.Assignment;
import dev.banyan.tree.attach.Children.Child;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Computes a failover plan, which assigns each child a new parent in case this node fails. The plan is a degree-bounded tree
 * over this node's parent and children. It prefers a new parent in the child's own site.
 *
 * <p>This is the proactive parent switch of Yang and Fei 2004, implemented from summaries of the paper. Deviation: the
 * tree is grown greedily by least estimated delay, as in the Compact Tree algorithm. The delay between two children is
 * estimated as that of the path through this node.
 */
final class FailoverPlanner {
    /**
     * The top of the planned tree: this node's parent or, at the root, the successor.
     *
     * @param dataAddress the address at which the anchor accepts connections; empty if unknown
     * @param rttNanos the round-trip time from this node to the anchor
     * @param slots the number of children that the anchor can accept; 1 for the parent, where this node's slot becomes
     *     free
     */
    record Anchor(NodeId node, String dataAddress, Optional<Site> site, long rttNanos, int slots) {}

    private static final class PlannedNode {
        final NodeId node;
        final String dataAddress;
        final Optional<Site> site;
        final long oneWayToPlannerNanos;
        final long delayNanos;
        int freeSlots;

        PlannedNode(
                NodeId node,
                String dataAddress,
                Optional<Site> site,
                long oneWayToPlannerNanos,
                long delayNanos,
                int freeSlots) {
            this.site = site;
            this.node = node;
            this.dataAddress = dataAddress;
            this.oneWayToPlannerNanos = oneWayToPlannerNanos;
            this.delayNanos = delayNanos;
            this.freeSlots = freeSlots;
        }
    }

    private FailoverPlanner() {}

    /**
     * Assigns a new parent to each child. If the anchor is itself one of the children, it gets no assignment.
     *
     * @return the assignments; a child's own assignment precedes those that name it as the new parent
     */
    static List<Assignment> plan(Anchor anchor, Collection<Child> children) {
        List<PlannedNode> plannedNodes = new ArrayList<>();
        plannedNodes.add(new PlannedNode(
                anchor.node(), anchor.dataAddress(), anchor.site(), anchor.rttNanos() / 2, 0, anchor.slots()));
        List<Child> unassigned = new ArrayList<>();
        for (Child child : children) {
            if (!child.id().equals(anchor.node())) {
                unassigned.add(child);
            }
        }
        List<Assignment> plan = new ArrayList<>();
        while (!unassigned.isEmpty()) {
            Child bestChild = unassigned.getFirst();
            PlannedNode bestTarget = plannedNodes.getFirst();
            long bestCost = Long.MAX_VALUE;
            for (Child child : unassigned) {
                for (PlannedNode target : plannedNodes) {
                    long delay = target.delayNanos + target.oneWayToPlannerNanos + child.rttNanos / 2;
                    long cost = delay + ParentCost.penaltyBetweenNanos(child.member.site(), target.site);
                    if (target.freeSlots > 0 && cost < bestCost) {
                        bestCost = cost;
                        bestChild = child;
                        bestTarget = target;
                    }
                }
            }
            // If no planned node has room, the child is assigned to the anchor, which will redirect it.
            bestTarget.freeSlots--;
            unassigned.remove(bestChild);
            plan.add(new Assignment(bestChild.id(), bestTarget.node, bestTarget.dataAddress));
            long delay = bestTarget.delayNanos + bestTarget.oneWayToPlannerNanos + bestChild.rttNanos / 2;
            plannedNodes.add(new PlannedNode(
                    bestChild.id(),
                    bestChild.member.dataAddress(),
                    bestChild.member.site(),
                    bestChild.rttNanos / 2,
                    delay,
                    bestChild.freeSlots));
        }
        return plan;
    }
}

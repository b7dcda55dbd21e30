package dev.banyan.tree.attach;

import dev.banyan.tree.attach.AttachMessage.Assignment;
import dev.banyan.tree.attach.Children.Child;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * Where each child goes if this node is lost: a degree-bounded tree over {grandparent, children}, so that the children need not
 * ask around. Proactive parent switch, Yang and Fei 2004 (known from summaries); deviation: grown greedily by least estimated
 * delay as in the Compact Tree, with the way over this node as the estimate between two children that never measured each other.
 */
final class FailoverPlanner {
    private static final class Spot {
        final NodeId node;
        final String dataAddress;
        final long toHereNanos;
        final long delayNanos;
        int free;

        Spot(NodeId node, String dataAddress, long toHereNanos, long delayNanos, int free) {
            this.node = node;
            this.dataAddress = dataAddress;
            this.toHereNanos = toHereNanos;
            this.delayNanos = delayNanos;
            this.free = free;
        }
    }

    private FailoverPlanner() {}

    /**
     * Assigns a new parent to each child.
     *
     * @param anchor the new top of the orphans: the grandparent, or the successor of a root
     * @param anchorAddress where it accepts links; empty if unknown
     * @param anchorRttNanos from this node to it
     * @param anchorSlots slots it will have: the one this node leaves free, or those of the successor
     * @return parents before their children; an anchor that is itself a child is not assigned
     */
    static List<Assignment> plan(
            NodeId anchor, String anchorAddress, long anchorRttNanos, int anchorSlots, Collection<Child> children) {
        List<Spot> spots = new ArrayList<>();
        spots.add(new Spot(anchor, anchorAddress, anchorRttNanos / 2, 0, anchorSlots));
        List<Child> open = new ArrayList<>();
        for (Child child : children) {
            if (!child.id().equals(anchor)) {
                open.add(child);
            }
        }
        List<Assignment> plan = new ArrayList<>();
        while (!open.isEmpty()) {
            Child bestChild = open.get(0);
            Spot bestSpot = spots.get(0);
            long best = Long.MAX_VALUE;
            for (Child child : open) {
                for (Spot spot : spots) {
                    long delay = spot.delayNanos + spot.toHereNanos + child.rttNanos / 2;
                    if (spot.free > 0 && delay < best) {
                        best = delay;
                        bestChild = child;
                        bestSpot = spot;
                    }
                }
            }
            // With no free slot anywhere the anchor is asked all the same: it redirects.
            bestSpot.free--;
            open.remove(bestChild);
            plan.add(new Assignment(bestChild.id(), bestSpot.node, bestSpot.dataAddress));
            long delay = best == Long.MAX_VALUE ? bestSpot.toHereNanos + bestChild.rttNanos / 2 : best;
            spots.add(new Spot(
                    bestChild.id(),
                    bestChild.member.dataAddress(),
                    bestChild.rttNanos / 2,
                    delay,
                    bestChild.freeSlots));
        }
        return plan;
    }
}

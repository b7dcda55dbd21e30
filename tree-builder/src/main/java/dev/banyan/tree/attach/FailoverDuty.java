package dev.banyan.tree.attach;

import dev.banyan.tree.attach.AttachMessage.Assignment;
import dev.banyan.tree.attach.Children.Child;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The plan this node gives its children for the case of its loss, and the plan it has from its own parent. */
final class FailoverDuty {
    private final AttachContext context;
    private final Place place;
    private final Children children;
    private List<Assignment> given = List.of();
    private List<Assignment> received = List.of();

    FailoverDuty(AttachContext context, Place place, Children children) {
        this.context = context;
        this.place = place;
        this.children = children;
    }

    void received(List<Assignment> plan) {
        received = plan;
    }

    /** Whether the plan of this node's parent puts that node under this one. */
    boolean isPlannedUnderMe(NodeId node) {
        for (Assignment a : received) {
            if (a.child().equals(node) && a.target().equals(context.id())) {
                return true;
            }
        }
        return false;
    }

    /** Where to go when the parent is lost: the assigned target first, then whoever else the plan names. */
    List<NodeId> targets() {
        List<NodeId> targets = new ArrayList<>();
        for (Assignment a : received) {
            if (a.child().equals(context.id())) {
                targets.add(0, a.target());
            } else if (!targets.contains(a.target()) && !a.target().equals(context.id())) {
                targets.add(a.target());
            }
        }
        return targets.stream().distinct().toList();
    }

    /** Where that node accepts links, if it is the one to which the plan sends this node: only that one takes it in at once. */
    Optional<String> addressOf(NodeId target) {
        return received.stream()
                .filter(a -> a.child().equals(context.id()) && a.target().equals(target))
                .findFirst()
                .flatMap(Assignment::dataAddress);
    }

    /** Makes the plan anew and sends it to the children if it has changed. */
    void refresh() {
        List<Assignment> plan = plan();
        if (!plan.equals(given)) {
            given = plan;
            sendToAll();
        }
    }

    void sendTo(NodeId child) {
        context.sendOnLink(child, new AttachMessage.FailoverPlan(given));
    }

    private void sendToAll() {
        for (Child child : children.all()) {
            sendTo(child.id());
        }
    }

    private List<Assignment> plan() {
        if (place.isRoot()) {
            Member successor = place.successor();
            if (successor == null) {
                return List.of();
            }
            Child successorAsChild = children.get(successor.id());
            long rtt = successorAsChild == null ? 0 : successorAsChild.rttNanos;
            int slots = successorAsChild == null ? successor.slots() : successorAsChild.freeSlots;
            return FailoverPlanner.plan(successor.id(), successor.dataAddress(), rtt, slots, children.all());
        }
        @Nullable NodeId grandparent = place.parent();
        return grandparent == null
                ? given
                : FailoverPlanner.plan(grandparent, place.parentAddress(), place.parentRttNanos(), 1, children.all());
    }
}

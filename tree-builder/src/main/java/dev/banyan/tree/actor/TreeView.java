package dev.banyan.tree.actor;

import dev.banyan.tree.attach.Attachment;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;

/**
 * A snapshot of a node's position in the distribution tree.
 *
 * @param root the node that this node considers the root; empty if it knows of none
 * @param attached whether the node is the root, or has a parent and a recent root heartbeat
 * @param parent empty at the root, and while the node searches for a parent
 * @param parentRttNanos the round-trip time to the parent; 0 without a parent
 * @param delayNanos the one-way delay from the root to this node along the tree
 * @param coordinateErrorP50 the median relative error of the node's recent predictions of round-trip times; empty
 *     before the first measurement
 * @param slots the node's fan-out: its maximum number of children, apart from those that others cannot dial
 * @param childRttNanos the round-trip time to each child, ordered by ID; 0 if not measured yet
 * @param subtree every descendant with its parent, ordered by ID
 */
public record TreeView(
        Optional<NodeId> root,
        boolean attached,
        Optional<NodeId> parent,
        long parentRttNanos,
        long delayNanos,
        OptionalDouble coordinateErrorP50,
        int slots,
        Map<NodeId, Long> childRttNanos,
        List<Descendant> subtree) {
    /** A member of the subtree and its parent. */
    public record Descendant(NodeId node, NodeId parent) {}

    /** Takes a snapshot of an {@link Attachment}. */
    public static TreeView of(Attachment attachment) {
        Map<NodeId, Long> rttNanosByChild = new LinkedHashMap<>();
        for (NodeId child : attachment.children()) {
            rttNanosByChild.put(child, attachment.rttNanos(child));
        }
        List<Descendant> subtree = new ArrayList<>();
        attachment.forEachInSubtree((member, parent) -> subtree.add(new Descendant(member.id(), parent)));
        subtree.sort(Comparator.comparing(Descendant::node));
        return new TreeView(
                attachment.root().map(Member::id),
                attachment.isAttached(),
                attachment.parent(),
                attachment.parent().map(attachment::rttNanos).orElse(0L),
                attachment.delayNanos(),
                attachment.coordinateErrorP50(),
                attachment.slots(),
                rttNanosByChild,
                subtree);
    }
}

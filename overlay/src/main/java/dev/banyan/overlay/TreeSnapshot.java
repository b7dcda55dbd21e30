package dev.banyan.overlay;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;

/**
 * A group's tree as one node sees it.
 *
 * @param group the group's name
 * @param self the name of this node
 * @param root the name of the root; empty until the node knows one
 * @param attached whether the node is the root, or has a parent and has recently received a root heartbeat
 * @param parent the name of this node's parent; empty on the root, and on any other node while it has no parent
 * @param parentRtt the measured round-trip time to the parent; zero on the root
 * @param delayToRoot the one-way delay from the root along the tree, estimated from round-trip times
 * @param coordinateErrorP50 the median relative error of the round-trip times recently predicted from network
 *     coordinates; empty until a prediction has been compared with a measurement
 * @param fanOut the maximum number of children
 * @param children this node's children, sorted by name
 * @param subtree all descendants of this node, sorted by name; on the root, all other members
 */
public record TreeSnapshot(
        String group,
        String self,
        Optional<String> root,
        boolean attached,
        Optional<String> parent,
        Duration parentRtt,
        Duration delayToRoot,
        OptionalDouble coordinateErrorP50,
        int fanOut,
        List<Child> children,
        List<Node> subtree) {
    public TreeSnapshot {
        children = List.copyOf(children);
        subtree = List.copyOf(subtree);
    }

    /** A child and the measured round-trip time to it. */
    public record Child(String name, Duration rtt) {}

    /** A member of the subtree and its parent. */
    public record Node(String name, String parent) {}
}

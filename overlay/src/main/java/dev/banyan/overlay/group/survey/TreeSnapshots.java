package dev.banyan.overlay.group.survey;

import dev.banyan.overlay.TreeSnapshot;
import dev.banyan.tree.actor.TreeView;
import dev.banyan.tree.protocol.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Converts the tree builder's {@link TreeView} to the {@link TreeSnapshot} of the public API. */
public final class TreeSnapshots {
    private TreeSnapshots() {}

    public static TreeSnapshot of(String group, NodeId self, TreeView v) {
        List<TreeSnapshot.Child> children = new ArrayList<>();
        v.childRttNanos()
                .forEach((child, rtt) -> children.add(new TreeSnapshot.Child(child.name(), Duration.ofNanos(rtt))));
        return new TreeSnapshot(
                group,
                self.name(),
                v.root().map(NodeId::name),
                v.attached(),
                v.parent().map(NodeId::name),
                Duration.ofNanos(v.parentRttNanos()),
                Duration.ofNanos(v.delayNanos()),
                v.coordinateErrorP50(),
                v.slots(),
                children,
                v.subtree().stream()
                        .map(b -> new TreeSnapshot.Node(
                                b.node().name(), b.parent().name()))
                        .toList());
    }
}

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

    public static TreeSnapshot of(String group, NodeId self, TreeView view) {
        List<TreeSnapshot.Child> children = new ArrayList<>();
        view.childRttNanos()
                .forEach((child, rtt) -> children.add(new TreeSnapshot.Child(child.name(), Duration.ofNanos(rtt))));
        return new TreeSnapshot(
                group,
                self.name(),
                view.root().map(NodeId::name),
                view.attached(),
                view.parent().map(NodeId::name),
                Duration.ofNanos(view.parentRttNanos()),
                Duration.ofNanos(view.delayNanos()),
                view.coordinateErrorP50(),
                view.slots(),
                children,
                view.subtree().stream()
                        .map(descendant -> new TreeSnapshot.Node(
                                descendant.node().name(), descendant.parent().name()))
                        .toList());
    }
}

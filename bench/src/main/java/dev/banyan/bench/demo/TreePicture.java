package dev.banyan.bench.demo;

import dev.banyan.overlay.TreeSnapshot;
import dev.banyan.server.cli.text.Format;
import dev.banyan.server.cli.text.TreeDrawing;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The tree as text: a line per node with its city, the round-trip time to its parent, and its number of children.
 * Only the top of a large tree is drawn.
 */
final class TreePicture {
    /** About one screen. */
    private static final int LINES_MAX = 32;

    private final ObservedTree tree;
    /** The nodes whose children are drawn. */
    private final Set<String> expanded = new HashSet<>();

    private TreePicture(ObservedTree tree) {
        this.tree = tree;
    }

    /**
     * Returns the lines of the picture. The last one lists the nodes without a path to the source, if there are any.
     */
    static List<String> draw(ObservedTree tree, List<DemoNode> liveNodes, boolean unicode) {
        TreePicture picture = new TreePicture(tree);
        int drawnCount = picture.expandFromTheTop();
        TreeDrawing drawing = new TreeDrawing(unicode, picture::drawnChildrenOf, picture::row);
        drawing.add(tree.source());
        List<String> text = new ArrayList<>(drawing.text());
        List<String> disconnected = new ArrayList<>();
        int depth = 0;
        for (DemoNode node : liveNodes) {
            Optional<List<DemoNode>> path = tree.pathFromSource(node.name());
            if (path.isPresent()) {
                depth = Math.max(depth, path.get().size() - 1);
            } else {
                disconnected.add(node.city());
            }
        }
        int connected = liveNodes.size() - disconnected.size();
        if (drawnCount < connected) {
            text.add(drawnCount + " of " + connected + " nodes are shown; the farthest is " + depth
                    + " hops from the source");
        }
        if (!disconnected.isEmpty()) {
            text.add("not connected to the source: " + Names.abbreviate(disconnected, Names.LISTED_MAX));
        }
        return text;
    }

    /** Fills {@link #expanded} breadth first while the lines fit, and returns the number of nodes to draw. */
    private int expandFromTheTop() {
        List<String> drawn = new ArrayList<>(List.of(tree.source()));
        for (int i = 0; i < drawn.size(); i++) {
            List<String> children = childrenOf(drawn.get(i));
            if (drawn.size() + children.size() > LINES_MAX) {
                break;
            }
            expanded.add(drawn.get(i));
            drawn.addAll(children);
        }
        return drawn.size();
    }

    /** Returns the children's names. Omits the source: if it reported a parent, the drawing would have a cycle. */
    private List<String> childrenOf(String node) {
        return tree.childrenOf(node).stream()
                .map(DemoNode::name)
                .filter(child -> !child.equals(tree.source()))
                .toList();
    }

    private List<String> drawnChildrenOf(String node) {
        return expanded.contains(node) ? childrenOf(node) : List.of();
    }

    private int countDescendants(String node) {
        return childrenOf(node).stream()
                .mapToInt(child -> 1 + countDescendants(child))
                .sum();
    }

    private TreeDrawing.Row row(String node) {
        return new TreeDrawing.Row(
                tree.node(node).map(DemoNode::city).orElse(node),
                List.of(node.equals(tree.source()) ? "source" : roundTrip(node)),
                childSummary(node));
    }

    private String childSummary(String node) {
        int children = childrenOf(node).size();
        if (children == 0) {
            return "";
        }
        return expanded.contains(node)
                ? Format.count(children, "child", "children")
                : "+" + countDescendants(node) + " below";
    }

    private String roundTrip(String node) {
        return tree.snapshotOf(node)
                .map(TreeSnapshot::parentRtt)
                .map(Format::millis)
                .orElse("?");
    }
}

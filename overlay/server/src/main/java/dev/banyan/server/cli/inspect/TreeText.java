package dev.banyan.server.cli.inspect;

import dev.banyan.server.admin.json.TreeReport;
import dev.banyan.server.cli.text.Format;
import dev.banyan.server.cli.text.TreeDrawing;
import dev.banyan.server.cli.text.Wrapping;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Draws a group's tree, followed by the members that are not part of it. */
final class TreeText {
    private static final String CHILD = "CHILD";

    private final Map<String, TreeReport.Node> nodes = new LinkedHashMap<>();

    private TreeText(TreeReport report) {
        report.nodes().forEach(node -> nodes.put(node.name(), node));
    }

    /** @param width the maximum line length */
    static List<String> of(TreeReport report, boolean unicode, int width) {
        TreeText text = new TreeText(report);
        TreeDrawing drawing = new TreeDrawing(unicode, text::childrenOf, text::row);
        report.nodes().stream().filter(node -> node.depth() == 0).forEach(root -> drawing.add(root.name()));
        List<String> lines = new ArrayList<>(drawing.text(width));
        List<String> apart = drawing.missing(text.nodes.keySet());
        if (!apart.isEmpty()) {
            lines.addAll(Wrapping.lines("not connected to a root: " + String.join(", ", apart), width, 2));
        }
        if (!report.silent().isEmpty()) {
            lines.addAll(Wrapping.lines("no response from: " + String.join(", ", report.silent()), width, 2));
        }
        report.lost()
                .forEach(lost -> lines.addAll(
                        Wrapping.lines("unreachable since " + lost.since() + ": " + lost.name(), width, 2)));
        if (lines.isEmpty()) {
            lines.add("no tree yet in group " + report.group());
        }
        return lines;
    }

    /** If a parent and a child disagree, the child's report wins. */
    private List<String> childrenOf(String parent) {
        return nodes.values().stream()
                .filter(node -> parent.equals(node.parent()))
                .map(TreeReport.Node::name)
                .toList();
    }

    private TreeDrawing.Row row(String name) {
        TreeReport.Node node = Objects.requireNonNull(nodes.get(name), name);
        int children = childrenOf(name).size();
        String count = children == 0 ? "" : Format.count(children, "child", "children");
        String attached = node.attached() ? "" : "not attached";
        return new TreeDrawing.Row(
                name,
                List.of(node.parent() == null ? "root" : Format.millis(node.rttMillis()), sentDownTo(node)),
                count + (count.isEmpty() || attached.isEmpty() ? "" : ", ") + attached);
    }

    private String sentDownTo(TreeReport.Node node) {
        return Optional.ofNullable(node.parent())
                .flatMap(parent -> Optional.ofNullable(nodes.get(parent)))
                .flatMap(parent -> parent.links().stream()
                        .filter(link ->
                                link.peer().equals(node.name()) && link.role().equals(CHILD))
                        .findFirst())
                .map(link -> Format.bytes(link.bytesSent()) + " received")
                .orElse("");
    }
}

package dev.banyan.server.cli.inspect;

import dev.banyan.overlay.NodeRole;
import dev.banyan.server.admin.json.TreeReport;
import dev.banyan.server.cli.text.Format;
import dev.banyan.server.cli.text.Listing;
import dev.banyan.server.cli.text.TreeDrawing;
import dev.banyan.server.cli.text.Wrapping;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/** Draws a group's tree, followed by the members that are not part of it. */
final class TreeText {
    private static final String CHILD_ROLE = "CHILD";

    /**
     * The part of the tree to draw.
     *
     * @param top the member whose subtree is drawn; empty for the whole group
     * @param depth the number of levels below the top; if empty, as many as fit the row limit of {@code listing}
     */
    record View(Optional<String> top, OptionalInt depth, Listing listing) {}

    private final TreeReport report;
    private final View view;
    private final TreeShape shape;
    private final List<String> topMembers;
    private final boolean hasEdgeNodes;
    private final int depth;
    private final Set<String> shown;

    TreeText(TreeReport report, View view) {
        this.report = report;
        this.view = view;
        this.shape = new TreeShape(report);
        this.topMembers = view.top().map(List::of).orElseGet(shape::roots);
        this.hasEdgeNodes =
                report.nodes().stream().anyMatch(node -> NodeRole.EDGE.text().equals(node.role()));
        this.depth = view.depth().orElseGet(() -> fittingDepth(shape.levels(topMembers), view.listing()));
        this.shown = shape.subtree(topMembers, depth);
    }

    /** The greatest depth that fits the row limit, or MAX_VALUE if all fit. At least 1, to draw more than the top. */
    private static int fittingDepth(List<List<String>> levels, Listing listing) {
        int rows = 0;
        for (int level = 0; level < levels.size(); level++) {
            rows += levels.get(level).size();
            if (listing.shortens(rows)) {
                return Math.max(1, level - 1);
            }
        }
        return Integer.MAX_VALUE;
    }

    /** Returns the lines above the drawing: the totals if the group is large, and the path to a drawn subtree. */
    List<String> summary() {
        List<String> lines = new ArrayList<>();
        int members = report.nodes().size() + report.silent().size();
        if (members > Listing.ROWS_MAX) {
            List<String> roots = shape.roots();
            List<List<String>> levels = shape.levels(roots);
            int connected = levels.stream().mapToInt(List::size).sum();
            lines.add(members + " members: " + connected + " in " + Format.count(roots.size(), "tree", "trees")
                    + " of depth " + Math.max(0, levels.size() - 1)
                    + countSuffix(report.nodes().size() - connected, "not connected to a root")
                    + countSuffix(report.silent().size(), "did not respond")
                    + countSuffix(report.lost().size(), "unreachable"));
        }
        view.top().ifPresent(top -> lines.add("path: " + String.join(" > ", shape.pathTo(top))));
        return lines;
    }

    private static String countSuffix(int members, String state) {
        return members == 0 ? "" : ", " + members + " " + state;
    }

    /** @param width the maximum line length */
    List<String> lines(boolean unicode, int width) {
        TreeDrawing drawing = new TreeDrawing(unicode, this::shownChildren, this::row);
        topMembers.forEach(drawing::add);
        List<String> lines = new ArrayList<>(drawing.text(width));
        Set<String> connected = shape.subtree(topMembers, Integer.MAX_VALUE);
        if (shown.size() < connected.size() && view.depth().isEmpty()) {
            lines.addAll(Wrapping.lines(
                    "and " + (connected.size() - shown.size()) + " more below depth " + depth
                            + "; use --all, --depth or 'banyan tree MEMBER'",
                    width,
                    2));
        }
        if (view.top().isEmpty()) {
            linesOutsideTree(connected).forEach(line -> lines.addAll(Wrapping.lines(line, width, 2)));
        }
        if (lines.isEmpty()) {
            lines.add("no tree yet in group " + report.group());
        }
        return lines;
    }

    private List<String> linesOutsideTree(Set<String> connected) {
        Listing listing = view.listing();
        List<String> lines = new ArrayList<>();
        List<String> disconnected = report.nodes().stream()
                .map(TreeReport.Node::name)
                .filter(name -> !connected.contains(name))
                .toList();
        if (!disconnected.isEmpty()) {
            lines.add("not connected to a root: " + listing.names(disconnected));
        }
        if (!report.silent().isEmpty()) {
            lines.add("no response from: " + listing.names(report.silent()));
        }
        listing.shownRows(report.lost())
                .forEach(lost -> lines.add("unreachable since " + lost.since() + ": " + lost.name()));
        lines.addAll(listing.moreLine(report.lost().size(), "use --all"));
        return lines;
    }

    private List<String> shownChildren(String parent) {
        return shape.childrenOf(parent).stream().filter(shown::contains).toList();
    }

    private TreeDrawing.Row row(String name) {
        TreeReport.Node node = shape.node(name).orElseThrow();
        int children = shape.childrenOf(name).size();
        List<String> remarks = new ArrayList<>();
        if (hasEdgeNodes && NodeRole.CORE.text().equals(node.role())) {
            remarks.add(NodeRole.CORE.text());
        }
        Optional<String> parentSite =
                Optional.ofNullable(node.parent()).flatMap(shape::node).map(TreeReport.Node::site);
        if (!parentSite.equals(Optional.ofNullable(node.site()))
                || (node.site() != null && topMembers.contains(name))) {
            remarks.add(node.site() == null ? "no site" : "site " + node.site());
        }
        if (children > 0) {
            remarks.add(Format.count(children, "child", "children"));
            if (shownChildren(name).isEmpty()) {
                remarks.add((shape.subtree(List.of(name), Integer.MAX_VALUE).size() - 1) + " below");
            }
        }
        if (!node.attached()) {
            remarks.add("not attached");
        }
        return new TreeDrawing.Row(
                name,
                List.of(node.parent() == null ? "root" : Format.millis(node.rttMillis()), bytesFromParent(node)),
                String.join(", ", remarks));
    }

    private String bytesFromParent(TreeReport.Node node) {
        return Optional.ofNullable(node.parent())
                .flatMap(shape::node)
                .flatMap(parent -> parent.links().stream()
                        .filter(link ->
                                link.peer().equals(node.name()) && link.role().equals(CHILD_ROLE))
                        .findFirst())
                .map(link -> Format.bytes(link.bytesSent()) + " received")
                .orElse("");
    }
}

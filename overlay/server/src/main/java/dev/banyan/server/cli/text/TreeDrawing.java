package dev.banyan.server.cli.text;

import dev.banyan.server.cli.text.Columns.Align;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Function;

/** Draws trees as text, with one line per node. Not thread-safe. */
public final class TreeDrawing {
    private final Glyphs glyphs;
    private final Function<String, List<String>> childrenOf;
    private final Function<String, Row> rowOf;
    private final List<Line> lines = new ArrayList<>();
    private final TreeSet<String> drawn = new TreeSet<>();

    /** @param branches the indentation and branch glyphs that precede the label */
    private record Line(String branches, Row row) {}

    /** @param vertical the vertical line beside the descendants of a child that is not the last */
    private record Glyphs(String branch, String lastBranch, String vertical) {}

    /**
     * The content of a node's line.
     *
     * @param label the text in the tree
     * @param figures the cells of the right-aligned columns; every node must have equally many
     * @param remark the text at the end of the line
     */
    public record Row(String label, List<String> figures, String remark) {
        public Row {
            figures = List.copyOf(figures);
        }
    }

    /**
     * Creates an empty drawing.
     *
     * @param unicode whether box-drawing characters may be used
     * @param childrenOf returns the children of a node, in drawing order
     * @param rowOf returns the content of a node's line
     */
    public TreeDrawing(boolean unicode, Function<String, List<String>> childrenOf, Function<String, Row> rowOf) {
        this.glyphs = unicode ? new Glyphs("├─ ", "└─ ", "│  ") : new Glyphs("|- ", "`- ", "|  ");
        this.childrenOf = childrenOf;
        this.rowOf = rowOf;
    }

    /** Draws a node and its descendants. No node is drawn twice, even in a cycle. */
    public void add(String root) {
        add(root, "", "", "");
    }

    private void add(String node, String indent, String branch, String childIndent) {
        if (!drawn.add(node)) {
            return;
        }
        Row row = rowOf.apply(node);
        lines.add(new Line(indent + branch, row));
        List<String> childNodes = childrenOf.apply(node);
        for (int i = 0; i < childNodes.size(); i++) {
            boolean last = i == childNodes.size() - 1;
            add(
                    childNodes.get(i),
                    indent + childIndent,
                    last ? glyphs.lastBranch() : glyphs.branch(),
                    last ? " ".repeat(glyphs.vertical().length()) : glyphs.vertical());
        }
    }

    public List<String> text() {
        return text(Integer.MAX_VALUE);
    }

    /**
     * Returns the lines of the drawing. To fit the width, omits figures from the right, and then shortens labels in the middle.
     */
    public List<String> text(int width) {
        if (lines.isEmpty()) {
            return List.of();
        }
        int figureCount = lines.getFirst().row().figures().size();
        List<String> text = text(figureCount, Integer.MAX_VALUE);
        while (figureCount > 0 && maxLineLength(text) > width) {
            figureCount--;
            text = text(figureCount, Integer.MAX_VALUE);
        }
        int excess = maxLineLength(text) - width;
        if (excess > 0) {
            int treeWidth = lines.stream()
                    .mapToInt(line ->
                            line.branches().length() + line.row().label().length())
                    .max()
                    .orElse(0);
            text = text(figureCount, treeWidth - excess);
        }
        return text;
    }

    private static int maxLineLength(List<String> text) {
        return text.stream().mapToInt(String::length).max().orElse(0);
    }

    private List<String> text(int figureCount, int treeWidth) {
        List<Align> aligns = new ArrayList<>(List.of(Align.LEFT));
        aligns.addAll(Collections.nCopies(figureCount, Align.RIGHT));
        aligns.add(Align.LEFT);
        List<List<String>> cells = new ArrayList<>();
        for (Line line : lines) {
            String label = Wrapping.shorten(
                    line.row().label(), treeWidth - line.branches().length());
            List<String> row = new ArrayList<>(List.of(line.branches() + label));
            row.addAll(line.row().figures().subList(0, figureCount));
            row.add(line.row().remark());
            cells.add(row);
        }
        return Columns.lines(aligns, cells);
    }
}

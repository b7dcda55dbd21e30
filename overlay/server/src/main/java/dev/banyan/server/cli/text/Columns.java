package dev.banyan.server.cli.text;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Aligns text in columns, two spaces apart. */
public final class Columns {
    public enum Align {
        LEFT,
        RIGHT
    }

    private static final String GAP = "  ";

    private Columns() {}

    /** Returns the alignment list for this number of left-aligned columns. */
    public static List<Align> left(int columns) {
        return Collections.nCopies(columns, Align.LEFT);
    }

    /**
     * Returns one line per row, without trailing spaces. A column whose cells are all empty is omitted.
     *
     * @param aligns one per column
     * @param rows one cell per column in each row
     */
    public static List<String> lines(List<Align> aligns, List<List<String>> rows) {
        int[] widths = new int[aligns.size()];
        for (List<String> row : rows) {
            for (int i = 0; i < widths.length; i++) {
                widths[i] = Math.max(widths[i], row.get(i).length());
            }
        }
        return rows.stream().map(row -> line(aligns, widths, row)).toList();
    }

    private static String line(List<Align> aligns, int[] widths, List<String> row) {
        List<String> cells = new ArrayList<>();
        for (int i = 0; i < widths.length; i++) {
            String text = row.get(i);
            String padding = " ".repeat(widths[i] - text.length());
            if (widths[i] > 0) {
                cells.add(aligns.get(i) == Align.LEFT ? text + padding : padding + text);
            }
        }
        return String.join(GAP, cells).stripTrailing();
    }
}

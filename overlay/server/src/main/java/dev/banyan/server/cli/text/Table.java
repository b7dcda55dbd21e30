package dev.banyan.server.cli.text;

import dev.banyan.server.cli.text.Columns.Align;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * A table that fits a terminal. If it is too wide, the least important columns are omitted, and then names are
 * shortened in the middle. Numbers are never truncated.
 */
public final class Table {
    private static final int GAP = 2;

    private final List<Column> columns = new ArrayList<>();
    private final List<List<String>> rows = new ArrayList<>();

    /**
     * A column.
     *
     * @param heading empty for none
     * @param rank 0 if the column is required; otherwise, columns with higher ranks are omitted first
     * @param shortenable whether its cells may be shortened
     */
    private record Column(String heading, Align align, int rank, boolean shortenable) {}

    /** Adds a column of text that is never shortened. Columns with a higher {@code rank} are omitted first; 0 means never. */
    public Table text(String heading, int rank) {
        columns.add(new Column(heading, Align.LEFT, rank, false));
        return this;
    }

    /** Adds a required column whose cells, such as names, paths or values, may be shortened in the middle. */
    public Table name(String heading) {
        columns.add(new Column(heading, Align.LEFT, 0, true));
        return this;
    }

    /** Adds a right-aligned column of numbers. See {@link #text(String, int)} for {@code rank}. */
    public Table number(String heading, int rank) {
        columns.add(new Column(heading, Align.RIGHT, rank, false));
        return this;
    }

    /** Adds a row, with a text for each column. */
    public void row(List<String> texts) {
        rows.add(texts.stream().map(Format::printable).toList());
    }

    /**
     * Returns the headings, if any, and one line per row. Empty columns are omitted.
     *
     * @param width the maximum line length, exceeded only if the required columns do not fit
     */
    public List<String> lines(int width) {
        List<Integer> shown = new ArrayList<>();
        for (int i = 0; i < columns.size(); i++) {
            int column = i;
            if (rows.stream().anyMatch(row -> !row.get(column).isEmpty())) {
                shown.add(i);
            }
        }
        while (widthOf(shown, Wrapping.NAME_LENGTH_MIN) > width) {
            Integer leastImportant = shown.stream()
                    .max(Comparator.comparingInt(i -> columns.get(i).rank()))
                    .filter(i -> columns.get(i).rank() > 0)
                    .orElse(null);
            if (leastImportant == null) {
                break;
            }
            shown.remove(/* element */ leastImportant);
        }
        int nameWidth = Integer.MAX_VALUE;
        if (widthOf(shown, nameWidth) > width) {
            nameWidth = Wrapping.NAME_LENGTH_MIN;
            while (widthOf(shown, nameWidth + 1) <= width) {
                nameWidth++;
            }
        }
        return text(shown, nameWidth);
    }

    private int widthOf(List<Integer> shown, int nameWidth) {
        return shown.stream().mapToInt(i -> widthOf(i, nameWidth)).sum() + GAP * (shown.size() - 1);
    }

    private int widthOf(int column, int nameWidth) {
        Column c = columns.get(column);
        int longest = Math.max(
                c.heading().length(),
                rows.stream().mapToInt(row -> row.get(column).length()).max().orElse(0));
        return c.shortenable() ? Math.min(longest, nameWidth) : longest;
    }

    /** Formats the headings and rows of the {@code shown} columns, with names shortened to {@code nameWidth}. */
    private List<String> text(List<Integer> shown, int nameWidth) {
        List<List<String>> texts = new ArrayList<>();
        if (columns.stream().anyMatch(c -> !c.heading().isEmpty())) {
            texts.add(shown.stream().map(i -> columns.get(i).heading()).toList());
        }
        for (List<String> row : rows) {
            texts.add(shown.stream()
                    .map(i -> columns.get(i).shortenable() ? Wrapping.shorten(row.get(i), nameWidth) : row.get(i))
                    .toList());
        }
        return Columns.lines(shown.stream().map(i -> columns.get(i).align()).toList(), texts);
    }
}

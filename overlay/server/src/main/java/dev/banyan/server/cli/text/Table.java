package dev.banyan.server.cli.text;

import dev.banyan.server.cli.text.Columns.Align;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * A table that fits a terminal. If it is too wide, the least important columns are omitted, and then names are
 * shortened in the middle. Numbers are never truncated.
 *
 * @param <T> the type of a row, from which each column computes its cell
 */
public final class Table<T> {
    private static final int GAP = 2;

    private final List<T> rows;
    private final List<Column> columns = new ArrayList<>();

    /**
     * A column.
     *
     * @param heading empty for none
     * @param rank 0 if the column is required; otherwise, columns with higher ranks are omitted first
     * @param shortenable whether its cells may be shortened
     */
    private record Column(String heading, Align align, int rank, boolean shortenable, List<String> cells) {
        int width(int nameWidth) {
            int longest = cells.stream().mapToInt(String::length).reduce(heading.length(), Math::max);
            return shortenable ? Math.min(longest, nameWidth) : longest;
        }

        String cell(int row, int nameWidth) {
            return shortenable ? Wrapping.shorten(cells.get(row), nameWidth) : cells.get(row);
        }
    }

    public Table(Collection<T> rows) {
        this.rows = List.copyOf(rows);
    }

    /** Adds a column of text that is never shortened. Columns with a higher {@code rank} are omitted first; 0 means never. */
    public Table<T> text(String heading, int rank, Function<T, String> cell) {
        return add(heading, Align.LEFT, rank, false, cell);
    }

    /** Adds a required column whose cells, such as names, paths or values, may be shortened in the middle. */
    public Table<T> name(String heading, Function<T, String> cell) {
        return add(heading, Align.LEFT, 0, true, cell);
    }

    /** Adds a right-aligned column of numbers. See {@link #text} for {@code rank}. */
    public Table<T> number(String heading, int rank, Function<T, Object> cell) {
        return add(heading, Align.RIGHT, rank, false, cell.andThen(String::valueOf));
    }

    private Table<T> add(String heading, Align align, int rank, boolean shortenable, Function<T, String> cell) {
        columns.add(new Column(
                heading,
                align,
                rank,
                shortenable,
                rows.stream().map(cell).map(Format::printable).toList()));
        return this;
    }

    public boolean isEmpty() {
        return rows.isEmpty();
    }

    /**
     * Returns the headings, if any, and one line per row. Empty columns are omitted.
     *
     * @param width the maximum line length, exceeded only if the required columns do not fit
     */
    public List<String> lines(int width) {
        List<Column> shown = new ArrayList<>(columns);
        shown.removeIf(column -> column.cells.stream().allMatch(String::isEmpty));
        while (widthOf(shown, Wrapping.NAME_LENGTH_MIN) > width
                && shown.stream().anyMatch(column -> column.rank > 0)) {
            shown.remove(Collections.max(shown, Comparator.comparingInt(Column::rank)));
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

    private static int widthOf(List<Column> shown, int nameWidth) {
        return shown.stream().mapToInt(column -> column.width(nameWidth)).sum() + GAP * (shown.size() - 1);
    }

    /** Formats the headings and rows of the {@code shown} columns, with names shortened to {@code nameWidth}. */
    private List<String> text(List<Column> shown, int nameWidth) {
        List<List<String>> texts = new ArrayList<>();
        if (columns.stream().anyMatch(column -> !column.heading.isEmpty())) {
            texts.add(shown.stream().map(Column::heading).toList());
        }
        IntStream.range(0, rows.size())
                .forEach(row -> texts.add(shown.stream()
                        .map(column -> column.cell(row, nameWidth))
                        .toList()));
        return Columns.lines(shown.stream().map(Column::align).toList(), texts);
    }
}

package dev.banyan.bench.live;

import dev.banyan.server.cli.text.Columns;
import dev.banyan.server.cli.text.Format;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A table of results in which each column is declared with its heading and a function that returns its value for a row.
 * A null value leaves the cell empty.
 *
 * @param <T> the type of a row
 */
public final class FigureTable<T> {
    private final List<T> rows;
    private final List<Columns.Align> alignments = new ArrayList<>();

    /** One list per line: first the headings, and then the cells of each row. */
    private final List<List<String>> cells = new ArrayList<>();

    public FigureTable(Collection<T> rows) {
        this.rows = List.copyOf(rows);
        Stream.generate(ArrayList<String>::new).limit(rows.size() + 1L).forEach(cells::add);
    }

    /** Creates a table with one row for each entry of a map. The keys form the first column. */
    public static <T> FigureTable<T> byName(String heading, Map<String, T> rows) {
        return new FigureTable<>(rows.values()).addColumn(heading, Columns.Align.LEFT, List.copyOf(rows.keySet()));
    }

    /** Adds a left-aligned column. */
    public FigureTable<T> text(String heading, Function<T, String> text) {
        return addColumn(heading, Columns.Align.LEFT, rows.stream().map(text).toList());
    }

    /** Adds a right-aligned column. */
    public FigureTable<T> figure(String heading, Function<T, @Nullable Object> value) {
        return addColumn(
                heading,
                Columns.Align.RIGHT,
                rows.stream().map(row -> Objects.toString(value.apply(row), "")).toList());
    }

    /** Adds a column of numbers with this many decimal places. */
    public FigureTable<T> decimal(String heading, int digits, Function<T, @Nullable Double> value) {
        return formatted(heading, value, number -> Format.decimal(number, digits));
    }

    /** Adds a column of medians with this many decimal places. */
    public FigureTable<T> median(String heading, int digits, Function<T, @Nullable Summary> value) {
        return formatted(heading, value, summary -> Format.decimal(summary.median(), digits));
    }

    /** Adds a column of medians, and the column {@code min..max}. */
    public FigureTable<T> medianAndRange(String heading, int digits, Function<T, @Nullable Summary> value) {
        return median(heading, digits, value)
                .formatted("min..max", value, summary -> range(summary.min(), summary.max(), digits));
    }

    /** Adds a right-aligned column whose values, unless null, pass through {@code format}. */
    public <V> FigureTable<T> formatted(String heading, Function<T, @Nullable V> value, Function<V, String> format) {
        return figure(heading, row -> {
            V present = value.apply(row);
            return present == null ? "" : format.apply(present);
        });
    }

    /** Formats a range, as in {@code 1.50..2.25}. */
    public static String range(double min, double max, int digits) {
        return Format.decimal(min, digits) + ".." + Format.decimal(max, digits);
    }

    /** Returns the headings and one line per row, in a list to which the caller may add. */
    public List<String> lines() {
        return new ArrayList<>(Columns.lines(alignments, cells));
    }

    private FigureTable<T> addColumn(String heading, Columns.Align align, List<String> values) {
        alignments.add(align);
        cells.getFirst().add(heading);
        for (int row = 0; row < values.size(); row++) {
            cells.get(row + 1).add(values.get(row));
        }
        return this;
    }
}

package dev.banyan.server.cli.text;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Shortens lists that have a line for each member. Only output to a terminal is shortened: a program that reads a pipe must not miss a member.
 *
 * @param shorten whether long lists are shortened
 */
public record Listing(boolean shorten) {
    /** The maximum number of rows in a shortened list. */
    public static final int ROWS_MAX = 50;

    /** Whether a list of this length is shortened. */
    public boolean shortens(int rowCount) {
        return shorten && rowCount > ROWS_MAX;
    }

    /** Returns the rows to show. */
    public <T> List<T> shownRows(List<T> rows) {
        return shortens(rows.size()) ? rows.subList(0, ROWS_MAX) : rows;
    }

    /**
     * Returns a line that counts the rows that {@link #shownRows} omits, or no line.
     *
     * @param hint how to see all rows
     */
    public List<String> moreLine(int rowCount, String hint) {
        return shortens(rowCount) ? List.of("and " + (rowCount - ROWS_MAX) + " more; " + hint) : List.of();
    }

    /** Lays out left-aligned rows, which must have the same number of cells, followed by {@link #moreLine}. */
    public List<String> lines(List<List<String>> rows, String hint) {
        if (rows.isEmpty()) {
            return List.of();
        }
        List<String> lines =
                new ArrayList<>(Columns.lines(Columns.left(rows.getFirst().size()), shownRows(rows)));
        lines.addAll(moreLine(rows.size(), hint));
        return List.copyOf(lines);
    }

    /** Joins names with commas. If {@code shorten} is set, {@link Format#names} abbreviates a long list. */
    public String names(List<String> names) {
        return shorten ? Format.names(names) : String.join(", ", names);
    }

    /** Counts equal values, the most frequent first, as in {@code 997 edge, 3 core}. */
    public static String tally(Collection<String> values) {
        Map<String, Long> counts =
                values.stream().collect(Collectors.groupingBy(value -> value, TreeMap::new, Collectors.counting()));
        return counts.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .map(count -> count.getValue() + " " + count.getKey())
                .collect(Collectors.joining(", "));
    }
}

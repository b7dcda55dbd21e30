package dev.banyan.tree.table;

import dev.banyan.tree.config.TextFile;
import dev.banyan.tree.latency.LatencyMatrix;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;

/**
 * Reads a {@link LatencyMatrix} from a table: a header line of names, then one line of round-trip times in milliseconds
 * per name. The names may also appear in the first column, in addition to the header or instead of it. With both, the
 * lines may be in any order.
 *
 * <p>A missing value is an empty cell or a mark such as {@code -}, {@code n/a} or {@code NaN}. The diagonal is ignored.
 */
public final class MatrixFile {
    /** The maximum file size, which fits the largest matrix at 16 characters per cell. */
    private static final int BYTES_MAX = LatencyMatrix.POINTS_MAX * LatencyMatrix.POINTS_MAX * 16;

    private final String source;
    private final List<Line> lines;
    private final MillisFormat cellFormat;

    /** @param remarksMayBeEmpty whether a trailing column of text that has empty cells also counts as remarks, and is ignored */
    private MatrixFile(String source, List<Line> lines, boolean remarksMayBeEmpty) {
        this.source = source;
        this.cellFormat = MillisFormat.detect(source, lines);
        this.lines = withoutRemarks(lines, remarksMayBeEmpty);
    }

    /**
     * Removes the trailing columns of remarks: those whose cells below the header hold text that is neither a number
     * nor the mark of a missing value.
     */
    private List<Line> withoutRemarks(List<Line> all, boolean remarksMayBeEmpty) {
        int width = all.stream().mapToInt(Line::filledWidth).max().orElse(0);
        while (width > 2
                && all.size() > 2
                && isRemarkColumn(all.subList(1, all.size()), width - 1, remarksMayBeEmpty)) {
            width--;
        }
        int end = width;
        return all.stream().map(line -> line.truncated(end)).toList();
    }

    private boolean isRemarkColumn(List<Line> linesBelowHeader, int column, boolean remarksMayBeEmpty) {
        List<String> cells = linesBelowHeader.stream()
                .map(line -> line.cell(column))
                .filter(cell -> !(remarksMayBeEmpty && cell.isEmpty()))
                .toList();
        return !cells.isEmpty() && cells.stream().noneMatch(cellFormat::isValue);
    }

    /**
     * Reads a file. Blocking.
     *
     * @throws IllegalArgumentException if the file is unreadable or not a valid table; the message names the line and
     *     column where possible
     */
    public static LatencyMatrix read(Path file) {
        if (Files.isDirectory(file)) {
            throw new IllegalArgumentException("it is a directory; specify a file");
        }
        try {
            return parse(file.toString(), TextFile.read(file, BYTES_MAX));
        } catch (NoSuchFileException e) {
            throw new IllegalArgumentException("no such file", e);
        } catch (AccessDeniedException e) {
            throw new IllegalArgumentException("permission denied", e);
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /**
     * Parses a table.
     *
     * @param source the name of the text in error messages
     * @throws IllegalArgumentException as for {@link #read}
     */
    public static LatencyMatrix parse(String source, String text) {
        List<Line> lines = new ArrayList<>(Line.of(source, text));
        int titleLineCount = 0;
        while (titleLineCount < lines.size() && lines.get(titleLineCount).filledCount() < 2) {
            titleLineCount++;
        }
        if (titleLineCount < lines.size()) {
            lines.subList(0, titleLineCount).clear(); // skip titles and a spreadsheet's "sep=" line
        }
        if (lines.stream().allMatch(line -> line.filledCount() == 0)) {
            throw new IllegalArgumentException(source + ": is empty; the first line must contain the names");
        }
        // A column with some text and some empty cells can also be the last column of a triangular matrix, with a mark
        // on the diagonal. It counts as remarks only if the table is invalid otherwise.
        try {
            return new MatrixFile(source, lines, false).matrix();
        } catch (IllegalArgumentException error) {
            try {
                return new MatrixFile(source, lines, true).matrix();
            } catch (IllegalArgumentException ignored) {
                throw error;
            }
        }
    }

    /** Detects whether the names are in a header, in the first column or in both, and builds the matrix. */
    private LatencyMatrix matrix() {
        Line first = lines.getFirst();
        int width = lines.stream().mapToInt(Line::filledWidth).max().orElse(0);
        int height = (int) lines.stream().filter(line -> line.filledCount() > 0).count();
        boolean hasHeaderText = first.anyCell(1, cell -> !cellFormat.isValue(cell));
        // If the names are numbers, a square table has a header only if its top left cell is not a number.
        boolean hasCornerCell = !hasHeaderText && height == width && !cellFormat.isNumber(first.cell(0));
        boolean hasHeader = hasHeaderText || hasCornerCell || height > width;
        if (!hasHeader && height == width) {
            throw new IllegalArgumentException(
                    source + ": contains only values; add a first line with the names of the points");
        }
        List<Line> valueLines = lines.subList(hasHeader ? 1 : 0, lines.size());
        long labelledRows = valueLines.stream()
                .filter(line -> !cellFormat.isValue(line.cell(0)))
                .count();
        if (hasHeader && !hasCornerCell && labelledRows * 2 <= valueLines.size()) {
            List<String> names = first.cells(0, first.filledWidth());
            requireNames(names, first::location);
            return matrix(names, rowsByPosition(names, valueLines), 0);
        }
        List<Line> rows =
                valueLines.stream().filter(line -> line.filledCount() > 0).toList();
        List<String> rowNames = rows.stream().map(line -> line.cell(0)).toList();
        requireNames(rowNames, row -> rows.get(row).location(0));
        if (!hasHeader) {
            return matrix(rowNames, rows, 1);
        }
        int firstColumn = first.filledWidth() == width ? 1 : 0; // some programs omit the top left cell
        List<String> columnNames = first.cells(firstColumn, first.filledWidth());
        requireNames(columnNames, column -> first.location(firstColumn + column));
        return matrix(columnNames, rowsByName(columnNames, rowNames, rows), 1);
    }

    private void requireNames(List<String> names, IntFunction<String> locationOf) {
        if (names.size() > LatencyMatrix.POINTS_MAX) {
            throw new IllegalArgumentException(
                    source + ": has " + names.size() + " names; at most " + LatencyMatrix.POINTS_MAX + " are allowed");
        }
        Map<String, Integer> seen = new TreeMap<>();
        for (int i = 0; i < names.size(); i++) {
            if (names.get(i).isEmpty()) {
                throw new IllegalArgumentException(source + ", " + locationOf.apply(i) + ": the name is empty");
            }
            Integer earlierIndex = seen.put(names.get(i), i);
            if (earlierIndex != null) {
                throw new IllegalArgumentException(source + ", " + locationOf.apply(i) + ": the name '" + names.get(i)
                        + "' already appears in " + locationOf.apply(earlierIndex));
            }
        }
    }

    /**
     * Returns one line of values per name, assuming that lines and columns have the same order. If there are too many
     * lines, drops lines that have only missing values.
     */
    private List<Line> rowsByPosition(List<String> names, List<Line> valueLines) {
        List<Line> rows = new ArrayList<>(valueLines);
        while (rows.size() > names.size() && hasOnlyMissingValues(rows.getLast())) {
            rows.removeLast();
        }
        if (rows.size() > names.size()) {
            rows.removeIf(this::hasOnlyMissingValues);
        }
        if (rows.size() > names.size()) {
            Line suspectLine = rows.stream()
                    .filter(line -> !line.anyCell(0, cellFormat::isNumber))
                    .findFirst()
                    .orElse(rows.get(names.size()));
            throw new IllegalArgumentException(source + ": names " + names.size() + " points but has " + rows.size()
                    + " lines of values; see line " + suspectLine.number() + ", which starts with '"
                    + suspectLine.cell(0) + "'");
        }
        if (rows.size() < names.size()) {
            throw new IllegalArgumentException(source + ": names " + names.size() + " points but has " + rows.size()
                    + " lines of values; each name needs one line. The last name is '" + names.getLast()
                    + "'");
        }
        requireOrder(names, rows);
        return rows;
    }

    private boolean hasOnlyMissingValues(Line line) {
        return !line.anyCell(0, cell -> !cellFormat.isMissing(cell));
    }

    /**
     * Rejects a table in which most lines have a positive value on the diagonal and a zero elsewhere. Only the time
     * from a point to itself is 0, so the lines of such a table are not in the same order as its columns.
     */
    private void requireOrder(List<String> names, List<Line> rows) {
        int misorderedRows = 0;
        for (int row = 0; row < rows.size(); row++) {
            Line line = rows.get(row);
            if (isPositive(line.cell(row)) && line.anyCell(0, cell -> cellFormat.isNumber(cell) && !isPositive(cell))) {
                misorderedRows++;
            }
        }
        if (misorderedRows * 2 > rows.size()) {
            throw new IllegalArgumentException(
                    source + ": columns and lines are in a different order (" + names.getFirst() + " would be "
                            + rows.getFirst().cell(0) + " ms from itself); start each line with its name");
        }
    }

    private boolean isPositive(String cell) {
        return cellFormat.isNumber(cell) && cellFormat.nanos(cell) > 0;
    }

    private List<Line> rowsByName(List<String> names, List<String> rowNames, List<Line> rows) {
        Set<String> known = new TreeSet<>(names);
        Map<String, Line> byName = new TreeMap<>();
        for (int row = 0; row < rows.size(); row++) {
            if (!known.contains(rowNames.get(row))) {
                throw new IllegalArgumentException(source + ", " + rows.get(row).location(0) + ": the name '"
                        + rowNames.get(row) + "' is not in the header line");
            }
            byName.put(rowNames.get(row), rows.get(row));
        }
        return names.stream()
                .map(name -> {
                    Line line = byName.get(name);
                    if (line == null) {
                        throw new IllegalArgumentException(
                                source + ": names '" + name + "' but has no line that starts with it");
                    }
                    return line;
                })
                .toList();
    }

    /**
     * Builds the matrix from one line of values per name.
     *
     * @param firstColumn the column of the first value in each line
     */
    private LatencyMatrix matrix(List<String> names, List<Line> rows, int firstColumn) {
        int size = names.size();
        long[] measuredRttNanos = new long[size * size];
        Arrays.fill(measuredRttNanos, LatencyMatrix.MISSING);
        for (int row = 0; row < size; row++) {
            Line line = rows.get(row);
            int count = Math.max(line.filledWidth(), Math.min(line.width(), firstColumn + size)) - firstColumn;
            if (count != size) {
                throw new IllegalArgumentException(source + ", line " + line.number() + " (" + names.get(row)
                        + "): has " + count + " values; expected " + size + ", one per name");
            }
            for (int column = 0; column < size; column++) {
                String cell = line.cell(firstColumn + column);
                if (row == column || cellFormat.isMissing(cell)) {
                    continue;
                }
                if (!cellFormat.isNumber(cell)) {
                    throw new IllegalArgumentException(source + ", " + line.location(firstColumn + column) + " ("
                            + names.get(row) + " to " + names.get(column) + "): " + cellFormat.errorMessage(cell));
                }
                measuredRttNanos[row * size + column] = cellFormat.nanos(cell);
            }
        }
        try {
            return LatencyMatrix.of(names, measuredRttNanos);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(source + ": " + e.getMessage(), e);
        }
    }
}

package dev.banyan.tree.table;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.dataformat.csv.CsvMapper;
import com.fasterxml.jackson.dataformat.csv.CsvParser;
import com.fasterxml.jackson.dataformat.csv.CsvSchema;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * One line of a table, split into cells at the detected separator.
 *
 * @param number the line number in the file, from 1
 * @param cells the cells, without quotes and surrounding spaces
 */
record Line(int number, List<String> cells) {
    /** These take precedence over the comma, because a table that uses them may have commas inside numbers. */
    private static final List<Character> SEPARATORS = List.of('\t', ';', '|');

    private static final ObjectReader CELL_READER =
            new CsvMapper().readerForListOf(String.class).with(CsvParser.Feature.WRAP_AS_ARRAY);

    /** Splits a text into lines, skipping those that have neither a separator nor content. */
    static List<Line> of(String sourceName, String text) {
        char separator = detectSeparator(text);
        // In a table aligned with spaces, a run of spaces is one separator.
        String table = separator == ' ' ? text.replaceAll("(?m)^ +| +$", "").replaceAll(" +", " ") : text;
        List<Line> lines = new ArrayList<>();
        int number = 0;
        ObjectReader reader = CELL_READER.with(CsvSchema.emptySchema().withColumnSeparator(separator));
        // Trim spaces, including those before a quote, unless the separator is itself whitespace.
        ObjectReader trimming = separator > ' ' ? reader.with(CsvParser.Feature.TRIM_SPACES) : reader;
        try (MappingIterator<List<String>> rows = trimming.readValues(table)) {
            while (rows.hasNextValue()) {
                List<String> cells =
                        rows.nextValue().stream().map(Line::stripped).toList();
                number++;
                if (cells.size() > 1 || !String.join("", cells).isEmpty()) {
                    lines.add(new Line(number, cells));
                }
            }
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(
                    sourceName + ", line " + (number + 1) + ": invalid CSV: " + e.getOriginalMessage(), e);
        } catch (IOException e) {
            throw new IllegalArgumentException(sourceName + ": " + e.getMessage(), e);
        }
        return lines;
    }

    private static char detectSeparator(String text) {
        List<String> nonBlankLines =
                text.lines().filter(line -> !line.isBlank()).toList();
        for (char separator : SEPARATORS) {
            if (nonBlankLines.stream()
                                    .filter(line -> line.indexOf(separator) >= 0)
                                    .count()
                            * 2
                    > nonBlankLines.size()) {
                return separator;
            }
        }
        return text.indexOf(',') < 0 && text.strip().indexOf(' ') >= 0 ? ' ' : ',';
    }

    /** Strips leading and trailing whitespace, including non-breaking spaces. */
    private static String stripped(String cell) {
        return cell.replace('\u00A0', ' ').strip();
    }

    int width() {
        return cells.size();
    }

    /** Returns the number of cells up to and including the last non-empty one. */
    int filledWidth() {
        int width = cells.size();
        while (width > 0 && cells.get(width - 1).isEmpty()) {
            width--;
        }
        return width;
    }

    long filledCount() {
        return cells.stream().filter(cell -> !cell.isEmpty()).count();
    }

    /** Returns a cell, or the empty string if the column is beyond the end of the line. */
    String cell(int column) {
        return column < cells.size() ? cells.get(column) : "";
    }

    List<String> cells(int from, int to) {
        return cells.subList(from, to);
    }

    /** Returns the line truncated before the given column. */
    Line truncated(int column) {
        return column < cells.size() ? new Line(number, cells.subList(0, column)) : this;
    }

    /** Whether a non-empty cell at or after column {@code from} matches the predicate. */
    boolean anyCell(int from, Predicate<String> predicate) {
        return cells.stream().skip(from).filter(cell -> !cell.isEmpty()).anyMatch(predicate);
    }

    /** Describes a cell's location for an error message. */
    String location(int column) {
        return "line " + number + ", column " + (column + 1);
    }
}

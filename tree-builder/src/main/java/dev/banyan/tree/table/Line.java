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
 * A line of a table, whichever separator the program that saved it has used.
 *
 * @param number in the file, from 1
 * @param cells without quotes and without spaces around them
 */
record Line(int number, List<String> cells) {
    /** Beside these, commas may stand within numbers. */
    private static final List<Character> SEPARATORS = List.of('\t', ';', '|');

    private static final ObjectReader CELLS =
            new CsvMapper().readerForListOf(String.class).with(CsvParser.Feature.WRAP_AS_ARRAY);

    /** Those of a text that have a separator or a cell with content. */
    static List<Line> of(String source, String text) {
        char separator = separator(text);
        // In a table of columns that spaces align, several of them are one separator.
        String table = separator == ' ' ? text.replaceAll("(?m)^ +| +$", "").replaceAll(" +", " ") : text;
        List<Line> lines = new ArrayList<>();
        int number = 0;
        ObjectReader reader = CELLS.with(CsvSchema.emptySchema().withColumnSeparator(separator));
        // Before a quote too; where they separate, they stay.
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
                    source + ", line " + (number + 1) + ": invalid CSV: " + e.getOriginalMessage(), e);
        } catch (IOException e) {
            throw new IllegalArgumentException(source + ": " + e.getMessage(), e);
        }
        return lines;
    }

    private static char separator(String text) {
        List<String> filled = text.lines().filter(line -> !line.isBlank()).toList();
        for (char separator : SEPARATORS) {
            if (filled.stream().filter(line -> line.indexOf(separator) >= 0).count() * 2 > filled.size()) {
                return separator;
            }
        }
        return text.indexOf(',') < 0 && text.strip().indexOf(' ') >= 0 ? ' ' : ',';
    }

    /** Without spaces at the ends, those that do not break lines included. */
    private static String stripped(String cell) {
        return cell.replace('\u00A0', ' ').strip();
    }

    /** How many cells there are. */
    int width() {
        return cells.size();
    }

    /** How many there are up to the last with content. */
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

    /** Empty beyond the end. */
    String cell(int column) {
        return column < cells.size() ? cells.get(column) : "";
    }

    List<String> cells(int from, int to) {
        return cells.subList(from, to);
    }

    /** The line without the cells from that column on. */
    Line upTo(int column) {
        return column < cells.size() ? new Line(number, cells.subList(0, column)) : this;
    }

    /** Whether there is such a cell with content from that column on. */
    boolean has(int from, Predicate<String> what) {
        return cells.stream().skip(from).filter(cell -> !cell.isEmpty()).anyMatch(what);
    }

    /** For errors. */
    String at(int column) {
        return "line " + number + ", column " + (column + 1);
    }
}

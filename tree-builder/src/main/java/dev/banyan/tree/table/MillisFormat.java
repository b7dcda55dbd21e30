package dev.banyan.tree.table;

import java.text.Normalizer;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/** Parses the cells of a table as milliseconds. There is one constant for each decimal separator that a table may use. */
enum MillisFormat {
    POINT('.', ','),
    COMMA(',', '.');

    /** The maximum in milliseconds. No round trip on Earth takes longer, so a larger value has the wrong unit. */
    private static final double MILLIS_MAX = 60_000;

    private static final Set<String> MISSING = Set.of("", "-", "\u2013", "\u2014", "n/a", "#n/a", "na", "nan");
    private static final Pattern SPACES_AND_UNIT = Pattern.compile("\\s+|ms$");

    private final char decimalMark;
    private final Pattern numberPattern;

    MillisFormat(char decimalMark, char grouping) {
        this.decimalMark = decimalMark;
        this.numberPattern = Pattern.compile("\\+?(?=\\" + decimalMark + "?\\d)(\\d*|[1-9]\\d{0,2}(\\" + grouping
                + "\\d{3})+)(\\" + decimalMark + "\\d*)?([eE][-+]?\\d+)?");
    }

    /**
     * Detects the table's decimal separator: the comma if more cells are valid only with a decimal comma than only with
     * a decimal point, and otherwise the point.
     *
     * @throws IllegalArgumentException if every number is valid with both separators, and one of the numbers contains a
     *     comma
     */
    static MillisFormat detect(String tableName, List<Line> lines) {
        int onlyPoint = 0;
        int onlyComma = 0;
        String ambiguous = "";
        for (Line line : lines) {
            for (int column = 0; column < line.width(); column++) {
                String cell = line.cell(column);
                boolean point = POINT.isNumber(cell);
                boolean comma = COMMA.isNumber(cell);
                if (point && comma) {
                    if (ambiguous.isEmpty() && cell.indexOf(',') >= 0) {
                        ambiguous = line.location(column) + ": '" + cell + "'";
                    }
                } else if (point) {
                    onlyPoint++;
                } else if (comma) {
                    onlyComma++;
                }
            }
        }
        if (onlyPoint == 0 && onlyComma == 0 && !ambiguous.isEmpty()) {
            throw new IllegalArgumentException(tableName + ", " + ambiguous
                    + " is ambiguous: the comma may be a decimal or a thousands separator; use a decimal"
                    + " point and no thousands separator");
        }
        return onlyComma > onlyPoint ? COMMA : POINT;
    }

    /** Whether the cell is empty or holds a common placeholder for a missing measurement. */
    boolean isMissing(String cell) {
        return MISSING.contains(cell.toLowerCase(Locale.ROOT));
    }

    /** Whether the cell is a number in this format, between 0 and {@link #MILLIS_MAX}. */
    boolean isNumber(String cell) {
        String plain = canonical(cell);
        return numberPattern.matcher(plain).matches() && value(plain) <= MILLIS_MAX;
    }

    /** Whether the cell is a number or marks a missing measurement. */
    boolean isValue(String cell) {
        return isMissing(cell) || isNumber(cell);
    }

    /** Converts a cell, which must be {@linkplain #isNumber a number}, to nanoseconds. */
    long nanos(String cell) {
        return Math.round(value(canonical(cell)) * 1e6);
    }

    String errorMessage(String cell) {
        boolean fitsOtherFormat = (this == POINT ? COMMA : POINT).isNumber(cell);
        return "'" + cell + "' is not a number of milliseconds between 0 and " + (long) MILLIS_MAX
                + (fitsOtherFormat
                        ? " with a decimal " + (decimalMark == ',' ? "comma" : "point")
                                + ", as used in most of this table"
                        : "");
    }

    /** Removes spaces and the unit "ms" from a cell, and converts variants such as full-width digits to ASCII. */
    private static String canonical(String cell) {
        // Fast path: an ASCII cell without spaces or the "m" of "ms" needs no change.
        if (cell.chars().allMatch(c -> c > ' ' && c < 'm')) {
            return cell;
        }
        return SPACES_AND_UNIT
                .matcher(Normalizer.normalize(cell, Normalizer.Form.NFKC))
                .replaceAll("");
    }

    private double value(String plain) {
        String grouping = decimalMark == '.' ? "," : ".";
        return Double.parseDouble(plain.replace(grouping, "").replace(decimalMark, '.'));
    }
}

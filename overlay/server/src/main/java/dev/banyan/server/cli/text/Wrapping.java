package dev.banyan.server.cli.text;

import java.util.ArrayList;
import java.util.List;

/** Fits text into a width: wraps it at spaces, or shortens a name in the middle. */
public final class Wrapping {
    private static final String ELLIPSIS = "~";
    /** The minimum length of a shortened name; fewer characters would not identify the name. */
    static final int NAME_LENGTH_MIN = 8;

    private Wrapping() {}

    /**
     * Wraps text at spaces, preferably after a comma or semicolon in the second half of a line. An overlong word gets its
     * own line.
     *
     * @param width the maximum line length
     * @param indent the indentation of all lines but the first
     */
    public static List<String> lines(String text, int width, int indent) {
        List<String> lines = new ArrayList<>();
        String remaining = text;
        while (remaining.length() > width) {
            int start = lines.isEmpty() ? 0 : indent;
            int end = remaining.lastIndexOf(' ', width);
            int punctuation = Math.max(remaining.lastIndexOf(", ", width - 1), remaining.lastIndexOf("; ", width - 1));
            if (punctuation > start + (width - start) / 2) {
                end = punctuation + 1;
            }
            if (end <= start) {
                end = remaining.indexOf(' ', Math.max(start, width));
            }
            if (end < 0) {
                break;
            }
            lines.add(remaining.substring(0, end).stripTrailing());
            remaining = " ".repeat(indent) + remaining.substring(end + 1).stripLeading();
        }
        lines.add(remaining);
        return lines;
    }

    /** Like {@link #lines}, but fills each line as far as possible, regardless of punctuation, and does not indent. */
    public static List<String> paragraph(String text, int width) {
        List<String> lines = new ArrayList<>();
        int start = 0;
        while (text.length() - start > width) {
            int end = text.lastIndexOf(' ', start + width);
            end = end > start ? end : text.indexOf(' ', start + width);
            if (end < 0) {
                break;
            }
            lines.add(text.substring(start, end));
            start = end + 1;
        }
        lines.add(text.substring(start));
        return lines;
    }

    /**
     * Shortens a name in the middle to {@code length}, but not below {@link #NAME_LENGTH_MIN}. More of its end is kept,
     * since that often has a date or a number.
     */
    public static String shorten(String name, int length) {
        int lengthMax = Math.max(length, NAME_LENGTH_MIN);
        if (name.length() <= lengthMax) {
            return name;
        }
        int prefixLength = (lengthMax - ELLIPSIS.length()) * 2 / 5;
        return name.substring(0, prefixLength)
                + ELLIPSIS
                + name.substring(name.length() - (lengthMax - ELLIPSIS.length() - prefixLength));
    }
}

package dev.banyan.server.cli.text;

import java.util.ArrayList;
import java.util.List;

/** Makes texts fit into a width without losing a figure. */
public final class Wrapping {
    private static final String GAP = "~";
    /** Fewer characters of a name tell nobody which one it is. */
    static final int NAME_MIN = 8;

    private Wrapping() {}

    /**
     * Breaks a text between words, behind a comma or semicolon if there is one far enough on. A word that is longer than a line has one of its own.
     *
     * @param width most characters of a line
     * @param indent spaces in front of all lines but the first
     */
    public static List<String> lines(String text, int width, int indent) {
        List<String> lines = new ArrayList<>();
        String left = text;
        while (left.length() > width) {
            int start = lines.isEmpty() ? 0 : indent;
            int end = left.lastIndexOf(' ', width);
            int pause = Math.max(left.lastIndexOf(", ", width - 1), left.lastIndexOf("; ", width - 1));
            if (pause > start + (width - start) / 2) {
                end = pause + 1;
            }
            if (end <= start) {
                end = left.indexOf(' ', Math.max(start, width));
            }
            if (end < 0) {
                break;
            }
            lines.add(left.substring(0, end).stripTrailing());
            left = " ".repeat(indent) + left.substring(end + 1).stripLeading();
        }
        lines.add(left);
        return lines;
    }

    /** Fills lines of at most {@code width} characters, breaking only at spaces. A longer word gets a line of its own. */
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

    /** A name with a gap in its middle if it is longer than that; its end, which often has a date or a number, keeps more. */
    public static String name(String name, int length) {
        int most = Math.max(length, NAME_MIN);
        if (name.length() <= most) {
            return name;
        }
        int front = (most - GAP.length()) * 2 / 5;
        return name.substring(0, front) + GAP + name.substring(name.length() - (most - GAP.length() - front));
    }
}

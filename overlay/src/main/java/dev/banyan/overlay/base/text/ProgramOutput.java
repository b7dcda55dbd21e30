package dev.banyan.overlay.base.text;

import java.util.List;
import java.util.stream.Collectors;

/** Quotes the output of a failed hook or health check. */
public final class ProgramOutput {
    /** Separates the output of the failed program from that of the version's {@code failure-output} hook. */
    public static final String LOG_HEADING = "--- failure-output ---";

    private ProgramOutput() {}

    /** The lines from {@link #LOG_HEADING} on, which are too many for {@link #inOneLine}; empty if there are none. */
    public static List<String> log(List<String> lines) {
        return lines.stream().dropWhile(line -> !line.equals(LOG_HEADING)).toList();
    }

    /** Appends the lines of the failed program to the description of its failure, if it has printed any. */
    public static String after(String failure, List<String> lines) {
        String output = inOneLine(lines);
        return output.isEmpty() ? failure : failure + ": " + output;
    }

    /** Joins the lines of the failed program, because the last one is often only advice, and the cause precedes it. */
    public static String inOneLine(List<String> lines) {
        return lines.stream()
                .takeWhile(line -> !line.equals(LOG_HEADING))
                .filter(line -> !line.isBlank())
                .map(String::strip)
                .collect(Collectors.joining(" | "));
    }
}

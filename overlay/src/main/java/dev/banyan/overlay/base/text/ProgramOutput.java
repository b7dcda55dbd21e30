package dev.banyan.overlay.base.text;

import java.util.List;
import java.util.stream.Collectors;

/** Formats the output of a failed hook or health check for messages. */
public final class ProgramOutput {
    /** Separates the output of the failed program from the output of the version's {@code failure-output} hook. */
    public static final String LOG_HEADING = "--- failure-output ---";

    private ProgramOutput() {}

    /** Returns {@link #LOG_HEADING} and the lines after it, which {@link #inOneLine} omits; empty if there is no heading. */
    public static List<String> failureLog(List<String> lines) {
        return lines.stream().dropWhile(line -> !line.equals(LOG_HEADING)).toList();
    }

    /** Appends the lines of the failed program to the description of its failure, if it has printed any. */
    public static String appendTo(String failure, List<String> lines) {
        String output = inOneLine(lines);
        return output.isEmpty() ? failure : failure + ": " + output;
    }

    /** Joins all output lines of the failed program. The last line alone would often give advice but not the cause. */
    public static String inOneLine(List<String> lines) {
        return lines.stream()
                .takeWhile(line -> !line.equals(LOG_HEADING))
                .filter(line -> !line.isBlank())
                .map(String::strip)
                .collect(Collectors.joining(" | "));
    }
}

package dev.banyan.overlay.text;

import java.util.List;
import java.util.stream.Collectors;

/** Quotes the output of a failed hook or health check. */
public final class ProgramOutput {
    private ProgramOutput() {}

    /** Joins the lines, because the last one is often only advice, and the cause precedes it. */
    public static String inOneLine(List<String> lines) {
        return lines.stream().filter(line -> !line.isBlank()).map(String::strip).collect(Collectors.joining(" | "));
    }
}

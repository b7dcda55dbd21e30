package dev.banyan.bench.harness;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Quotes a log at the end of an error message, because the log itself is removed after the run. */
public final class LogExcerpt {
    private static final int LINES_MAX = 3;

    private LogExcerpt() {}

    /** Returns a message suffix: a few lines from the first error on, or else the last; empty if none can be read. */
    public static String of(Path log) {
        try {
            // Unlike Files.lines, this tolerates the incomplete UTF-8 sequence that a killed process can leave.
            String text = new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
            return of(text.lines().filter(line -> !line.isBlank()).toList());
        } catch (IOException e) {
            return "";
        }
    }

    /** Returns whether a line reports an error or an uncaught exception. */
    public static boolean isError(String line) {
        return line.contains(" ERROR ") || line.startsWith("Exception in thread");
    }

    static String of(List<String> lines) {
        List<String> error = lines.stream()
                .dropWhile(line -> !isError(line))
                .limit(LINES_MAX)
                .toList();
        if (!error.isEmpty()) {
            return "; errors in its log: " + String.join(" | ", error);
        }
        List<String> last = lines.subList(Math.max(0, lines.size() - LINES_MAX), lines.size());
        return last.isEmpty() ? "" : "; end of its log: " + String.join(" | ", last);
    }
}

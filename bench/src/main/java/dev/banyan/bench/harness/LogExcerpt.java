package dev.banyan.bench.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Quotes a log at the end of an error message, because the log itself is removed after the run. */
public final class LogExcerpt {
    private static final int LINES_MAX = 3;

    private LogExcerpt() {}

    /** Returns the first error, or else the last lines, after a semicolon; empty if the log is empty or unreadable. */
    public static String of(Path log) {
        try (Stream<String> lines = Files.lines(log)) {
            return of(lines.filter(line -> !line.isBlank()).toList());
        } catch (IOException | UncheckedIOException e) {
            return "";
        }
    }

    static String of(List<String> lines) {
        List<String> error = lines.stream()
                .dropWhile(line -> !line.contains(" ERROR "))
                .limit(LINES_MAX)
                .toList();
        if (!error.isEmpty()) {
            return "; errors in its log: " + String.join(" | ", error);
        }
        List<String> last = lines.subList(Math.max(0, lines.size() - LINES_MAX), lines.size());
        return last.isEmpty() ? "" : "; end of its log: " + String.join(" | ", last);
    }
}

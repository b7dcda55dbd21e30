package dev.banyan.bench.fleet;

import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.LogExcerpt;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The warnings and errors in the logs of a run.
 *
 * @param firstError the first error in the first log that has one; null if there is none
 */
public record LogSummary(
        long warnings, long errors, @Nullable String firstError) {
    /** Reads all logs in a directory. */
    public static LogSummary of(Path directory) {
        long warnings = 0;
        long errors = 0;
        String firstError = null;
        try (Stream<Path> files = Files.list(directory)) {
            for (Path log : files.sorted().toList()) {
                // Unlike Files.lines, this reader tolerates a character that a kill has cut in half.
                try (BufferedReader lines =
                        new BufferedReader(new InputStreamReader(Files.newInputStream(log), StandardCharsets.UTF_8))) {
                    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                        if (LogExcerpt.isError(line)) {
                            errors++;
                            firstError = firstError == null ? log.getFileName() + ": " + line : firstError;
                        } else if (line.contains(" WARN ")) {
                            warnings++;
                        }
                    }
                }
            }
        } catch (IOException e) {
            throw new BenchException("cannot read the logs in " + directory + ": " + e, e);
        }
        return new LogSummary(warnings, errors, firstError);
    }
}

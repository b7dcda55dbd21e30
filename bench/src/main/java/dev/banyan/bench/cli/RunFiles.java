package dev.banyan.bench.cli;

import dev.banyan.server.cli.CommandFailedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The options {@code --dir} and {@code --html} of the benchmarks that run many nodes. */
final class RunFiles {
    private RunFiles() {}

    /**
     * Checks both options before the run, which is too long to find a mistake at its end.
     *
     * @throws IllegalArgumentException if one cannot be used
     */
    static void requireUsable(Path directory, @Nullable Path html) {
        if (!Files.isDirectory(directory)) {
            throw new IllegalArgumentException("--dir must be an existing directory, was " + directory);
        }
        if (!Files.isWritable(directory)) {
            throw new IllegalArgumentException("--dir must be a writable directory, was " + directory);
        }
        if (html != null
                && (Files.isDirectory(html)
                        || !Files.isWritable(
                                Files.exists(html)
                                        ? html
                                        : html.toAbsolutePath().resolveSibling(".")))) {
            throw new IllegalArgumentException("--html must be a file in a writable directory, was " + html);
        }
    }

    /** @throws CommandFailedException if the file cannot be written */
    static void writePage(Path html, String page) {
        try {
            Files.writeString(html, page);
        } catch (IOException e) {
            throw new CommandFailedException(
                    "cannot write the report to " + html + ": " + e + "; specify another file with --html", e);
        }
    }
}

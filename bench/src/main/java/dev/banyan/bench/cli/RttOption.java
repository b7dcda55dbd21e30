package dev.banyan.bench.cli;

import dev.banyan.tree.latency.LatencyMatrix;
import dev.banyan.tree.table.MatrixFile;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option {@code --rtt} of all commands that take delays from a matrix. */
final class RttOption {
    @Option(
            names = "--rtt",
            paramLabel = "FILE",
            description = "Read delays from this CSV matrix: a header line of names, then one line of round-trip"
                    + " times in ms per name. A missing value is taken from the opposite direction, or else"
                    + " from the best path through one other location.")
    private @Nullable String file;

    private @Nullable LatencyMatrix matrix;

    /** Returns the file name as it was typed; empty without the option. */
    Optional<String> file() {
        return Optional.ofNullable(file);
    }

    /**
     * Returns the matrix, which is read once; empty without the option.
     *
     * @throws IllegalArgumentException if the file is not a valid matrix
     */
    Optional<LatencyMatrix> matrix() {
        if (file != null && matrix == null) {
            matrix = read(file);
        }
        return Optional.ofNullable(matrix);
    }

    private static LatencyMatrix read(String file) {
        try {
            return MatrixFile.read(Path.of(file));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "rtt must be a file with a matrix of round-trip times, was " + file + ": " + e.getMessage(), e);
        }
    }
}

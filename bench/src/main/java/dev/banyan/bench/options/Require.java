package dev.banyan.bench.options;

import dev.banyan.bench.live.MessageLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Checks of option values. Each throws an {@link IllegalArgumentException} that names the option. */
public final class Require {
    private static final Duration MEASUREMENT_MIN = Duration.ofMillis(100);

    private Require() {}

    /** Checks a range whose bounds are both inclusive. */
    public static void between(String option, long min, long max, long value) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(option + " must be " + min + " to " + max + ", was " + value);
        }
    }

    /** Checks {@code --size}, the size of a message. */
    public static void messageSize(int bytes) {
        between("--size", MessageLayout.BYTES_MIN, 1 << 20, bytes);
    }

    /** Checks {@code --seconds}, the duration of a measurement. */
    public static void measurementSeconds(double seconds) {
        Duration time = BenchOptions.ofSeconds(seconds);
        if (time.compareTo(MEASUREMENT_MIN) < 0) {
            throw new IllegalArgumentException("--seconds must be at least 0.1, was " + time.toMillis() / 1e3);
        }
    }

    /** Checks that {@code --contestants} is not empty and has no duplicates. */
    public static void distinctContestants(List<?> contestants) {
        if (contestants.isEmpty() || contestants.stream().distinct().count() < contestants.size()) {
            throw new IllegalArgumentException("--contestants must name at least one system, without duplicates");
        }
    }

    /** Checks {@code --dir}. */
    public static void workingDirectory(Path directory) {
        if (!Files.isDirectory(directory)) {
            throw new IllegalArgumentException("--dir must be an existing directory, was " + directory);
        }
        if (!Files.isWritable(directory)) {
            throw new IllegalArgumentException("--dir must be a writable directory, was " + directory);
        }
    }

    /** Checks that an optional report file is writable, so that a wrong path is found before a long run and not after it. */
    public static void writable(String option, @Nullable Path file) {
        if (file != null
                && (Files.isDirectory(file)
                        || !Files.isWritable(
                                Files.exists(file)
                                        ? file
                                        : file.toAbsolutePath().resolveSibling(".")))) {
            throw new IllegalArgumentException(option + " must be a file in a writable directory, was " + file);
        }
    }
}

package dev.banyan.bench.harness;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs short commands of the operating system. */
public final class Shell {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private Shell() {}

    /** Builds a command line. A list contributes its elements, and any other object its string form. */
    public static List<String> words(Object... parts) {
        return Stream.of(parts)
                .<Object>flatMap(part -> part instanceof List<?> list ? list.stream() : Stream.of(part))
                .map(String::valueOf)
                .toList();
    }

    /**
     * Runs the command that {@link #words} builds, and waits for it to exit. It is killed after one minute.
     *
     * @return its standard output and error
     * @throws BenchException with its output, if it cannot be run or fails
     */
    public static String run(Object... parts) {
        return run(TIMEOUT, words(parts));
    }

    /** Like {@link #run(Object...)}, with the given timeout. */
    public static String run(Duration timeout, List<String> command) {
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            CompletableFuture.delayedExecutor(timeout.toSeconds(), TimeUnit.SECONDS)
                    .execute(process::destroyForcibly);
            process.getOutputStream().close();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            int status = process.waitFor();
            if (status != 0) {
                throw new BenchException(
                        String.join(" ", command) + " failed with status " + status + ": " + output.strip());
            }
            return output;
        } catch (IOException e) {
            throw new BenchException("cannot run " + command.getFirst() + ": " + e.getMessage(), e);
        } catch (InterruptedException e) {
            throw BenchException.interrupted(e);
        }
    }
}

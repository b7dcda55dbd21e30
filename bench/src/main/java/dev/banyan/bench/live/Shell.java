package dev.banyan.bench.live;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Runs short commands of the operating system. */
public final class Shell {
    private static final long SECONDS_MAX = 60;

    private Shell() {}

    /**
     * Runs a command to its end. One that takes longer than a minute is killed.
     *
     * @return what it printed
     * @throws BenchException with what it printed, if it cannot be run or fails
     */
    public static String run(String... command) {
        return run(Duration.ofSeconds(SECONDS_MAX), command);
    }

    /** Like {@link #run(String...)}, with another time limit. */
    public static String run(Duration limit, String... command) {
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            CompletableFuture.delayedExecutor(limit.toSeconds(), TimeUnit.SECONDS)
                    .execute(process::destroyForcibly);
            process.getOutputStream().close();
            String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            int status = process.waitFor();
            if (status != 0) {
                throw new BenchException(
                        String.join(" ", command) + " failed with status " + status + ": " + printed.strip());
            }
            return printed;
        } catch (IOException e) {
            throw new BenchException("cannot run " + List.of(command).get(0) + ": " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BenchException("interrupted", e);
        }
    }
}

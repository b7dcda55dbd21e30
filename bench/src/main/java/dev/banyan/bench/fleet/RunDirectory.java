package dev.banyan.bench.fleet;

import dev.banyan.bench.live.BenchException;
import dev.banyan.bench.live.Programs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * The working directory of a run. A shell process removes it, and the run's network namespaces, when its standard input
 * ends. That happens on {@link #close}, and also when this JVM is killed. Thread-safe.
 */
public final class RunDirectory implements AutoCloseable {
    /**
     * Arguments: the directory, or "" to keep it; then the namespaces. Each input line lists the processes that may
     * still write to the directory. They end by themselves when this JVM does, and are given 10 s for it.
     */
    private static final String CLEAN_UP = """
            trap '' HUP INT TERM
            while read -r line; do pids=$line; done
            tries=100
            for pid in $pids; do
                while [ $tries -gt 0 ] && kill -0 "$pid"; do sleep 0.1; tries=$((tries - 1)); done
            done
            [ -z "$1" ] || rm -rf "$1"
            shift
            for namespace; do ip netns delete "$namespace"; done
            """;

    private static final Duration REMOVE_TIMEOUT = Duration.ofMinutes(2);

    private final Path root;
    private final Process cleaner;

    /**
     * Creates the directory.
     *
     * @param benchmark part of its name
     * @throws BenchException if it cannot be created
     */
    public RunDirectory(Path parent, String benchmark, boolean keep, List<String> namespaces) {
        try {
            root = Files.createTempDirectory(parent, "banyan-" + benchmark + "-")
                    .toRealPath();
            List<String> command = new ArrayList<>();
            // In a session of its own, it survives a SIGKILL of the whole process group.
            Programs.find("setsid").ifPresent(setsid -> command.add(setsid.toString()));
            command.addAll(List.of("sh", "-c", CLEAN_UP, "sh", keep ? "" : root.toString()));
            command.addAll(namespaces);
            cleaner = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
        } catch (IOException e) {
            throw new BenchException(
                    "cannot create a directory in " + parent + " (" + e + "); specify another with --dir", e);
        }
    }

    public Path root() {
        return root;
    }

    /** Returns a subdirectory, which is created if necessary. */
    public Path directory(String name) {
        try {
            return Files.createDirectories(root.resolve(name));
        } catch (IOException e) {
            throw new BenchException("cannot create " + root.resolve(name) + ": " + e, e);
        }
    }

    /** Returns the directory for a node's state, certificate and received files. */
    Path of(String node) {
        return root.resolve("nodes").resolve(node);
    }

    Path receivedBy(String node) {
        return of(node).resolve("received");
    }

    /** Sets the processes that must end before the directory is removed. */
    public synchronized void usedBy(List<Long> pids) {
        try {
            String line = pids.stream().map(String::valueOf).collect(Collectors.joining(" ", "", "\n"));
            cleaner.getOutputStream().write(line.getBytes(StandardCharsets.US_ASCII));
            cleaner.getOutputStream().flush();
        } catch (IOException e) {
            throw new BenchException("the process that cleans up has ended; remove " + root + " manually", e);
        }
    }

    @Override
    public synchronized void close() {
        try {
            cleaner.getOutputStream().close();
            cleaner.waitFor(REMOVE_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (IOException e) {
            throw new BenchException("the process that cleans up has ended; remove " + root + " manually", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

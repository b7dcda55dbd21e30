package dev.banyan.bench.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The working directory of a run. When its standard input ends, a shell process (the cleaner) removes the run's network
 * namespaces and, unless it is to be kept, the directory. That happens on {@link #close}, and also when this JVM is
 * killed. Thread-safe.
 */
public final class RunDirectory implements AutoCloseable {
    /**
     * Arguments: the directory, or "" to keep it; then the namespaces. The last input line lists the processes that may
     * still write to the directory. Those processes exit when this JVM does, and the script waits up to 10 s for them.
     */
    private static final String CLEAN_UP_SCRIPT = """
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

    /** Deletion is retried, because nodes may still be creating, renaming or deleting files in the directory. */
    private static final int DELETE_ATTEMPTS = 10;

    private final Path root;
    private final boolean keep;
    private final Process cleaner;

    /**
     * Creates the directory.
     *
     * @param benchmark the benchmark's name, which becomes part of the directory's name
     * @throws BenchException if the directory cannot be created
     */
    public RunDirectory(Path parent, String benchmark, boolean keep, List<String> namespaces) {
        this(parent, benchmark, keep, namespaces, "; specify another with --dir");
    }

    /** Creates the directory for a benchmark that has no {@code --dir} option. */
    public RunDirectory(Path parent, boolean keep) {
        this(parent, "bench", keep, List.of(), "");
    }

    private RunDirectory(Path parent, String benchmark, boolean keep, List<String> namespaces, String advice) {
        this.keep = keep;
        try {
            root = Files.createTempDirectory(parent, "banyan-" + benchmark + "-")
                    .toRealPath();
            List<String> command = new ArrayList<>();
            // In a separate session, the cleaner survives a SIGKILL of the whole process group.
            Programs.find("setsid").ifPresent(setsid -> command.add(setsid.toString()));
            command.addAll(List.of("sh", "-c", CLEAN_UP_SCRIPT, "sh", keep ? "" : root.toString()));
            command.addAll(namespaces);
            cleaner = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
        } catch (IOException e) {
            throw new BenchException("cannot create a directory in " + parent + " (" + e + ")" + advice, e);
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

    /** Sets the processes for whose exit the cleaner waits, up to 10 s in all, before it removes the directory. */
    public synchronized void setProcesses(List<Long> pids) {
        try {
            String line = pids.stream().map(String::valueOf).collect(Collectors.joining(" ", "", "\n"));
            cleaner.getOutputStream().write(line.getBytes(StandardCharsets.US_ASCII));
            cleaner.getOutputStream().flush();
        } catch (IOException e) {
            throw new BenchException("the process that cleans up has ended; remove " + root + " manually", e);
        }
    }

    /**
     * Calls {@link #close}, and then deletes any files that were created during the removal. Idempotent.
     *
     * @throws BenchException if the directory cannot be removed
     */
    public synchronized void closeAndVerify() {
        close();
        if (!keep) {
            delete(root);
        }
    }

    /** Deletes a directory tree, if it exists, or throws a {@link BenchException}. */
    public static void delete(Path directory) {
        for (int attempt = 1; Files.exists(directory); attempt++) {
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.deleteIfExists(file);
                }
            } catch (IOException | UncheckedIOException e) {
                if (attempt == DELETE_ATTEMPTS) {
                    throw new BenchException("cannot remove " + directory + " (" + e + "); remove it manually", e);
                }
            }
        }
    }

    @Override
    public synchronized void close() {
        // An interrupted run must also wait for the removal.
        boolean interrupted = Thread.interrupted();
        try {
            cleaner.getOutputStream().close();
            cleaner.waitFor(REMOVE_TIMEOUT);
        } catch (IOException e) {
            throw new BenchException("the process that cleans up has ended; remove " + root + " manually", e);
        } catch (InterruptedException e) {
            interrupted = true;
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}

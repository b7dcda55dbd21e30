package dev.banyan.bench.harness;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A process that a benchmark has started. {@link #close} kills the process and its descendants. Thread-safe. */
public final class ChildProcess implements AutoCloseable {
    /** Execs the program under the shell's pid. A background job kills it when stdin, a pipe from this JVM, closes. */
    private static final String TETHER_SCRIPT =
            "exec 3<&0; { cat <&3 && kill -9 $$; } 2>/dev/null & exec \"$@\" 3<&- </dev/null";

    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(10);

    private final String name;
    private final Process process;
    private final @Nullable File log;
    private final long startNanos = System.nanoTime();

    /** A condition that {@link #await} or {@link #awaitReady} polls. */
    public interface Probe<T> {
        T check() throws IOException;
    }

    /**
     * Starts a process. Error messages use its name, and quote its standard error if that is redirected to a file.
     *
     * @param builder from {@link #tethered}, unless the program exits by itself when this JVM does
     * @throws BenchException if it cannot be started
     */
    public ChildProcess(String name, ProcessBuilder builder) {
        this.name = name;
        log = (builder.redirectErrorStream() ? builder.redirectOutput() : builder.redirectError()).file();
        try {
            process = builder.start();
        } catch (IOException e) {
            throw new BenchException("cannot start the process " + name + ": " + e, e);
        }
    }

    /** Starts a process that appends all its output to a log. */
    public static ChildProcess start(String name, ProcessBuilder builder, Path log) {
        return new ChildProcess(
                name, builder.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile())));
    }

    /** Prepares a process that is killed when this JVM ends, even by SIGKILL. Its input must not be redirected. */
    public static ProcessBuilder tethered(List<String> command) {
        List<String> words = new ArrayList<>(List.of("sh", "-c", TETHER_SCRIPT, "sh"));
        words.addAll(command);
        return new ProcessBuilder(words);
    }

    /** Like {@link #tethered}, but hides the user's proxies, join token, .netrc file and systemd socket. */
    public static ProcessBuilder isolated(List<String> command) {
        ProcessBuilder builder = tethered(command);
        builder.environment()
                .keySet()
                .removeIf(key -> key.toLowerCase(Locale.ROOT).endsWith("_proxy"));
        builder.environment().keySet().removeAll(Set.of("BANYAN_JOIN_TOKEN", "NOTIFY_SOCKET"));
        builder.environment().put("NETRC", "/dev/null");
        return builder;
    }

    public String name() {
        return name;
    }

    public long pid() {
        return process.pid();
    }

    /** Returns whether the process is running or paused. */
    public boolean isAlive() {
        return process.isAlive();
    }

    /** Returns the exit status. The process must have exited. */
    public int exitValue() {
        return process.exitValue();
    }

    /** Returns the CPU time of all threads; empty if the process has exited or the system does not report CPU times. */
    public Optional<Duration> cpuTime() {
        return process.info().totalCpuDuration();
    }

    /** Returns the {@link #cpuTime} in nanoseconds; 0 if it is unknown. */
    public long cpuNanos() {
        return cpuTime().map(Duration::toNanos).orElse(0L);
    }

    public double secondsSinceStart() {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    OutputStream stdin() {
        return process.getOutputStream();
    }

    InputStream stdout() {
        return process.getInputStream();
    }

    /** Returns the {@link LogExcerpt} of the process's log; empty if there is no log. */
    public String logExcerpt() {
        return log == null ? "" : LogExcerpt.of(log.toPath());
    }

    /** Throws a {@link BenchException} with the exit status and a log excerpt if the process has exited. */
    public void requireAlive() {
        if (!isAlive()) {
            throw exitError();
        }
    }

    /** Returns the error for an unexpected exit. The process must have exited. */
    public BenchException exitError() {
        return new BenchException(name + " exited with status " + exitValue() + logExcerpt());
    }

    /**
     * Polls until the probe returns a value.
     *
     * @param problem what the error message says of the process after a timeout, such as "did not join"
     * @throws BenchException if the process exits, the probe fails, the timeout expires or the thread is interrupted
     */
    public <T> T await(String problem, Duration timeout, Duration interval, Probe<Optional<T>> probe) {
        Supplier<Optional<T>> check = () -> {
            requireAlive();
            try {
                return probe.check();
            } catch (IOException e) {
                throw new BenchException("cannot check " + name + ": " + e, e);
            }
        };
        return Await.value(
                        timeout,
                        interval,
                        check,
                        Optional::isPresent,
                        _ -> name + " " + problem + " within " + timeout.toSeconds() + " s" + logExcerpt())
                .orElseThrow();
    }

    /** Like {@link #await}, until the probe returns true. */
    public void awaitReady(Duration timeout, Duration interval, Probe<Boolean> probe) {
        await(
                "was not ready",
                timeout,
                interval,
                () -> Optional.of(probe.check()).filter(ready -> ready));
    }

    /** Returns whether the process exits in time. Throws a {@link BenchException} if the thread is interrupted. */
    public boolean awaitExit(Duration timeout) {
        try {
            return process.waitFor(timeout);
        } catch (InterruptedException e) {
            throw BenchException.interrupted(e);
        }
    }

    /** Sends a signal, such as STOP or CONT, unless the process has exited. */
    public void signal(String signal) {
        if (isAlive()) {
            Shell.run("sh", "-c", "kill -" + signal + " " + pid() + " || ! kill -0 " + pid());
        }
    }

    /** Sends SIGSTOP, or throws a {@link BenchException} if the process has exited. */
    public void freeze() {
        requireAlive();
        signal("STOP");
    }

    /** Sends SIGCONT, or throws a {@link BenchException} if the process has exited. */
    public void thaw() {
        requireAlive();
        signal("CONT");
    }

    /** Sends SIGTERM, and returns whether the process received the signal and exited in time. */
    public boolean terminate(Duration timeout) {
        // Process.destroy would also close stdin, which makes TETHER_SCRIPT send SIGKILL.
        return process.toHandle().destroy() && awaitExit(timeout);
    }

    /** Sends SIGKILL to the process and its descendants, without waiting. */
    public void kill() {
        killAll(List.of(this), Duration.ZERO);
    }

    /**
     * Sends SIGKILL to the processes and their descendants, and returns whether the processes exited in time. An
     * interrupt ends the wait, and the thread stays interrupted.
     */
    public static boolean killAll(List<ChildProcess> children, Duration timeout) {
        // List the descendants while their parents live. Then kill the parents first, so that they restart none.
        List<ProcessHandle> descendants = children.stream()
                .filter(ChildProcess::isAlive)
                .flatMap(child -> child.process.descendants())
                .toList();
        children.forEach(child -> child.process.destroyForcibly());
        descendants.forEach(ProcessHandle::destroyForcibly);
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        try {
            for (ChildProcess child : children) {
                child.process.waitFor(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return children.stream().noneMatch(ChildProcess::isAlive);
    }

    @Override
    public void close() {
        killAll(List.of(this), EXIT_TIMEOUT);
    }
}

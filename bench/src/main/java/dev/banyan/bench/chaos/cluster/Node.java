package dev.banyan.bench.chaos.cluster;

import dev.banyan.bench.chaos.history.Incident;
import dev.banyan.bench.chaos.history.Incident.Cause;
import dev.banyan.bench.chaos.history.Recorder;
import dev.banyan.bench.chaos.history.Result;
import dev.banyan.bench.harness.AdminClient;
import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.ChildProcess;
import dev.banyan.bench.harness.NodeLauncher;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A node under test: its host, disk and {@code banyan node} process. Thread-safe, but concurrent tasks that start, stop
 * or signal the process must hold {@link #processLock()}.
 */
public final class Node {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(4);
    private static final Duration STOP_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration READY_POLL_INTERVAL = Duration.ofMillis(250);

    private final String name;
    private final Host host;
    private final Disk disk;
    private final Environment environment;
    private final AdminClient admin;
    private final Commands commands;
    private final Lock processLock = new ReentrantLock();
    private final AtomicReference<@Nullable ChildProcess> process = new AtomicReference<>();
    private volatile Build build;
    private volatile boolean serving;

    /**
     * The directories and services that all nodes share.
     *
     * @param logs receives the output of the nodes and their hooks
     * @param scratch a directory for other files that no fault affects
     * @param clockLibrary the path of libfaketime; null if the nodes use the real clock
     */
    record Environment(
            Path logs,
            Path scratch,
            Recorder recorder,
            @Nullable String clockLibrary) {}

    Node(String name, Host host, Disk disk, Build build, Environment environment) {
        this.name = name;
        this.host = host;
        this.disk = disk;
        this.build = build;
        this.environment = environment;
        admin = AdminClient.forwarded(launcher(), host.address() + ":" + host.adminPort());
        commands = new Commands(environment.scratch());
    }

    public String name() {
        return name;
    }

    public Host host() {
        return host;
    }

    public Disk disk() {
        return disk;
    }

    public AdminClient admin() {
        return admin;
    }

    /** Returns the lock to hold while starting, stopping or signalling the process. */
    public Lock processLock() {
        return processLock;
    }

    /** Returns the directory that {@code init} or {@code join} has set up. */
    public Path directory() {
        return disk.root().resolve("banyan");
    }

    public Path receiveDirectory() {
        return launcher().receivedDirectory();
    }

    NodeLauncher launcher() {
        return new NodeLauncher(name, build.installation(), host.enter(), directory());
    }

    /** Returns the file to which the node's hook appends a line for each run. */
    public Path hookLog() {
        return environment.logs().resolve(name + ".hooks");
    }

    private Path log() {
        return environment.logs().resolve(name + ".log");
    }

    /** Returns whether the process has started to serve requests and has not been stopped. It may be paused. */
    public boolean serving() {
        return serving && pid().isPresent();
    }

    /** Returns the ID of the process, if it runs. */
    public Optional<Long> pid() {
        return Optional.ofNullable(process.get()).filter(ChildProcess::isAlive).map(ChildProcess::pid);
    }

    /** Runs a command that talks to this node. The command is killed after the timeout. */
    public Reply command(Duration timeout, String... arguments) {
        return runCommandLine(launcher().command(List.of(arguments)), timeout);
    }

    Reply runCommandLine(List<String> command, Duration timeout) {
        return commands.run(command, timeout);
    }

    public Reply get(String path) {
        return request(path, null);
    }

    public Reply post(String path, Map<String, ?> body) {
        return request(path, body);
    }

    private Reply request(String path, @Nullable Map<String, ?> body) {
        try {
            HttpResponse<String> response =
                    admin.send(path, body, HttpResponse.BodyHandlers.ofString(StandardCharsets.UTF_8));
            return new Reply(
                    response.statusCode() / 100 == 2
                            ? Result.SUCCESS
                            : Result.failure("status " + response.statusCode() + ": " + response.body()),
                    response.body());
        } catch (IOException e) {
            return Reply.unknown(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Starts the process unless it is already running, and waits until it serves requests. A failure to start, or an
     * unexpected exit of the previous process, is recorded in the history.
     */
    public void start() {
        if (process.get() != null) {
            if (pid().isPresent()) {
                return;
            }
            kill(Cause.UNEXPECTED);
        }
        ProcessBuilder builder = launcher()
                .processBuilder(build.nodeOptions())
                .directory(environment.scratch().toFile());
        try {
            builder.environment().putAll(clockVariables());
        } catch (IOException e) {
            throw new BenchException("cannot start " + name + ": " + e, e);
        }
        ChildProcess started = ChildProcess.start(name, builder, log());
        process.set(started);
        try {
            started.awaitReady(
                    START_TIMEOUT,
                    READY_POLL_INTERVAL,
                    () -> admin.readCredentials() && get("/v1/limits").result().succeeded());
            serving = true;
        } catch (BenchException e) {
            if (Thread.currentThread().isInterrupted()) {
                throw e;
            }
            kill(Cause.UNEXPECTED);
        }
    }

    /** Sends SIGTERM, and waits for the exit. Kills the process if it has not exited after {@link #STOP_TIMEOUT}. */
    public void stop() {
        serving = false;
        ChildProcess running = process.get();
        if (running == null) {
            return;
        }
        long startTime = environment.recorder().now();
        killAndRecord(startTime, running.terminate(STOP_TIMEOUT) ? Cause.SIGTERM : Cause.UNEXPECTED);
    }

    /** Sends SIGKILL, and waits for the exit. */
    public void kill() {
        kill(pid().isPresent() ? Cause.SIGKILL : Cause.UNEXPECTED);
    }

    /** Kills the node, its hooks and the commands running on its host, and discards unsynced writes. */
    public void losePower() {
        Cause cause = pid().isPresent() ? Cause.POWER_LOSS : Cause.UNEXPECTED;
        long startTime = environment.recorder().now();
        serving = false;
        signal("STOP");
        commands.killAll();
        disk.losePower(() -> {
            commands.killAll();
            killAndRecord(startTime, cause);
        });
    }

    private void kill(Cause cause) {
        killAndRecord(environment.recorder().now(), cause);
    }

    private void killAndRecord(long startTime, Cause cause) {
        serving = false;
        ChildProcess running = process.getAndSet(null);
        if (running == null) {
            return;
        }
        String howItEnded = running.isAlive() ? " while it did not respond" : " with exit code " + running.exitValue();
        running.kill();
        if (!running.awaitExit(STOP_TIMEOUT)) {
            throw new BenchException(name + " did not end after SIGKILL");
        }
        environment
                .recorder()
                .add(
                        startTime,
                        name,
                        new Incident.Stopped(
                                cause, cause == Cause.UNEXPECTED ? howItEnded + running.logExcerpt() : ""));
    }

    /** Sends a signal, such as STOP or CONT, if the process runs. */
    public void signal(String signal) {
        Optional.ofNullable(process.get()).ifPresent(running -> running.signal(signal));
    }

    /** Restarts the node gracefully with another build. */
    public void upgrade(Build next) {
        long startTime = environment.recorder().now();
        Incident.Upgraded upgraded = new Incident.Upgraded();
        stop();
        build = next;
        start();
        environment.recorder().add(startTime, name, upgraded);
    }

    /** Sets the difference between the node's wall clock and the real one. It takes effect within a second. */
    public void setClockOffset(Duration offset) throws IOException {
        Path next = Files.writeString(
                environment.scratch().resolve(name + ".clock.new"),
                String.format(Locale.ROOT, "%+d%n", offset.toSeconds()));
        Files.move(next, clockFile(), StandardCopyOption.ATOMIC_MOVE);
    }

    private Path clockFile() {
        return environment.scratch().resolve(name + ".clock");
    }

    private Map<String, String> clockVariables() throws IOException {
        String library = environment.clockLibrary();
        if (library == null) {
            return Map.of();
        }
        if (!Files.exists(clockFile())) {
            setClockOffset(Duration.ZERO);
        }
        return Map.of(
                "LD_PRELOAD", library,
                "FAKETIME_TIMESTAMP_FILE", clockFile().toString(),
                "FAKETIME_CACHE_DURATION", "1",
                // A real clock jump changes neither the monotonic clock nor the times of existing files.
                "FAKETIME_DONT_FAKE_MONOTONIC", "1",
                "NO_FAKE_STAT", "1",
                // The library's workaround for old versions of glibc turns the JVM's timed waits into busy loops.
                "FAKETIME_FORCE_MONOTONIC_FIX", "0");
    }
}

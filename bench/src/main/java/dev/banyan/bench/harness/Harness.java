package dev.banyan.bench.harness;

import dev.banyan.tree.config.Durations;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Owns the processes and directories of a run. It kills the processes and then removes the directories on {@link #close},
 * and when this JVM exits or is killed. Methods that start a process throw a {@link BenchException} on failure. Thread-safe.
 */
public final class Harness implements AutoCloseable {
    private static final Duration EXIT_TIMEOUT = Duration.ofMinutes(1);

    /** The JDK internals that Aeron and other benchmarked systems access. */
    private static final List<String> ADD_OPENS = List.of(
            "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
            "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
            "--add-opens=java.base/java.nio=ALL-UNNAMED");

    /** By default, the JVM writes its warnings to standard output, which carries a worker's responses. */
    private static final List<String> WARNINGS_TO_STDERR = List.of("-Xlog:disable", "-Xlog:all=warning:stderr");

    /** The system property that, if true, keeps the logs for debugging. */
    private static final String KEEP_LOGS_PROPERTY = "banyan.bench.keep-logs";

    private static final Path TMPFS = Path.of("/dev/shm");

    private final Path logs;
    private final Path scratch;
    private final List<RunDirectory> directories;
    private final List<String> addOpens;
    private final List<ChildProcess> processes = new ArrayList<>();
    private final ShutdownHook onExit;
    private boolean ended;

    /** Creates a harness with temporary directories, or throws a {@link BenchException}. */
    public Harness() {
        Path disk = Path.of(System.getProperty("java.io.tmpdir"));
        directories = List.of(
                new RunDirectory(disk, Boolean.getBoolean(KEEP_LOGS_PROPERTY)),
                new RunDirectory(Files.isWritable(TMPFS) ? TMPFS : disk, false));
        logs = directories.get(0).root();
        scratch = directories.get(1).root();
        addOpens = ADD_OPENS;
        onExit = new ShutdownHook("bench-end", this::cleanUp);
    }

    /** Creates a harness that owns {@code directory}. Its workers run only Banyan, so they need no JDK internals. */
    public Harness(RunDirectory directory, Path logs) {
        this.logs = logs;
        directories = List.of(directory);
        scratch = directory.root();
        addOpens = List.of();
        onExit = new ShutdownHook("bench-end", this::cleanUp);
    }

    /** Returns the log file of the process with this name. */
    public Path log(String name) {
        return logs.resolve(name + ".log");
    }

    /** Returns the directory of the logs, which is on disk. */
    public Path logs() {
        return logs;
    }

    /** Returns the directory for data. Unless the caller supplied the directory, it is in {@code /dev/shm} if possible. */
    public Path scratch() {
        return scratch;
    }

    /** Starts a uniquely named worker with this JVM's class path. Does not wait for {@code factory} to run there. */
    public <T> Worker<T> startWorker(String name, Jvm jvm, Worker.Factory<T> factory) {
        List<String> options = Stream.of(addOpens, WARNINGS_TO_STDERR, jvm.options())
                .flatMap(List::stream)
                .toList();
        List<String> command = new ArrayList<>(jvm.runner());
        command.addAll(Programs.java(options, System.getProperty("java.class.path"), WorkerMain.class.getName()));
        // ChildProcess.tethered is not needed: when this JVM ends, the worker's standard input ends, and it exits.
        return new Worker<>(
                adopt(new ChildProcess(
                        name,
                        new ProcessBuilder(command).redirectError(log(name).toFile()))),
                factory);
    }

    /** Starts a standalone node, without waiting for it. */
    public StandaloneNode startNode(NodeLauncher launcher) {
        StandaloneNode node = new StandaloneNode(launcher, log(launcher.name()));
        adopt(node.process());
        return node;
    }

    /** Starts a program that is neither a worker nor a node. */
    public ChildProcess start(String name, List<String> command) {
        return adopt(ChildProcess.start(name, ChildProcess.tethered(command), log(name)));
    }

    /** Takes over a process that has started, and returns it. If the harness has ended, kills the process and throws. */
    public synchronized ChildProcess adopt(ChildProcess process) {
        if (ended) {
            process.close();
        }
        requireNotEnded();
        processes.add(process);
        List<Long> pids = processes.stream()
                .filter(ChildProcess::isAlive)
                .map(ChildProcess::pid)
                .toList();
        directories.forEach(directory -> directory.setProcesses(pids));
        return process;
    }

    /** Sends SIGKILL to some processes, and throws a {@link BenchException} unless they exit. */
    public void kill(List<ChildProcess> victims) {
        if (!ChildProcess.killAll(victims, EXIT_TIMEOUT)) {
            throw new BenchException(
                    Thread.currentThread().isInterrupted()
                            ? "interrupted"
                            : "a JVM did not end within " + Durations.format(EXIT_TIMEOUT) + " of SIGKILL");
        }
    }

    /** Throws a {@link BenchException} if the run has ended, as after Ctrl-C, so that killed processes are not reported as faults. */
    public synchronized void requireNotEnded() {
        if (ended) {
            throw new BenchException("interrupted");
        }
    }

    private synchronized void cleanUp() {
        ended = true;
        ChildProcess.killAll(processes, EXIT_TIMEOUT);
        directories.forEach(RunDirectory::closeAndVerify);
    }

    @Override
    public void close() {
        try (onExit) {
            cleanUp();
        }
    }
}

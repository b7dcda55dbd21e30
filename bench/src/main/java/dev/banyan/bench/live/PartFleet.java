package dev.banyan.bench.live;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The processes and temporary directories of a benchmark. Parts run from the class path of this JVM and log to files.
 * The processes end, and the directories are removed, on {@link #close} and when this JVM exits or is killed.
 * Thread-safe.
 */
public final class PartFleet implements AutoCloseable {
    /** For processes that are not measured: their compilers leave the processors to those that are. */
    public static final String COMPILE_QUICKLY = "-XX:TieredStopAtLevel=1";

    private static final Duration EXIT_TIMEOUT_PER_PROCESS = Duration.ofSeconds(5);
    /** What Aeron and others reach into. */
    private static final List<String> OPENED = List.of(
            "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
            "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
            "--add-opens=java.base/java.nio=ALL-UNNAMED");

    /** The JVM would write them to stdout, amid the answers. */
    private static final List<String> WARNINGS_TO_LOG = List.of("-Xlog:disable", "-Xlog:all=warning:stderr");

    /** Of so many of Netty's buffers one is watched; by default of 128, which takes 2 to 3 % of a relay's processor time. */
    private static final String FEW_LEAK_SAMPLES = "-Dio.netty.leakDetection.samplingInterval=4096";

    /** System properties by which the launcher tells how it runs nodes: options of the JVM, with semicolons between them, and the archive of classes. */
    private static final String NODE_JVM = "banyan.bench.jvm";

    private static final String CLASSES = "banyan.classes";

    /** System property with the heap options of a node, separated by semicolons. */
    private static final String NODE_HEAP = "banyan.bench.heap";

    /** System property: whether logs of the processes stay, for those who look for a fault. */
    private static final String KEEP = "banyan.bench.keep-logs";

    private static final Path MEMORY = Path.of("/dev/shm");

    private final Path logs;
    /** Files that processes share as memory. */
    private final Path scratch;

    /** The directories to remove at the end; empty if the caller provided one. */
    private final List<RunDirectory> temporary;

    private final List<String> opened;
    private final List<ChildProcess> processes = new ArrayList<>();
    private final ShutdownHook onExit;
    private boolean ended;

    /** @throws BenchException if there is no place for temporary files */
    public PartFleet() {
        opened = OPENED;
        Path disk = Path.of(System.getProperty("java.io.tmpdir"));
        temporary = List.of(
                new RunDirectory(disk, Boolean.getBoolean(KEEP)),
                new RunDirectory(Files.isWritable(MEMORY) ? MEMORY : disk, false));
        logs = temporary.get(0).root();
        scratch = temporary.get(1).root();
        onExit = new ShutdownHook("bench-end", this::endAll);
    }

    /**
     * Creates a fleet of processes that run only Banyan, and so get no JVM option that other systems need.
     *
     * @param directory for the logs and scratch files; the caller removes it
     */
    public PartFleet(Path directory) {
        temporary = List.of();
        opened = List.of();
        logs = directory;
        scratch = directory;
        onExit = new ShutdownHook("bench-end", this::endAll);
    }

    /**
     * Starts a process.
     *
     * @param name of the part, unique in the fleet
     * @param jvmOptions such as {@code -Xmx256m}
     */
    public PartProcess start(String name, Class<? extends Part> part, List<String> jvmOptions) {
        return start(name, part, jvmOptions, List.of());
    }

    /**
     * Starts a process by a command that runs another, such as {@code ip netns exec}.
     *
     * @param runner words in front of the command; it must become the process it runs
     */
    public PartProcess start(String name, Class<? extends Part> part, List<String> jvmOptions, List<String> runner) {
        List<String> options = new ArrayList<>(List.of("-XX:+UseSerialGC", FEW_LEAK_SAMPLES));
        options.addAll(asNodesRun());
        options.addAll(jvmOptions);
        return startUntuned(name, part, options, runner);
    }

    /** Like {@link #start(String, Class, List, List)}, with the heap of {@code banyan node} and no further options. */
    public PartProcess startAsNode(String name, Class<? extends Part> part, List<String> runner) {
        return start(name, part, optionsIn(NODE_HEAP), runner);
    }

    /** Like {@link #start(String, Class, List, List)}, but without the JVM options and the class archive of {@code banyan node}. */
    public PartProcess startUntuned(
            String name, Class<? extends Part> part, List<String> jvmOptions, List<String> runner) {
        List<String> options = new ArrayList<>(opened);
        options.addAll(WARNINGS_TO_LOG);
        options.addAll(jvmOptions);
        List<String> command = new ArrayList<>(runner);
        command.addAll(Programs.java(options, System.getProperty("java.class.path"), PartMain.class.getName()));
        command.add(part.getName());
        // Not tethered: a part reads its standard input, and exits when that ends.
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectError(logs.resolve(name + ".log").toFile());
        try {
            return new PartProcess(adopt(new ChildProcess(name, builder)));
        } catch (IOException e) {
            throw new BenchException("cannot start the process " + name + ": " + e, e);
        }
    }

    /**
     * Adds a process to those that are killed before the directories are removed, and returns it.
     *
     * @throws BenchException if the fleet has ended; the process is then killed
     */
    public synchronized ChildProcess adopt(ChildProcess process) {
        if (ended) {
            process.close();
            throw new BenchException("interrupted");
        }
        processes.add(process);
        List<Long> pids = processes.stream()
                .filter(ChildProcess::isAlive)
                .map(ChildProcess::pid)
                .toList();
        temporary.forEach(directory -> directory.usedBy(pids));
        return process;
    }

    private static List<String> optionsIn(String property) {
        return Optional.ofNullable(System.getProperty(property))
                .map(text -> List.of(text.split(";")))
                .orElse(List.of());
    }

    private static List<String> asNodesRun() {
        List<String> options = new ArrayList<>(optionsIn(NODE_JVM));
        Optional.ofNullable(System.getProperty(CLASSES))
                .ifPresent(classes -> options.addAll(List.of(
                        "-XX:SharedArchiveFile=" + classes,
                        "-XX:+UnlockDiagnosticVMOptions",
                        "-XX:ArchiveRelocationMode=0")));
        return options;
    }

    /** Kills some processes, waits for their exit, and deletes their directory. */
    public void end(List<PartProcess> some, Path directory) {
        kill(some.stream().map(PartProcess::process).toList());
        RunDirectory.delete(directory);
    }

    private static void kill(List<ChildProcess> some) {
        ChildProcess.killAll(some, EXIT_TIMEOUT_PER_PROCESS.multipliedBy(some.size()));
    }

    /** Gives several parts the same order at the same time; the answers in the order of the parts. */
    public static List<Reading> askAll(List<PartProcess> parts, String order, Object details, Duration patience) {
        List<CompletableFuture<Reading>> asked =
                parts.stream().map(part -> part.ask(order, details)).toList();
        List<Reading> answers = new ArrayList<>();
        for (int i = 0; i < asked.size(); i++) {
            answers.add(PartProcess.join(asked.get(i), parts.get(i).name() + ": " + order, patience));
        }
        return answers;
    }

    /** Where the processes write what is no answer. */
    public Path logs() {
        return logs;
    }

    /** A directory in memory, where the system has such, for what processes map. */
    public Path scratch() {
        return scratch;
    }

    private synchronized void endAll() {
        ended = true;
        kill(processes);
        temporary.forEach(RunDirectory::closeAndVerify);
    }

    /** Kills all processes and removes the temporary directories. */
    @Override
    public void close() {
        try (onExit) {
            endAll();
        }
    }
}

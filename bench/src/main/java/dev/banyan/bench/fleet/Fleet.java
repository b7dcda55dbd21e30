package dev.banyan.bench.fleet;

import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.Pause;
import dev.banyan.bench.harness.Watcher;
import dev.banyan.bench.harness.Worker;
import dev.banyan.server.cli.text.Format;
import dev.banyan.tree.backoff.Backoff;
import dev.banyan.tree.config.Durations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;

/** The running nodes of {@code bench fleet}. Phases use it to start, kill, query and wait for the nodes. Not thread-safe. */
final class Fleet {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    /** Polling backs off from this to {@link #POLL_INTERVAL}, so that short steps are timed more precisely. */
    private static final Duration FIRST_POLL_INTERVAL = Duration.ofMillis(125);
    /** Polling intervals are multiplied by the JVM count divided by this, as requests burden standalone nodes. */
    private static final int JVMS_POLLED_PER_INTERVAL = 10;

    private final Layout layout;
    private final Processes processes;
    private final Duration timeout;
    private final Watcher watcher;
    private final Consumer<String> progress;
    private final Timeline timeline = new Timeline();
    private Snapshot latestSnapshot = Snapshot.of(List.of());

    /** @param progress receives descriptions of what the fleet is waiting for */
    Fleet(Layout layout, Processes processes, Duration timeout, Watcher watcher, Consumer<String> progress) {
        this.layout = layout;
        this.processes = processes;
        this.timeout = timeout;
        this.watcher = watcher;
        this.progress = progress;
    }

    Layout layout() {
        return layout;
    }

    Duration timeout() {
        return timeout;
    }

    Timeline timeline() {
        return timeline;
    }

    /** Returns the seconds since the start of the run. */
    double now() {
        return timeline.elapsedSeconds();
    }

    /** Records the CPU use in the timeline, and returns the CPU seconds of all JVMs since the start of the run. */
    double sampleCpuSeconds() {
        return timeline.sampleCpu(processes.pids());
    }

    /** Applies {@code figure} to the pid of each JVM, and returns the sum; empty if the system does not provide the figure. */
    Optional<Long> sumOverJvms(Function<Long, Optional<? extends Number>> figure) {
        return processes.pids().stream()
                .flatMap(pid -> figure.apply(pid).stream())
                .map(Number::longValue)
                .reduce(Long::sum);
    }

    /** Returns the nodes whose JVM was started and not killed. */
    List<String> nodes() {
        return Layout.nodesOf(processes.running().keySet());
    }

    /** Returns {@link #nodes} without the source. */
    List<String> recipients() {
        return Snapshot.without(nodes(), List.of(layout.source()));
    }

    Snapshot latestSnapshot() {
        return latestSnapshot;
    }

    /** Starts each of these JVMs that is not running, without waiting for its nodes. */
    void start(List<Layout.Jvm> jvms) {
        Set<Layout.Jvm> running = processes.running().keySet();
        List<String> started = new ArrayList<>();
        for (Layout.Jvm jvm : jvms) {
            if (!running.contains(jvm)) {
                List<String> nodes = jvm.nodes();
                String range = nodes.size() == 1 ? nodes.getFirst() : nodes.getFirst() + " to " + nodes.getLast();
                started.add(range + " (pid " + processes.start(jvm) + ")");
            }
        }
        if (!started.isEmpty()) {
            watcher.note("started " + String.join(", ", started));
        }
    }

    /** Kills JVMs with SIGKILL, after a last sample of their CPU time. */
    void kill(List<Layout.Jvm> jvms) {
        sampleCpuSeconds();
        processes.kill(jvms);
    }

    /** Samples all running nodes, and records the snapshot in the timeline. */
    Snapshot sample() {
        latestSnapshot = new Snapshot(merged(askJvms("sample", NodeSet::sample)));
        timeline.add(latestSnapshot);
        return latestSnapshot;
    }

    /** Runs a query on all running nodes at once, and returns the results by node name. {@code what} names the query in errors. */
    <R> Map<String, R> askAll(String what, Worker.Query<FleetMember, R> query) {
        return merged(askJvms(what, nodes -> nodes.query(query)));
    }

    /** Starts a step on all running nodes, and waits until all have completed it. */
    void runOnAll(String what, Worker.Query<FleetMember, CompletableFuture<?>> step) {
        long millis = timeout.toMillis();
        Worker.Command<NodeSet> command = nodes ->
                nodes.startOnAll(step).orTimeout(millis, TimeUnit.MILLISECONDS).join();
        askJvms(what, command.asQuery());
    }

    private <R> List<R> askJvms(String what, Worker.Query<NodeSet, R> query) {
        Map<String, CompletableFuture<R>> responses = new LinkedHashMap<>();
        processes.running().forEach((jvm, process) -> responses.put(jvm.name(), process.submit(query)));
        double deadline = now() + timeout.toMillis() / 1e3;
        return responses.entrySet().stream()
                .map(each -> awaitResponse(each.getKey() + ": " + what, each.getValue(), deadline))
                .toList();
    }

    private static <R> Map<String, R> merged(List<Map<String, R>> byJvm) {
        Map<String, R> all = new LinkedHashMap<>();
        byJvm.forEach(all::putAll);
        return all;
    }

    /** Runs a query on the source. */
    <R> R askSource(String what, Worker.Query<FleetMember, R> query) {
        String source = layout.source();
        Processes.Running process = Objects.requireNonNull(processes.running().get(layout.sourceJvm()));
        // The node's own timeout should expire first, because its error message is more specific.
        double deadline = now() + timeout.plus(POLL_INTERVAL.multipliedBy(2)).toMillis() / 1e3;
        return awaitResponse(
                source + ": " + what, process.submit(nodes -> query.apply(nodes.member(source))), deadline);
    }

    void runOnSource(String what, Worker.Command<FleetMember> command) {
        askSource(what, command.asQuery());
    }

    private <R> R awaitResponse(String what, CompletableFuture<R> response, double deadline) {
        while (true) {
            try {
                return response.get(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                sampleCpuSeconds();
                if (now() > deadline) {
                    throw new BenchException(what + " got no response within " + Durations.format(timeout), e);
                }
            } catch (ExecutionException e) {
                Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
                throw new BenchException(
                        cause instanceof BenchException
                                ? String.valueOf(cause.getMessage())
                                : what + " failed: " + cause,
                        e);
            } catch (InterruptedException e) {
                throw BenchException.interrupted(e);
            }
        }
    }

    /**
     * Samples the nodes at growing intervals until a goal is reached.
     *
     * @param obstacle describes what is still lacking; empty once the goal is reached
     * @return the time, as in {@link #now}, at which the goal was seen to be reached
     * @throws BenchException on timeout, with what was lacking
     */
    double await(String goal, Function<Snapshot, Optional<String>> obstacle) {
        double deadline = now() + timeout.toMillis() / 1e3;
        int scale = Math.max(1, processes.pids().size() / JVMS_POLLED_PER_INTERVAL);
        Backoff polls = Backoff.of(FIRST_POLL_INTERVAL.multipliedBy(scale), POLL_INTERVAL.multipliedBy(scale));
        for (long pause = polls.firstNanos(); ; pause = polls.nextNanos(pause)) {
            Optional<String> lacking = obstacle.apply(sample());
            sampleCpuSeconds();
            if (lacking.isEmpty()) {
                return now();
            }
            if (now() > deadline) {
                throw new BenchException(
                        "timed out after " + Durations.format(timeout) + " waiting for " + goal + ": " + lacking.get());
            }
            progress.accept(goal + ": " + lacking.get());
            Pause.of(Duration.ofNanos(pause));
        }
    }

    /** Waits until the running nodes form one tree, and returns the seconds since the start of the run. */
    double awaitOneTree() {
        List<String> nodes = nodes();
        return await("one tree", snapshot -> snapshot.oneTreeProblem(nodes));
    }

    /** Waits until the source lists exactly the running nodes as members. */
    void awaitMemberList() {
        List<String> nodes = nodes();
        await("the member list", _ -> {
            List<String> listed = askSource("names", source -> source.node.names());
            String difference = Snapshot.difference(nodes, listed);
            return difference.isEmpty()
                    ? Optional.empty()
                    : Optional.of(layout.source() + " lists " + listed.size() + " of " + nodes.size() + difference);
        });
    }

    /** Waits without sending requests to the nodes. Their CPU time is still read from the operating system. */
    void waitIdle(String what, Duration time) {
        long end = System.nanoTime() + time.toNanos();
        for (long left = time.toNanos(); left > 0; left = end - System.nanoTime()) {
            progress.accept(what + ", " + Format.estimate(left / 1e9) + " left");
            Pause.of(Duration.ofNanos(Math.min(left, POLL_INTERVAL.toNanos())));
            sampleCpuSeconds();
        }
    }
}

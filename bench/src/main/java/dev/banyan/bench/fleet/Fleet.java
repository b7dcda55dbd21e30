package dev.banyan.bench.fleet;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.bench.live.BenchException;
import dev.banyan.bench.live.Pause;
import dev.banyan.bench.live.Watcher;
import dev.banyan.bench.live.Wire;
import dev.banyan.server.cli.text.Format;
import dev.banyan.tree.backoff.Backoff;
import dev.banyan.tree.config.Durations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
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

/** A running fleet, as the phases use it: orders, samples, and waits with a timeout. Not thread-safe. */
final class Fleet {
    private static final Duration TICK = Duration.ofSeconds(1);
    /** Short steps are timed more exactly by a few early polls. */
    private static final Duration FIRST_POLL = Duration.ofMillis(125);
    /** A status request costs a standalone node far more than a sample costs an embedded one. */
    private static final int JVMS_POLLED_PER_TICK = 10;

    private final Layout layout;
    private final Processes processes;
    private final Duration timeout;
    private final Watcher watcher;
    private final Consumer<String> progress;
    private final Timeline timeline = new Timeline();
    private Snapshot latest = Snapshot.of(List.of());

    /** @param progress is told what the fleet is waiting for */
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

    Timeline timeline() {
        return timeline;
    }

    /** Returns the seconds since the start of the run. */
    double now() {
        return timeline.now();
    }

    /** Returns the CPU seconds that all JVMs have used since the start of the run. */
    double cpuSeconds() {
        return timeline.readCpu(pids());
    }

    /** @throws BenchException if a signal has ended the run */
    void requireNotInterrupted() {
        processes.requireNotEnded();
    }

    List<Long> pids() {
        return processes.pids();
    }

    /** Returns the nodes whose JVM was started and not killed. */
    List<String> nodes() {
        return Layout.nodesOf(processes.running().keySet());
    }

    /** Returns {@link #nodes} without the source. */
    List<String> recipients() {
        return Snapshot.without(nodes(), List.of(layout.source()));
    }

    /** Returns the most recent samples. */
    Snapshot latest() {
        return latest;
    }

    /** Starts those of the JVMs that do not run, without waiting for them. */
    void start(List<Layout.Jvm> jvms) {
        Set<Layout.Jvm> running = processes.running().keySet();
        List<String> started = new ArrayList<>();
        for (Layout.Jvm jvm : jvms) {
            if (!running.contains(jvm)) {
                List<String> nodes = jvm.nodes();
                String range = nodes.size() == 1 ? nodes.get(0) : nodes.get(0) + " to " + nodes.get(nodes.size() - 1);
                started.add(range + " (pid " + processes.start(jvm) + ")");
            }
        }
        if (!started.isEmpty()) {
            watcher.note("started " + String.join(", ", started));
        }
    }

    /** Kills JVMs with SIGKILL. */
    void kill(List<Layout.Jvm> jvms) {
        cpuSeconds();
        processes.kill(jvms);
    }

    /** Samples all running nodes. */
    Snapshot sample() {
        List<NodeSample> samples = new ArrayList<>();
        askAll(Order.Kind.SAMPLE).forEach(json -> samples.addAll(List.of(Wire.as(json, NodeSample[].class))));
        latest = Snapshot.of(samples);
        timeline.add(latest);
        return latest;
    }

    /** Gives an order to all running JVMs at once, and returns their responses. */
    List<JsonNode> askAll(Order.Kind kind) {
        Order order = new Order(kind, layout.source(), "", 0, timeout.toMillis());
        Map<String, CompletableFuture<JsonNode>> responses = new LinkedHashMap<>();
        processes.running().forEach((jvm, process) -> responses.put(jvm.name(), process.execute(order)));
        double deadline = now() + timeout.toMillis() / 1e3;
        return responses.entrySet().stream()
                .map(each -> response(each.getKey(), kind, each.getValue(), deadline))
                .toList();
    }

    /** Gives the source an order without arguments. */
    <T> T askSource(Order.Kind kind, Class<T> type) {
        return Wire.as(askSource(kind, "", 0), type);
    }

    /** Gives the source an order, and returns its response. */
    JsonNode askSource(Order.Kind kind, String text, long number) {
        FleetProcess process = Objects.requireNonNull(processes.running().get(layout.sourceJvm()));
        Order order = new Order(kind, layout.source(), text, number, timeout.toMillis());
        // The node's own timeout should expire first, because its message says more.
        return response(
                layout.source(),
                kind,
                process.execute(order),
                now() + timeout.plus(TICK.multipliedBy(2)).toMillis() / 1e3);
    }

    private JsonNode response(String from, Order.Kind kind, CompletableFuture<JsonNode> response, double deadline) {
        String what = from + ": " + kind.name().toLowerCase(Locale.ROOT);
        while (true) {
            try {
                return response.get(TICK.toMillis(), TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                cpuSeconds();
                if (now() > deadline) {
                    throw new BenchException(what + " got no response within " + Durations.text(timeout), e);
                }
            } catch (ExecutionException e) {
                Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
                throw new BenchException(
                        cause instanceof BenchException
                                ? String.valueOf(cause.getMessage())
                                : what + " failed: " + cause,
                        e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new BenchException("interrupted", e);
            }
        }
    }

    /**
     * Samples the nodes about once a second until a goal is reached.
     *
     * @param lack describes what is still lacking; empty once the goal is reached
     * @return the time at which the goal was seen to be reached
     * @throws BenchException on timeout, with what was lacking
     */
    double await(String goal, Function<Snapshot, Optional<String>> lack) {
        double deadline = now() + timeout.toMillis() / 1e3;
        int scale = Math.max(1, pids().size() / JVMS_POLLED_PER_TICK);
        Backoff polls = Backoff.of(FIRST_POLL.multipliedBy(scale), TICK.multipliedBy(scale));
        for (long pause = polls.firstNanos(); ; pause = polls.nextNanos(pause)) {
            Optional<String> lacking = lack.apply(sample());
            cpuSeconds();
            if (lacking.isEmpty()) {
                return now();
            }
            if (now() > deadline) {
                throw new BenchException(
                        "timed out after " + Durations.text(timeout) + " waiting for " + goal + ": " + lacking.get());
            }
            progress.accept(goal + ": " + lacking.get());
            Pause.of(Duration.ofNanos(pause));
        }
    }

    /** Waits until the running nodes form one tree, and returns the time. */
    double awaitOneTree() {
        List<String> nodes = nodes();
        return await("one tree", snapshot -> snapshot.lackOfOneTree(nodes));
    }

    /** Waits until the source lists exactly the running nodes as members. */
    void awaitMemberList() {
        List<String> nodes = nodes();
        await("the member list", snapshot -> {
            List<String> listed = askSource(Order.Kind.NAMES, Names.class).names();
            String difference = Snapshot.difference(nodes, listed);
            return difference.isEmpty()
                    ? Optional.empty()
                    : Optional.of(layout.source() + " lists " + listed.size() + " of " + nodes.size() + difference);
        });
    }

    /** A response that is a list of member names. */
    record Names(List<String> names) {}

    /** Leaves the nodes alone for a time. Only their CPU time is read, from outside. */
    void rest(String what, Duration time) {
        long end = System.nanoTime() + time.toNanos();
        for (long left = time.toNanos(); left > 0; left = end - System.nanoTime()) {
            progress.accept(what + ", " + Format.estimate(left / 1e9) + " left");
            Pause.of(Duration.ofNanos(Math.min(left, TICK.toNanos())));
            cpuSeconds();
        }
    }
}

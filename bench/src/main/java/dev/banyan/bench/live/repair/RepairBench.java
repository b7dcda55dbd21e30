package dev.banyan.bench.live.repair;

import dev.banyan.bench.harness.Await;
import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.EmbeddedNode;
import dev.banyan.bench.harness.Harness;
import dev.banyan.bench.harness.Jvm;
import dev.banyan.bench.harness.NodeHandle;
import dev.banyan.bench.harness.Pause;
import dev.banyan.bench.harness.WarmUp;
import dev.banyan.bench.harness.Watcher;
import dev.banyan.bench.harness.Worker;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Repeatedly injects a fault into a relay while messages flow, and measures the effect on the subscribers. A killed or frozen
 * node is replaced by a new one.
 */
public final class RepairBench {

    /** The limit of the first warm-up. With eight nodes on two CPUs, JIT compilation settles after 140 s. */
    private static final Duration FIRST_WARM_UP_MAX = Duration.ofSeconds(150);
    /** Later runs need less warm-up, because at most one process is new. */
    private static final Duration LATER_WARM_UP_MAX = Duration.ofSeconds(20);

    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(60);

    /** A subscriber keeps up if it lags by no more than this. */
    private static final Duration LAG_MAX = Duration.ofMillis(500);
    /** The wait for the first counted message, which is published about one second after the subscribers have caught up. */
    private static final Duration RUN_START_DELAY = Duration.ofMillis(1500);

    private static final Duration DELAY_BEFORE_FAULT = Duration.ofMillis(200);
    private static final Duration TREE_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    /**
     * A killed process's sockets are closed only after its memory is released, which huge pages make three times as
     * fast. Unrecognized options are ignored, because only Linux JVMs have the huge-page option.
     */
    private static final Jvm JVM = Jvm.tuned(
            "-Xms160m", "-Xmn96m", "-Xmx384m", "-XX:+IgnoreUnrecognizedVMOptions", "-XX:+UseTransparentHugePages");

    private static final int MESSAGES_PER_RECEIPT = 20;

    /** The longest subscriber pause attributed to CPU contention; see {@link Arrivals#countFalseReceipts}. */
    private static final long SUBSCRIBER_PAUSE_MAX_NANOS =
            Duration.ofMillis(100).toNanos();

    /** The results of {@link Arrivals#countFalseReceipts} and {@link Arrivals#maxReceiptLeadMillis}. */
    private record ReceiptCheck(long falseReceipts, double leadMillis) {}

    private final RepairOptions options;
    /** Whether the subscribers, and so the victims, are edge nodes. The publisher is always a core node. */
    private final boolean usesEdgeNodes;

    private final Watcher watcher;
    private final List<Worker<RepairNode>> subscribers = new ArrayList<>();
    private int startedCount;
    private long nextNumber;

    private RepairBench(RepairOptions options, boolean usesEdgeNodes, Watcher watcher) {
        this.options = options;
        this.usesEdgeNodes = usesEdgeNodes;
        this.watcher = watcher;
    }

    /**
     * Does all runs with core nodes and then, if the options ask for it, with edge nodes.
     *
     * @throws BenchException if a process fails or the tree is not repaired
     */
    public static RepairComparison run(RepairOptions options, Watcher watcher) {
        RepairReport core = new RepairBench(options, false, watcher).measure();
        return RepairComparison.of(
                core, options.compareEdges() ? new RepairBench(options, true, watcher).measure() : null);
    }

    private RepairReport measure() {
        List<RepairReport.Run> runs = new ArrayList<>();
        try (Harness harness = new Harness()) {
            progress(0, "starting " + options.nodes() + " nodes");
            Worker<RepairNode> publisher = startNode(harness, "publisher", Map.of("banyan.tree.root-preference", 1));
            publisher.run(host -> host.node.join());
            Map<String, Object> roleSettings = usesEdgeNodes
                    ? NodeHandle.edgeSettings(
                            publisher.call(host -> host.node.overlay().dataAddress()))
                    : Map.of(
                            "banyan.seed-nodes",
                            List.of(publisher.<String>call(
                                    host -> host.node.overlay().controlAddress())));
            while (runs.size() < options.runs()) {
                startMissingSubscribers(harness, roleSettings);
                awaitTree(publisher);
                progress(runs.size(), options.fault().label());
                runs.add(run(publisher, runs.isEmpty() ? FIRST_WARM_UP_MAX : LATER_WARM_UP_MAX));
            }
        }
        return RepairReport.of(options, runs);
    }

    private void progress(int runsDone, String what) {
        watcher.progress(
                (usesEdgeNodes ? options.runs() : 0) + runsDone,
                (options.compareEdges() ? 2 : 1) * options.runs(),
                (usesEdgeNodes ? "edge nodes: " : "") + what);
    }

    private Worker<RepairNode> startNode(Harness harness, String name, Map<String, Object> roleSettings) {
        Map<String, Object> settings = new TreeMap<>(roleSettings);
        settings.put("banyan.tree.fan-out", options.fanOut());
        Worker<RepairNode> worker = harness.startWorker(name, JVM, () -> new RepairNode(name, settings));
        worker.reading(); // blocks until the node has started, because nodes time out if too many start at once
        return worker;
    }

    private void startMissingSubscribers(Harness harness, Map<String, Object> roleSettings) {
        List<Worker<RepairNode>> added = new ArrayList<>();
        while (subscribers.size() + added.size() < options.nodes() - 1) {
            added.add(startNode(harness, "node-" + ++startedCount, roleSettings));
        }
        Worker.runAll(added, host -> host.node.join());
        Worker.runAll(added, RepairNode::subscribe);
        subscribers.addAll(added);
    }

    private void awaitTree(Worker<RepairNode> publisher) {
        Await.<EmbeddedNode.TreeView>value(
                TREE_TIMEOUT,
                POLL_INTERVAL,
                () -> publisher.call(host -> host.node.tree()),
                tree -> tree.parents().size() == subscribers.size() && Victim.exists(tree),
                tree -> "the tree was not repaired: " + tree);
    }

    /** Starts publishing, waits for a steady state, and returns the number of the first message that counts. */
    private long warmUp(Worker<RepairNode> publisher, Duration atMost) {
        int sizeBytes = options.sizeBytes();
        long perSecond = options.perSecond();
        beginRun(nextNumber);
        publisher.run(host -> host.publisher().start(sizeBytes, perSecond, MESSAGES_PER_RECEIPT));
        WarmUp.awaitSettled(
                Stream.concat(subscribers.stream(), Stream.of(publisher)).toList(), atMost);
        long first = awaitCaughtUp(publisher) + perSecond;
        beginRun(first);
        Pause.of(RUN_START_DELAY);
        return first;
    }

    private void beginRun(long first) {
        Worker.runAll(subscribers, host -> host.arrivals.beginRun(first));
    }

    /**
     * Waits until all subscribers keep up, and returns a message number that they have reached. A new process can be so
     * slow that the publisher stops waiting for it, and the messages that the process misses as a result must not count
     * against the repair.
     */
    private long awaitCaughtUp(Worker<RepairNode> publisher) {
        return Await.<Long>value(
                CATCH_UP_TIMEOUT,
                Duration.ZERO,
                () -> publisher.call(host -> host.publisher().nextNumber()),
                number -> !Worker.callAll(subscribers, host -> host.awaitReached(number, LAG_MAX))
                        .contains(false),
                _ -> "some subscribers cannot keep up with " + options.perSecond()
                        + " messages per second on this machine; lower --rate");
    }

    /** Does one run: warms up, injects the fault, and checks the subscribers' messages and the receipts. */
    private RepairReport.Run run(Worker<RepairNode> publisher, Duration warmUpMax) {
        long first = warmUp(publisher, warmUpMax);
        Victim victim = Victim.of(publisher.call(host -> host.node.tree()));
        Worker<RepairNode> victimWorker = subscribers.stream()
                .filter(worker -> worker.name().equals(victim.name()))
                .findFirst()
                .orElseThrow(() -> new BenchException("no process for node " + victim.name()));
        if (options.fault() != Fault.CUT) {
            subscribers.remove(victimWorker);
        }
        Worker.runAll(subscribers, host -> host.arrivals.startStallTimer(System.nanoTime()));
        Pause.of(DELAY_BEFORE_FAULT);
        Instant faultTime = Instant.ofEpochMilli(System.currentTimeMillis());
        long faultNanos = System.nanoTime();
        inject(victimWorker);
        Pause.of(options.fault().observationTime());
        Worker.runAll(subscribers, host -> host.arrivals.stopStallTimer(System.nanoTime()));
        long end = publisher.call(host -> host.publisher().stop());
        nextNumber = end;
        List<Arrivals.State> states = Worker.callAll(subscribers, host -> host.drain(end));
        List<Repairs> repairs = Worker.callAll(
                subscribers, host -> Repairs.since(faultTime, host.node.group().journal()));
        ConfirmedPublisher.Receipts outcome =
                publisher.call(host -> host.publisher().awaitReceipts());
        List<Arrivals.Confirmed> receipts = outcome.confirmed().stream()
                .filter(receipt -> receipt.number() >= first)
                .toList();
        List<ReceiptCheck> checks = new ArrayList<>();
        subscribers.forEach(worker -> checks.add(checkReceipts(worker, receipts.stream())));
        if (options.fault() == Fault.FREEZE) {
            // The receipts from before the freeze also cover the victim, so thaw it to check them.
            victimWorker.process().thaw();
            checks.add(
                    checkReceipts(victimWorker, receipts.stream().filter(receipt -> receipt.atNanos() <= faultNanos)));
            victimWorker.process().kill();
        }
        return new RepairReport.Run(
                victim.name(),
                victim.children(),
                end - first,
                sum(states, Arrivals.State::lost),
                sum(states, Arrivals.State::repeated),
                sum(states, Arrivals.State::reordered),
                receipts.size(),
                outcome.missing(),
                sum(checks, ReceiptCheck::falseReceipts),
                max(checks, ReceiptCheck::leadMillis),
                max(repairs, Repairs::noticedMillis),
                max(repairs, Repairs::attachedMillis),
                max(states, Arrivals.State::longestStallMillis));
    }

    private void inject(Worker<RepairNode> victim) {
        switch (options.fault()) {
            case KILL -> victim.process().kill();
            case FREEZE -> victim.process().freeze();
            case CUT -> victim.run(_ -> Connections.cutAll());
        }
    }

    /** Checks receipts against a subscriber's arrivals. Skips receipts that list it as departed, e.g. as too slow. */
    private static ReceiptCheck checkReceipts(Worker<RepairNode> subscriber, Stream<Arrivals.Confirmed> receipts) {
        List<Arrivals.Confirmed> applicable = receipts.filter(
                        receipt -> !receipt.departed().contains(subscriber.name()))
                .toList();
        return subscriber.call(host -> new ReceiptCheck(
                host.arrivals.countFalseReceipts(applicable, SUBSCRIBER_PAUSE_MAX_NANOS),
                host.arrivals.maxReceiptLeadMillis(applicable)));
    }

    private static <T> double max(List<T> items, ToDoubleFunction<T> figure) {
        return items.stream().mapToDouble(figure).max().orElse(0);
    }

    private static <T> long sum(List<T> items, ToLongFunction<T> figure) {
        return items.stream().mapToLong(figure).sum();
    }
}

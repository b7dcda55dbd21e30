package dev.banyan.bench.live.overload;

import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.Harness;
import dev.banyan.bench.harness.Jvm;
import dev.banyan.bench.harness.Pause;
import dev.banyan.bench.harness.Reading;
import dev.banyan.bench.harness.Watcher;
import dev.banyan.bench.harness.Worker;
import dev.banyan.bench.live.Machine;
import dev.banyan.bench.live.Summary;
import dev.banyan.overlay.SlowPolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;

/** Measures the memory of a publishing node while its children are fast, slow, frozen, and fast again. */
public final class OverloadBench {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(5);
    private static final int SUBSCRIBER_JVMS = 2;
    private static final long SLOW_LISTENER_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long MEBIBYTE = 1L << 20;

    private final OverloadOptions options;
    private final Watcher watcher;
    private final List<OverloadReport.Phase> phases = new ArrayList<>();

    public OverloadBench(OverloadOptions options, Watcher watcher) {
        this.options = options;
        this.watcher = watcher;
    }

    /** Runs all phases, or throws a {@link BenchException}. If the publisher exits, that is reported as a result, not thrown. */
    public OverloadReport run() {
        try (Harness harness = new Harness()) {
            int children = options.children();
            int sizeBytes = options.sizeBytes();
            watcher.progress(0, ChildBehaviour.values().length, "starting " + children + " children");
            Worker<OverloadedNode> publisher = harness.startWorker(
                    "publisher",
                    Jvm.tuned("-Xmx" + options.heapMegabytes() + "m", "-XX:+ExitOnOutOfMemoryError"),
                    () -> new OverloadedNode(children));
            List<Worker<Subscribers>> subscriberJvms = startChildren(
                    harness, publisher.call(host -> host.node.overlay().controlAddress()));
            publisher.run(host -> host.flood(children, sizeBytes));
            return report(runPhases(publisher, subscriberJvms));
        }
    }

    /** Starts the children, one JVM after another, because nodes time out if too many start at once. */
    private List<Worker<Subscribers>> startChildren(Harness harness, String seed) {
        List<Worker<Subscribers>> subscriberJvms = new ArrayList<>();
        int jvms = Math.min(SUBSCRIBER_JVMS, options.children());
        SlowPolicy policy = options.policy();
        for (int i = 0; i < jvms; i++) {
            int count = (options.children() + jvms - 1 - i) / jvms;
            String prefix = "child-" + i;
            Worker.Command<Subscribers> start = jvm -> jvm.start(prefix, count, seed, policy);
            subscriberJvms.add(harness.startWorker("crowd-" + i, Jvm.tuned("-Xmx2g", Jvm.C1_ONLY), Subscribers::new));
            subscriberJvms.get(i).measure(start.asQuery(), START_TIMEOUT);
        }
        return subscriberJvms;
    }

    /** How the children behave in each phase, in order. A frozen child's process is suspended. */
    private enum ChildBehaviour {
        FAST,
        SLOW,
        FROZEN,
        THAWED
    }

    /** Runs and records the phases, and returns whether the publisher survived all of them. */
    @SuppressWarnings("EnumOrdinal") // the phases run in declaration order
    private boolean runPhases(Worker<OverloadedNode> publisher, List<Worker<Subscribers>> subscriberJvms) {
        try {
            for (ChildBehaviour behaviour : ChildBehaviour.values()) {
                watcher.progress(
                        behaviour.ordinal(),
                        ChildBehaviour.values().length,
                        "children " + behaviour.name().toLowerCase(Locale.ROOT));
                applyBehaviour(behaviour, subscriberJvms);
                phases.add(measurePhase(behaviour, publisher));
            }

            return true;
        } catch (BenchException e) {
            if (publisher.process().isAlive()) {
                throw e;
            }
            watcher.note(String.valueOf(e.getMessage()));
            return false;
        }
    }

    private static void applyBehaviour(ChildBehaviour behaviour, List<Worker<Subscribers>> subscriberJvms) {
        switch (behaviour) {
            case FAST -> setListenerDelay(subscriberJvms, 0);
            case SLOW -> setListenerDelay(subscriberJvms, SLOW_LISTENER_NANOS);
            case FROZEN -> subscriberJvms.forEach(jvm -> jvm.process().freeze());
            case THAWED -> {
                subscriberJvms.forEach(jvm -> jvm.process().thaw());
                setListenerDelay(subscriberJvms, 0);
            }
        }
    }

    private static void setListenerDelay(List<Worker<Subscribers>> subscriberJvms, long nanos) {
        Worker.runAll(subscriberJvms, jvm -> jvm.setDelay(nanos));
    }

    private OverloadReport.Phase measurePhase(ChildBehaviour behaviour, Worker<OverloadedNode> publisher) {
        Reading<OverloadedNode.Sample> begin = publisher.measure(OverloadedNode::sample, Worker.TIMEOUT);
        Pause.of(options.phaseDuration());
        Reading<OverloadedNode.Sample> end = publisher.measure(OverloadedNode::sample, Worker.TIMEOUT);
        MemoryWatch.Peak peak = end.value().peak();
        return new OverloadReport.Phase(
                behaviour.name().toLowerCase(Locale.ROOT),
                Summary.round((end.value().published() - begin.value().published()) / end.secondsSince(begin), 0),
                publisher.call(host -> host.node.tree().children()),
                peak.heapBytes(),
                peak.liveHeapBytes(),
                peak.directBytes());
    }

    private OverloadReport report(boolean survived) {
        return new OverloadReport(
                survived,
                max(OverloadReport.Phase::heapBytesMax),
                max(OverloadReport.Phase::keptBytesMax),
                max(OverloadReport.Phase::directBytesMax),
                options.heapMegabytes() * MEBIBYTE,
                options.children(),
                options.sizeBytes(),
                options.policy().name().toLowerCase(Locale.ROOT),
                phases,
                Machine.current());
    }

    private long max(ToLongFunction<OverloadReport.Phase> figure) {
        return phases.stream().mapToLong(figure).max().orElse(0);
    }
}

package dev.banyan.bench.chaos.fault;

import dev.banyan.bench.chaos.cluster.Cluster;
import dev.banyan.bench.chaos.cluster.Firewall;
import dev.banyan.bench.chaos.cluster.Host;
import dev.banyan.bench.chaos.cluster.Node;
import dev.banyan.bench.chaos.cluster.Period;
import dev.banyan.bench.chaos.history.FaultKind;
import dev.banyan.bench.chaos.history.Incident;
import dev.banyan.bench.chaos.history.Recorder;
import dev.banyan.bench.harness.Parallel;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * Injects and repairs faults. Thread-safe, but only one thread at a time may inject network faults.
 *
 * @param period the phase of fault injection; when it ends, the faults in progress are repaired at once
 * @param kinds all kinds of fault that the run injects
 */
public record FaultInjector(Cluster cluster, Recorder recorder, Period period, Set<FaultKind> kinds) {
    private static final Duration STARVED_RUN_TIME = Duration.ofMillis(40);
    private static final Duration STARVED_SUSPENSION = STARVED_RUN_TIME.multipliedBy(19);
    private static final List<Integer> LOSS_PERCENTS = List.of(2, 10, 30);
    private static final List<Integer> SLOW_KILOBITS_PER_SECOND = List.of(500, 1_000, 2_000);
    private static final List<Duration> CLOCK_OFFSETS =
            List.of(Duration.ofSeconds(10), Duration.ofMinutes(2), Duration.ofHours(1));

    /** How long a corruption or a power loss waits for a transfer to be in progress. */
    private static final Duration TRANSFER_WAIT_MAX = Duration.ofSeconds(10);

    /**
     * A power loss waits for a partial copy of this size, so that it hits direct I/O, which recipients use for the
     * bytes beyond 16 MiB.
     */
    private static final long DIRECT_IO_COPY_BYTES = 18 << 20;

    private static final Duration POLL = Duration.ofMillis(100);

    /** Injects faults one after the other until the period ends. Returns once the last one is repaired. */
    public void run(List<PlannedFault> faults) throws IOException {
        for (PlannedFault fault : faults) {
            if (!period.sleepUnlessEnded(fault.delay())) {
                return;
            }
            List<Node> nodes = fault.nodes().stream().map(cluster.nodes()::get).toList();
            // Faults that may stop or suspend a node must not overlap on it. DISK_FULL is one: it may restart the node.
            boolean exclusive = !fault.kind().dropsPackets()
                    && fault.kind() != FaultKind.SLOW_LINK
                    && fault.kind() != FaultKind.CLOCK_JUMP;
            List<Node> locked = exclusive ? nodes : List.of();
            locked.forEach(node -> node.processLock().lock());
            try {
                long start = recorder.now();
                String detail = inject(fault, nodes, new Random(fault.seed()));
                recorder.add(
                        start,
                        "",
                        new Incident.Fault(
                                fault.kind(), nodes.stream().map(Node::name).toList(), detail));
            } finally {
                locked.forEach(node -> node.processLock().unlock());
            }
        }
    }

    /** Injects a fault, waits for its duration, and repairs it. Returns the details for the history. */
    private String inject(PlannedFault fault, List<Node> nodes, Random random) throws IOException {
        Duration duration = fault.length();
        return switch (fault.kind()) {
            case KILL ->
                random.nextInt(4) == 0
                        ? stopMaybeCorruptAndRestart(nodes, duration, random, Node::stop, "SIGTERM")
                        : kill(nodes, duration, random);
            case POWER_LOSS -> losePower(nodes, duration, random);
            case RESTART_ALL ->
                kinds.contains(FaultKind.POWER_LOSS)
                        ? losePower(nodes, duration, random)
                        : kill(nodes, duration, random);
            case PAUSE -> pause(nodes, duration);
            case STARVE -> starve(nodes, duration);
            case CORRUPT -> corruptDuringTransfer(nodes, random);
            case PARTITION, ONE_WAY -> partition(nodes, duration, fault.kind() == FaultKind.PARTITION);
            case PACKET_LOSS -> losePackets(nodes, duration, LOSS_PERCENTS.get(random.nextInt(LOSS_PERCENTS.size())));
            case SLOW_LINK ->
                slowLink(
                        nodes.getFirst().host(),
                        duration,
                        SLOW_KILOBITS_PER_SECOND.get(random.nextInt(SLOW_KILOBITS_PER_SECOND.size())));
            case DISK_FULL -> fillDisk(nodes.getFirst(), duration, fault.mayRestart() && random.nextBoolean());
            case CLOCK_JUMP ->
                jumpClock(
                        nodes.getFirst(),
                        duration,
                        CLOCK_OFFSETS
                                .get(random.nextInt(CLOCK_OFFSETS.size()))
                                .multipliedBy(random.nextBoolean() ? 1 : -1));
        };
    }

    private String corruptDuringTransfer(List<Node> nodes, Random random) throws IOException {
        awaitPartialCopy(nodes, Corruption.CONTENT_BYTES_MIN);
        return new Corruption(recorder, random).damage(nodes, cluster.issuer());
    }

    /** Waits until one of the nodes has a partial copy of at least this size. Returns false if none has one in time. */
    private boolean awaitPartialCopy(List<Node> nodes, long bytes) {
        long deadline = recorder.now() + TRANSFER_WAIT_MAX.toMillis();
        while (nodes.stream().noneMatch(node -> Corruption.hasPartialCopy(node, bytes))) {
            if (recorder.now() >= deadline || !period.sleepUnlessEnded(POLL)) {
                return false;
            }
        }
        return true;
    }

    private String kill(List<Node> nodes, Duration duration, Random random) throws IOException {
        return stopMaybeCorruptAndRestart(nodes, duration, random, Node::kill, "SIGKILL");
    }

    private String losePower(List<Node> nodes, Duration duration, Random random) throws IOException {
        String detailSuffix = awaitPartialCopy(nodes, DIRECT_IO_COPY_BYTES) ? ", during a large file" : "";
        // Suspend all nodes before the first disk shuts down, so that no node can react to another's failure.
        Parallel.forEach(nodes, node -> node.signal("STOP"));
        return stopMaybeCorruptAndRestart(
                nodes, duration, random, Node::losePower, "unsynced writes are lost" + detailSuffix);
    }

    private String stopMaybeCorruptAndRestart(
            List<Node> nodes, Duration duration, Random random, Parallel.Action<Node> stop, String detail)
            throws IOException {
        Parallel.forEach(nodes, stop);
        // Corrupt files while the node is down, because it reads most of its metadata only when it starts.
        if (kinds.contains(FaultKind.CORRUPT) && random.nextBoolean()) {
            Node victim = nodes.get(random.nextInt(nodes.size()));
            long start = recorder.now();
            String damage = new Corruption(recorder, random).damage(List.of(victim), cluster.issuer());
            recorder.add(start, "", new Incident.Fault(FaultKind.CORRUPT, List.of(victim.name()), damage));
        }
        waitUntilRepair(duration);
        Parallel.forEach(nodes, Node::start);
        return detail;
    }

    private String pause(List<Node> nodes, Duration duration) {
        nodes.forEach(node -> node.signal("STOP"));
        waitUntilRepair(duration);
        nodes.forEach(node -> node.signal("CONT"));
        return "";
    }

    /** Suspends the processes most of the time, like a CPU quota, but needs no control group or root privileges. */
    private String starve(List<Node> nodes, Duration duration) {
        long end = recorder.now() + duration.toMillis();
        while (recorder.now() < end && period.sleepUnlessEnded(STARVED_RUN_TIME)) {
            pause(nodes, STARVED_SUSPENSION);
        }
        return "";
    }

    private String partition(List<Node> side, Duration duration, boolean bothWays) {
        List<Host> inside = side.stream().map(Node::host).toList();
        List<Host> outside =
                cluster.hosts().stream().filter(host -> !inside.contains(host)).toList();
        inside.forEach(host -> Firewall.drop(host, outside, 100));
        if (bothWays) {
            outside.forEach(host -> Firewall.drop(host, inside, 100));
        }
        waitUntilRepair(duration);
        (bothWays ? cluster.hosts() : inside).forEach(Firewall::clear);
        return bothWays ? "cut off from the others" : "receive nothing from the others";
    }

    private String losePackets(List<Node> nodes, Duration duration, int percent) {
        nodes.forEach(node -> Firewall.drop(node.host(), cluster.hosts(), percent));
        waitUntilRepair(duration);
        nodes.forEach(node -> Firewall.clear(node.host()));
        return percent + " % of incoming packets";
    }

    private String slowLink(Host slowHost, Duration duration, int kilobitsPerSecond) {
        for (Host host : cluster.hosts()) {
            Firewall.throttle(host, host.equals(slowHost) ? cluster.hosts() : List.of(slowHost), kilobitsPerSecond);
        }
        waitUntilRepair(duration);
        cluster.hosts().forEach(Firewall::unthrottle);
        return kilobitsPerSecond + " kbit/s";
    }

    private String fillDisk(Node node, Duration duration, boolean restartsNode) {
        if (restartsNode) {
            long start = recorder.now();
            node.kill();
            node.disk().fill();
            node.start();
            recorder.add(start, "", new Incident.Fault(FaultKind.KILL, List.of(node.name()), "SIGKILL"));
        } else {
            node.disk().fill();
        }
        waitUntilRepair(duration);
        node.disk().unfill();
        return restartsNode ? "the node starts on it" : "";
    }

    private String jumpClock(Node node, Duration duration, Duration offset) throws IOException {
        node.setClockOffset(offset);
        waitUntilRepair(duration);
        node.setClockOffset(Duration.ZERO);
        return "by " + offset.toSeconds() + " s, and back";
    }

    private void waitUntilRepair(Duration duration) {
        period.sleepUnlessEnded(duration);
    }
}

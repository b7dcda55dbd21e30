package dev.banyan.bench.live.node;

import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.ChildProcess;
import dev.banyan.bench.harness.Harness;
import dev.banyan.bench.harness.Installation;
import dev.banyan.bench.harness.NodeHandle;
import dev.banyan.bench.harness.NodeLauncher;
import dev.banyan.bench.harness.Pause;
import dev.banyan.bench.harness.ProcessUsage;
import dev.banyan.bench.harness.Shell;
import dev.banyan.bench.harness.StandaloneNode;
import dev.banyan.bench.live.Summary;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Measures one system for {@code bench node}: starts its processes in sequence, lets them idle, and reads their resource use. */
final class NodeTurn implements AutoCloseable {
    private static final int DIGITS = 3;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);
    private static final Duration JOIN_TIMEOUT = Duration.ofMinutes(2);

    /**
     * A process that has joined.
     *
     * @param address the address with which later members can use it as a seed
     * @param startSeconds from the start of the process until it had joined
     * @param startCpuSeconds its CPU time until then; NaN if the OS does not report it
     */
    private record Member(ChildProcess process, String address, double startSeconds, double startCpuSeconds) {
        static Member await(ChildProcess process, ChildProcess.Probe<Optional<String>> probe) {
            String address = process.await("did not join", JOIN_TIMEOUT, POLL_INTERVAL, probe);
            return new Member(
                    process,
                    address,
                    process.secondsSinceStart(),
                    ProcessCounters.of(process.pid())
                            .map(counters -> counters.total().cpuNanos() / 1e9)
                            .orElse(Double.NaN));
        }

        long pid() {
            return process.pid();
        }
    }

    private final Contestant contestant;
    private final NodeBenchOptions options;
    private final Installation installation;
    private final Harness harness = new Harness();
    private final Consumer<String> progress;
    private final JvmTools tools = new JvmTools();
    private final List<Member> members = new ArrayList<>();

    /** All standalone nodes. When edge nodes are measured, the first is their core seed, which is not measured. */
    private final List<StandaloneNode> standaloneNodes = new ArrayList<>();

    /** @param progress receives a description of each step */
    NodeTurn(Contestant contestant, NodeBenchOptions options, Installation installation, Consumer<String> progress) {
        this.contestant = contestant;
        this.options = options;
        this.installation = installation;
        this.progress = progress;
    }

    /** @throws BenchException if a member fails */
    NodeCosts measure() {
        if (contestant == Contestant.EDGE) {
            progress.accept("starting the core node");
            startStandaloneNode("core", Map.of());
        }
        for (int i = 1; i <= options.nodes(); i++) {
            progress.accept("starting node " + i + " of " + options.nodes());
            members.add(startMember("node-" + i));
        }
        progress.accept("idle");
        List<IdleWindow> idle = measureIdle();
        members.forEach(member -> member.process().requireAlive());
        standaloneNodes.forEach(node -> node.process().requireAlive());
        progress.accept("measuring memory");
        return collectCosts(idle);
    }

    private Member startMember(String name) {
        List<String> seeds = members.stream().limit(1).map(Member::address).toList();
        if (contestant == Contestant.EDGE) {
            return startStandaloneNode(
                    name,
                    NodeHandle.edgeSettings(standaloneNodes
                            .getFirst()
                            .admin()
                            .getJson("/v1/status")
                            .path("dataAddress")
                            .asText()));
        }
        if (contestant.mainClass().isEmpty()) {
            return startStandaloneNode(name, Map.of("banyan.seed-nodes", seeds));
        }
        ChildProcess process = harness.start(name, Shell.words(Installation.java(contestant.mainClass()), name, seeds));
        return Member.await(process, () -> LibraryMember.address(harness.log(name)));
    }

    private Member startStandaloneNode(String name, Map<String, Object> roleSettings) {
        Map<String, Object> settings = new TreeMap<>(roleSettings);
        settings.put("banyan.admin.port", 0);
        StandaloneNode node = harness.startNode(
                new NodeLauncher(name, installation, List.of(), harness.logs().resolve(name)).configure(settings));
        standaloneNodes.add(node);
        return Member.await(node.process(), node::controlAddress);
    }

    /** Waits for the members to settle, then measures each while idle. Empty if the OS has no thread counters. */
    private List<IdleWindow> measureIdle() {
        Pause.of(options.settling());
        List<Optional<ProcessCounters>> begin =
                members.stream().map(member -> ProcessCounters.of(member.pid())).toList();
        Pause.of(options.idleTime());
        List<IdleWindow> windows = new ArrayList<>();
        for (int i = 0; i < members.size(); i++) {
            Optional<ProcessCounters> end = ProcessCounters.of(members.get(i).pid());
            if (begin.get(i).isPresent() && end.isPresent()) {
                windows.add(IdleWindow.between(begin.get(i).get(), end.get()));
            }
        }
        return windows;
    }

    private NodeCosts collectCosts(List<IdleWindow> idle) {
        List<Long> pids = members.stream().map(Member::pid).toList();
        // Read this first, because running jcmd increases the members' memory use.
        List<Long> resident = pids.stream()
                .flatMap(pid -> ProcessUsage.residentBytes(pid).stream())
                .toList();
        long lastPid = pids.getLast();
        boolean firstFoundedCluster = contestant != Contestant.EDGE;
        return new NodeCosts(
                firstFoundedCluster ? Summary.round(members.getFirst().startSeconds(), DIGITS) : null,
                summary(members.subList(firstFoundedCluster ? 1 : 0, members.size()).stream()
                        .map(Member::startSeconds)
                        .toList()),
                summary(members.stream()
                        .map(Member::startCpuSeconds)
                        .filter(Double::isFinite)
                        .toList()),
                summary(idle.stream().map(IdleWindow::cpuPercent).toList()),
                summary(idle.stream().map(IdleWindow::wakeUpsPerSecond).toList()),
                summary(resident),
                summary(pids.stream()
                        .flatMap(pid -> tools.liveHeapBytes(pid).stream())
                        .toList()),
                summary(pids.stream()
                        .flatMap(pid -> tools.loadedClasses(pid).stream())
                        .toList()),
                summary(pids.stream()
                        .flatMap(pid -> tools.clusterClasses(pid).stream())
                        .toList()),
                summary(idle.stream().map(window -> window.threads().size()).toList()),
                idle.isEmpty() ? List.of() : idle.getLast().busiestPools(tools.threadNames(lastPid)),
                List.of());
    }

    private static @Nullable Summary summary(List<? extends Number> values) {
        return values.isEmpty() ? null : Summary.of(values, Number::doubleValue, DIGITS);
    }

    /** Returns named commands that request the last member's status; empty except for {@link Contestant#BANYAN}. */
    Map<String, List<String>> statusCommands() throws IOException {
        Map<String, List<String>> commands = new LinkedHashMap<>();
        if (contestant == Contestant.BANYAN) {
            StandaloneNode node = standaloneNodes.getLast();
            progress.accept("measuring status requests");
            commands.put("banyan status", node.launcher().command("status"));
            commands.put("curl", Shell.words(node.admin().curlCommand("/v1/status"), "--fail"));
        }
        return commands;
    }

    @Override
    public void close() {
        harness.close();
    }
}

package dev.banyan.bench.fleet;

import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.MessageCheck;
import dev.banyan.bench.harness.NodeHandle;
import dev.banyan.bench.harness.ProcessUsage;
import dev.banyan.bench.harness.RunDirectory;
import dev.banyan.bench.live.Summary;
import dev.banyan.server.cli.text.Format;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The phases that inject no faults, except {@link DeployPhase}. A failed check throws {@link BenchException}. */
record FeaturePhases(Fleet fleet, FleetOptions options, RunDirectory directory) {
    private static final int SURVEYS_MAX = 3;
    private static final Duration SURVEY_PAUSE = Duration.ofSeconds(5);

    /** Starts all JVMs at once, and waits until their nodes form one tree and the source lists them all. */
    void runTree(Findings findings) {
        double launchedAt = fleet.now();
        double cpuBefore = fleet.sampleCpuSeconds();
        fleet.start(fleet.layout().jvms());
        String tree = findings.putSeconds("treeSeconds", fleet.awaitOneTree() - launchedAt);
        findings.addLine("one tree of " + fleet.nodes().size() + " nodes " + tree + " after the launch, with the root "
                + fleet.latestSnapshot().position(fleet.layout().source()).root() + "; "
                + findings.putSeconds("cpuSeconds", fleet.sampleCpuSeconds() - cpuBefore) + " of CPU time");
        fleet.awaitMemberList();
        findings.addLine("the source listed all members after "
                + findings.putSeconds("memberListSeconds", fleet.now() - launchedAt));
    }

    void runMembers(Findings findings) {
        List<String> nodes = fleet.nodes();
        double start = fleet.now();
        NodeHandle.Members members = fleet.askSource("members", source -> source.node.members());
        findings.addLine(findings.putCount("listed", members.names().size()) + " members listed in "
                + findings.putSeconds("membersSeconds", fleet.now() - start) + ", "
                + findings.putCount("roundTrips", members.roundTrips()) + " with a round-trip time");
        String difference = Snapshot.difference(nodes, members.names());
        if (!difference.isEmpty()) {
            throw new BenchException("the member list is wrong" + difference);
        }
        start = fleet.now();
        List<String> surveyed = fleet.askSource("survey", source -> source.node.surveyedNames());
        findings.addLine(findings.putCount("surveyed", surveyed.size()) + " members surveyed in "
                + findings.putSeconds("surveySeconds", fleet.now() - start));
        // Members that miss a survey's deadline are reported as silent, so one incomplete survey is not a failure.
        if (findings.putCount("silent", Snapshot.without(nodes, surveyed).size()) > 0) {
            repeatSurvey(nodes, findings);
        }
    }

    private void repeatSurvey(List<String> nodes, Findings findings) {
        for (int attempt = 2; ; attempt++) {
            fleet.waitIdle("waiting to repeat the survey", SURVEY_PAUSE);
            String difference =
                    Snapshot.difference(nodes, fleet.askSource("survey", source -> source.node.surveyedNames()));
            if (difference.isEmpty()) {
                findings.addLine("survey " + findings.putCount("surveys", attempt) + " was the first that reached all");
                return;
            }
            if (attempt == SURVEYS_MAX) {
                throw new BenchException("none of " + SURVEYS_MAX + " surveys reached all members" + difference);
            }
        }
    }

    void runFile(Findings findings) {
        new FileDelivery(fleet, directory, Phase.FILE, options.fileBytes(), 0).verify(findings, false);
    }

    void runTopic(Findings findings) {
        List<String> subscribers = fleet.recipients();
        String publisher = fleet.layout().source();
        int count = subscribers.size();
        Duration timeout = fleet.timeout();
        fleet.runOnAll(
                "subscribe",
                member -> member.name.equals(publisher)
                        ? CompletableFuture.allOf()
                        : member.node.subscribe(NodeHandle.FLEET_NAME, Optional.empty(), member.topicCheck));
        double start = fleet.now();
        NodeHandle.Acknowledged receipt;
        try {
            receipt = fleet.askSource("publish", source -> source.node.publish(count, timeout));
        } catch (BenchException e) {
            throw new BenchException(
                    e.getMessage() + "; "
                            + missingMessages(fleet.sample(), subscribers).orElse("all have all messages"),
                    e);
        }
        findings.addLine("receipt of message " + receipt.number() + " from "
                + findings.putCount("acknowledged", receipt.members()) + " members in "
                + findings.putSeconds("receiptSeconds", fleet.now() - start));
        double end = fleet.await("the messages", snapshot -> missingMessages(snapshot, subscribers));
        findings.addLine(findings.putCount("messages", MessageCheck.MESSAGES) + " messages in order at all "
                + subscribers.size() + " subscribers in " + findings.putSeconds("topicSeconds", end - start));
        if (receipt.number() != MessageCheck.MESSAGES
                || receipt.members() < subscribers.size()
                || !receipt.departed().isEmpty()) {
            throw new BenchException("the receipt does not cover all subscribers"
                    + Snapshot.namesClause("departed", receipt.departed()));
        }
    }

    /** Describes the subscribers that still lack messages, if any. Throws if one has lost, repeated or reordered a message. */
    static Optional<String> missingMessages(Snapshot snapshot, List<String> subscribers) {
        List<String> behind = new ArrayList<>();
        for (String subscriber : subscribers) {
            NodeSample sample = snapshot.nodes().get(subscriber);
            if (sample != null && !sample.violation().isEmpty()) {
                throw new BenchException(subscriber + " " + sample.violation());
            }
            int count = sample == null ? 0 : sample.messages();
            if (count < MessageCheck.MESSAGES) {
                behind.add(subscriber + " (" + count + ")");
            }
        }
        return Snapshot.describeShortfall(subscribers.size(), "have all", "behind", behind);
    }

    void runState(Findings findings) {
        timeReplication("first");
        findings.addLine("a changed value at all " + fleet.nodes().size() + " nodes in "
                + findings.putSeconds("stateSeconds", timeReplication("second")));
    }

    /** Writes a value at the source, and returns the seconds until all nodes have it. */
    private double timeReplication(String value) {
        List<String> nodes = fleet.nodes();
        double start = fleet.now();
        String writer = fleet.layout().source();
        fleet.runOnSource("put", source -> source.node.putState(value));
        double end = fleet.await("the " + value + " value", _ -> {
            List<String> current = fleet.askAll("values", member -> member.node.stateOf(writer)).entrySet().stream()
                    .filter(entry -> entry.getValue().equals(value))
                    .map(Map.Entry::getKey)
                    .toList();
            return Snapshot.describeShortfall(nodes.size(), "have it", "missing", Snapshot.without(nodes, current));
        });
        return end - start;
    }

    void runIdle(Findings findings) {
        fleet.waitIdle("settling", options.settle());
        double cpuBefore = fleet.sampleCpuSeconds();
        double start = fleet.now();
        fleet.waitIdle("measuring", options.idle());
        double cores = findings.putFigure("cpuCores", (fleet.sampleCpuSeconds() - cpuBefore) / (fleet.now() - start));
        int nodes = fleet.nodes().size();
        findings.addLine(Format.decimal(cores, 2) + " CPU cores for all JVMs, " + Format.decimal(100 * cores / nodes, 3)
                + " % of a core per node");
        fleet.sumOverJvms(ProcessUsage::residentBytes)
                .ifPresent(bytes -> findings.addLine(Format.bytes(findings.putCount("residentBytes", bytes))
                        + " resident, " + Format.bytes(bytes / nodes) + " per node"));
        reportSockets(findings);
        fleet.awaitOneTree();
    }

    private void reportSockets(Findings findings) {
        Collection<NodeSample> samples = fleet.sample().nodes().values();
        Summary open = Summary.of(
                samples.stream().map(sample -> (double) sample.sockets().open()).toList());
        long total = findings.putCount(
                "sockets",
                samples.stream().mapToLong(sample -> sample.sockets().open()).sum());
        findings.addLine(
                "sockets per node: median " + Format.decimal(findings.putFigure("socketsMedian", open.median()), 1)
                        + ", maximum " + findings.putCount("socketsMax", (long) open.max()) + "; " + total + " in total"
                        + fleet.sumOverJvms(ProcessUsage::sockets)
                                .map(all -> ", and " + findings.putCount("processSockets", all) + " according to /proc")
                                .orElse(""));
    }
}

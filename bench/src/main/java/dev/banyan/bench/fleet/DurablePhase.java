package dev.banyan.bench.fleet;

import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.MessageCheck;
import dev.banyan.bench.harness.ProcessUsage;
import dev.banyan.server.cli.text.Format;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.ToIntFunction;

/**
 * The phase that tests durable topics. Every node subscribes under a durable name; up to half of the nodes are then
 * killed, miss messages, and must catch up after their restart. Meanwhile, the source publishes "ticks" on a plain
 * (non-durable) topic.
 */
record DurablePhase(Fleet fleet) {

    /** @throws BenchException if a node loses, repeats or reorders a message of either topic */
    void run(Findings findings) {
        List<String> all = fleet.nodes();
        List<Layout.Jvm> victims = fleet.layout().killedHalf();
        List<String> survivors = Snapshot.without(all, Layout.nodesOf(victims));
        awaitStores();
        double start = fleet.now();
        fleet.runOnAll("name", FleetMember::subscribeDurable);
        findings.addLine(findings.putCount("names", all.size()) + " durable names ready in "
                + findings.putSeconds("namesSeconds", fleet.now() - start));

        fleet.runOnAll("listen", FleetMember::subscribeTicks);
        Duration timeout = fleet.timeout();
        fleet.runOnSource("start_ticks", source -> source.startTicks(timeout));
        int tickCount;
        try {
            missAndCatchUp(victims, survivors, findings);
        } finally {
            tickCount = fleet.askSource("stop_ticks", FleetMember::stopTicks);
        }
        awaitMessages("the plain messages", survivors, FleetMember.Progress::ticks, tickCount);
        Map<String, FleetMember.Progress> progress = progress();
        long pauseMillis = survivors.stream()
                .mapToLong(node -> Objects.requireNonNull(progress.get(node)).longestPauseMillis())
                .max()
                .orElse(0);
        findings.addLine(
                findings.putCount("plainMessages", tickCount) + " plain messages meanwhile at all " + survivors.size()
                        + " nodes that stayed; the longest pause was "
                        + findings.putSeconds("plainPauseSeconds", pauseMillis / 1e3));
        fleet.sumOverJvms(ProcessUsage::residentBytes)
                .ifPresent(bytes ->
                        findings.addLine(Format.bytes(findings.putCount("residentBytes", bytes)) + " resident"));
    }

    /** Waits until all nodes know a store of the topic, as subscribing requires. A complete tree does not imply that. */
    private void awaitStores() {
        fleet.await("all nodes to know a store", _ -> {
            List<String> lacking = fleet.askAll("cores", member -> member.node.knowsStore()).entrySet().stream()
                    .filter(node -> !node.getValue())
                    .map(Map.Entry::getKey)
                    .toList();
            return lacking.isEmpty()
                    ? Optional.empty()
                    : Optional.of(lacking.size() + " do not" + Snapshot.namesClause("missing", lacking));
        });
    }

    private void missAndCatchUp(List<Layout.Jvm> victims, List<String> survivors, Findings findings) {
        fleet.kill(victims);
        fleet.awaitOneTree();
        double start = fleet.now();
        int copies = fleet.layout().stores().size();
        Duration timeout = fleet.timeout();
        fleet.runOnSource("store", source -> source.publishDurable(copies, timeout));
        findings.addLine(findings.putCount("messages", MessageCheck.MESSAGES) + " messages stored in "
                + findings.putSeconds("storeSeconds", fleet.now() - start) + " while "
                + findings.putCount("away", Layout.nodesOf(victims).size()) + " nodes were killed");
        awaitMessages("the live messages", survivors, FleetMember.Progress::stored, MessageCheck.MESSAGES);

        start = fleet.now();
        fleet.start(victims);
        double joined = fleet.awaitOneTree();
        fleet.runOnAll("name", FleetMember::subscribeDurable);
        double end = awaitMessages(
                "the missed messages", fleet.nodes(), FleetMember.Progress::stored, MessageCheck.MESSAGES);
        findings.addLine("they rejoined in " + findings.putSeconds("rejoinSeconds", joined - start)
                + ", resumed their names at once, and had all messages "
                + findings.putSeconds("catchUpSeconds", end - joined) + " later");
    }

    private Map<String, FleetMember.Progress> progress() {
        return fleet.askAll("progress", FleetMember::progress);
    }

    private double awaitMessages(
            String goal, List<String> nodes, ToIntFunction<FleetMember.Progress> count, int wanted) {
        return fleet.await(goal, _ -> {
            Map<String, FleetMember.Progress> progress = progress();
            List<String> behind = new ArrayList<>();
            for (String node : nodes) {
                FleetMember.Progress nodeProgress = Objects.requireNonNull(progress.get(node), node);
                if (!nodeProgress.violation().isEmpty()) {
                    throw new BenchException(node + " " + nodeProgress.violation());
                }
                if (count.applyAsInt(nodeProgress) < wanted) {
                    behind.add(node + " (" + count.applyAsInt(nodeProgress) + ")");
                }
            }
            return Snapshot.describeShortfall(nodes.size(), "have all", "behind", behind);
        });
    }
}

package dev.banyan.bench.fleet;

import dev.banyan.bench.live.BenchException;
import dev.banyan.bench.live.Wire;
import dev.banyan.bench.live.node.ProcessWork;
import dev.banyan.server.cli.text.Format;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.ToIntFunction;

/** Gives every node a durable name, and lets half of them miss all messages. A plain topic flows throughout. */
final class DurablePhase {
    private final Fleet fleet;
    private final Layout layout;

    DurablePhase(Fleet fleet) {
        this.fleet = fleet;
        this.layout = fleet.layout();
    }

    /** @throws BenchException if a node loses, repeats or reorders a message of either topic */
    void run(Findings findings) {
        List<String> all = fleet.nodes();
        List<Layout.Jvm> away = layout.half();
        List<String> staying = Snapshot.without(all, Layout.nodesOf(away));
        awaitStores();
        double start = fleet.now();
        fleet.askAll(Order.Kind.NAME);
        findings.state(findings.counted("names", all.size()) + " durable names ready in "
                + findings.seconds("namesSeconds", fleet.now() - start));

        fleet.askAll(Order.Kind.LISTEN);
        fleet.askSource(Order.Kind.START_TICKS, "", 0);
        int ticks;
        try {
            missAndCatchUp(away, staying, findings);
        } finally {
            ticks = fleet.askSource(Order.Kind.STOP_TICKS, Integer.class);
        }
        await("the plain messages", staying, DurableCheck.Progress::ticks, ticks);
        Map<String, DurableCheck.Progress> progress = progress();
        long pauseMillis = staying.stream()
                .mapToLong(node -> Objects.requireNonNull(progress.get(node)).longestPauseMillis())
                .max()
                .orElse(0);
        findings.state(findings.counted("plainMessages", ticks) + " plain messages meanwhile at all " + staying.size()
                + " nodes that stayed; the longest pause was "
                + findings.seconds("plainPauseSeconds", pauseMillis / 1e3));
        fleet.pids().stream()
                .flatMap(pid -> ProcessWork.residentBytes(pid).stream())
                .map(Number::longValue)
                .reduce(Long::sum)
                .ifPresent(
                        bytes -> findings.state(Format.bytes(findings.counted("residentBytes", bytes)) + " resident"));
    }

    /** A new name fails on a node that has never heard of a store, and one tree does not imply that the state has spread. */
    private void awaitStores() {
        fleet.await("all nodes to know the stores", snapshot -> {
            List<String> lacking = fleet.askAll(Order.Kind.CORES).stream()
                    .flatMap(json -> json.properties().stream())
                    .filter(node ->
                            !List.of(Wire.as(node.getValue(), String[].class)).containsAll(layout.stores()))
                    .map(Map.Entry::getKey)
                    .toList();
            return lacking.isEmpty()
                    ? Optional.empty()
                    : Optional.of(lacking.size() + " do not" + Snapshot.listed("missing", lacking));
        });
    }

    private void missAndCatchUp(List<Layout.Jvm> away, List<String> staying, Findings findings) {
        fleet.kill(away);
        fleet.awaitOneTree();
        double start = fleet.now();
        fleet.askSource(Order.Kind.STORE, "", layout.stores().size());
        findings.state(findings.counted("messages", MessageCheck.MESSAGES) + " messages stored in "
                + findings.seconds("storeSeconds", fleet.now() - start) + " while "
                + findings.counted("away", Layout.nodesOf(away).size()) + " nodes were killed");
        await("the live messages", staying, DurableCheck.Progress::stored, MessageCheck.MESSAGES);

        start = fleet.now();
        fleet.start(away);
        double joined = fleet.awaitOneTree();
        fleet.askAll(Order.Kind.NAME);
        double end = await("the missed messages", fleet.nodes(), DurableCheck.Progress::stored, MessageCheck.MESSAGES);
        findings.state("they rejoined in " + findings.seconds("rejoinSeconds", joined - start)
                + ", resumed their names at once, and had all messages "
                + findings.seconds("catchUpSeconds", end - joined) + " later");
    }

    private Map<String, DurableCheck.Progress> progress() {
        Map<String, DurableCheck.Progress> byNode = new HashMap<>();
        fleet.askAll(Order.Kind.PROGRESS)
                .forEach(json -> json.properties()
                        .forEach(node ->
                                byNode.put(node.getKey(), Wire.as(node.getValue(), DurableCheck.Progress.class))));
        return byNode;
    }

    private double await(String goal, List<String> nodes, ToIntFunction<DurableCheck.Progress> count, int wanted) {
        return fleet.await(goal, snapshot -> {
            Map<String, DurableCheck.Progress> progress = progress();
            List<String> behind = new ArrayList<>();
            for (String node : nodes) {
                DurableCheck.Progress own = Objects.requireNonNull(progress.get(node), node);
                if (!own.violation().isEmpty()) {
                    throw new BenchException(node + " " + own.violation());
                }
                if (count.applyAsInt(own) < wanted) {
                    behind.add(node + " (" + count.applyAsInt(own) + ")");
                }
            }
            return behind.isEmpty()
                    ? Optional.empty()
                    : Optional.of((nodes.size() - behind.size()) + " of " + nodes.size() + " have all"
                            + Snapshot.listed("behind", behind));
        });
    }
}

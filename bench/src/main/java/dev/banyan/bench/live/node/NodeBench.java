package dev.banyan.bench.live.node;

import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.Installation;
import dev.banyan.bench.harness.Watcher;
import dev.banyan.bench.live.Machine;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Measures a node's start time and idle resource use, for each compared system (contestant) in turn. */
public final class NodeBench {
    private final NodeBenchOptions options;
    private final Watcher watcher;
    private final Map<String, NodeCosts> costsByContestant = new LinkedHashMap<>();
    private final Map<String, CommandCost> costsByCommand = new LinkedHashMap<>();

    public NodeBench(NodeBenchOptions options, Watcher watcher) {
        this.options = options;
        this.watcher = watcher;
    }

    /**
     * Measures all contestants.
     *
     * @throws BenchException if every contestant failed
     */
    public NodeReport run() {
        Installation installation = Installation.current();
        options.contestants().forEach(contestant -> measure(contestant, installation));

        if (costsByContestant.values().stream()
                .noneMatch(costs -> costs.failures().isEmpty())) {
            throw new BenchException("all systems failed: " + describeFailures());
        }
        return new NodeReport(
                options.nodes(),
                options.settling().toMillis() / 1e3,
                options.idleTime().toMillis() / 1e3,
                costsByContestant,
                costsByCommand,
                Machine.current());
    }

    private void measure(Contestant contestant, Installation installation) {
        Optional<String> skipReason = contestant.unavailableReason();
        if (skipReason.isPresent()) {
            watcher.note(contestant.label() + " is skipped: " + skipReason.get());
            costsByContestant.put(contestant.label(), NodeCosts.failed("skipped: " + skipReason.get()));
            return;
        }
        int done = costsByContestant.size();
        try (NodeTurn turn = new NodeTurn(
                contestant,
                options,
                installation,
                activity ->
                        watcher.progress(done, options.contestants().size(), contestant.label() + ", " + activity))) {
            costsByContestant.put(contestant.label(), turn.measure());
            measureCommands(turn);
        } catch (BenchException | IOException e) {
            if (Thread.currentThread().isInterrupted()) {
                throw new BenchException("interrupted", e);
            }
            String why = e instanceof IOException ? e.toString() : String.valueOf(e.getMessage());
            watcher.note(contestant.label() + " failed: " + why);
            costsByContestant.put(contestant.label(), NodeCosts.failed(why));
        }
    }

    /** Measures the status commands. A failed command is skipped, so that the nodes' costs are still reported. */
    private void measureCommands(NodeTurn turn) throws IOException {
        for (Map.Entry<String, List<String>> command : turn.statusCommands().entrySet()) {
            try {
                costsByCommand.put(command.getKey(), CommandCost.of(options.commands(), command.getValue()));
            } catch (BenchException e) {
                if (Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                watcher.note(command.getKey() + " is skipped: " + e.getMessage());
            }
        }
    }

    private String describeFailures() {
        return costsByContestant.entrySet().stream()
                .map(each ->
                        each.getKey() + ": " + String.join("; ", each.getValue().failures()))
                .collect(Collectors.joining("; "));
    }
}

package dev.banyan.bench.chaos.check;

import dev.banyan.bench.chaos.history.Event;
import dev.banyan.bench.chaos.history.History;
import dev.banyan.bench.chaos.history.Observation.Passed;
import dev.banyan.bench.chaos.history.Observation.Switched;
import dev.banyan.bench.chaos.history.Operation;
import dev.banyan.bench.chaos.history.Operation.Deployed;
import dev.banyan.bench.chaos.history.Operation.RolledBack;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Checks that rollouts obey their canaries, batch limit and health gate ({@link Promise#D4}), by the order of the members' hook runs. */
final class WaveChecks {
    private final History history;
    private final Findings findings;
    private final Outages outages;
    private final Map<Integer, Event<Deployed>> deploysByVersion = new HashMap<>();

    /** The members that have switched to each version. The next map holds those that have passed its health gate. */
    private final Map<Integer, Set<String>> switchedByVersion = new HashMap<>();

    private final Map<Integer, Set<String>> passedByVersion = new HashMap<>();
    /** The members that have passed a health gate since their last switch. */
    private final Set<String> inService = new HashSet<>();

    /** The switches in progress that count towards a batch, by member. */
    private final Map<String, Switched> switchesInProgress = new TreeMap<>();

    WaveChecks(History history, Findings findings) {
        this.history = history;
        this.findings = findings;
        outages = new Outages(history);
        history.all(Deployed.class)
                .forEach(deploy -> deploysByVersion.put(deploy.fact().version(), deploy));
    }

    void run() {
        for (Event<?> event : history.events()) {
            if (event.fact() instanceof Switched step) {
                checkCanariesFirst(event, step);
                checkBatchLimit(event, step);
            } else if (event.fact() instanceof Passed step) {
                recordPassAndCheckHealthGate(event, step.version());
            }
        }
    }

    private void recordPassAndCheckHealthGate(Event<?> event, int version) {
        members(passedByVersion, version).add(event.node());
        inService.add(event.node());
        switchesInProgress.remove(event.node());
        Event<Deployed> deploy = deploysByVersion.get(version);
        if (deploy != null) {
            findings.always(
                    Promise.D4,
                    !deploy.fact().broken(),
                    () -> event.node() + " passed the health gate with the broken v" + version,
                    deploy,
                    event);
        }
    }

    /**
     * Checks that no member beyond the first wave switches before the canaries have passed or, without canaries, before
     * one member has. No fault excuses a violation.
     */
    private void checkCanariesFirst(Event<?> event, Switched step) {
        Event<Deployed> deploy = deploysByVersion.get(step.version());
        Set<String> members = members(switchedByVersion, step.version());
        if (deploy != null && members.add(event.node())) {
            Operation.Waves waves = deploy.fact().waves();
            int firstWave = waves.canaries() > 0 ? waves.canaries() : waves.batch();
            findings.always(
                    Promise.D4,
                    members.size() <= firstWave
                            || members(passedByVersion, step.version()).size() >= Math.max(1, waves.canaries()),
                    () -> members + " switched to v" + step.version() + " before its first wave of " + firstWave
                            + " had passed",
                    deploy,
                    event);
        }
    }

    /**
     * Checks how many members switch at once. Members that were already out of service do not count. Nor do those that
     * a fault has affected or separated from the deployer, because each side of a partition has its own limit.
     */
    private void checkBatchLimit(Event<?> event, Switched step) {
        switchesInProgress.remove(event.node());
        Optional<Event<Operation>> lastCommand = history.last(
                Operation.class,
                command -> command.start() <= event.end()
                        && (command.fact() instanceof Deployed || command.fact() instanceof RolledBack));
        if (!inService.remove(event.node()) || lastCommand.isEmpty()) {
            return;
        }
        switchesInProgress.put(event.node(), step);
        Event<Operation> command = lastCommand.get();
        List<String> batch = switchesInProgress.keySet().stream()
                .filter(member -> step.equals(switchesInProgress.get(member))
                        && !outages.directlyAffected(command.node(), member, command.start(), event.end()))
                .toList();
        int limit = batchLimit(command, step);
        findings.always(
                Promise.D4,
                batch.size() <= limit,
                () -> batch + " switched to v" + step.version() + " at once, although the limit is " + limit,
                command,
                event);
    }

    /** The command's limit if it deploys this version; else the largest limit of this or a later version so far. */
    private int batchLimit(Event<Operation> command, Switched step) {
        if (command.fact() instanceof Deployed deploy && deploy.version() == step.version()) {
            return deploy.waves().batch();
        }
        return deploysByVersion.values().stream()
                .filter(deploy ->
                        deploy.start() <= command.start() && deploy.fact().version() >= step.version())
                .mapToInt(deploy -> deploy.fact().waves().batch())
                .max()
                .orElse(0);
    }

    private static Set<String> members(Map<Integer, Set<String>> byVersion, int version) {
        return byVersion.computeIfAbsent(version, _ -> new TreeSet<>());
    }
}

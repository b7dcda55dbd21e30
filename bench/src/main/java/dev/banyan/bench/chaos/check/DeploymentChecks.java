package dev.banyan.bench.chaos.check;

import dev.banyan.bench.chaos.history.Copy;
import dev.banyan.bench.chaos.history.Event;
import dev.banyan.bench.chaos.history.History;
import dev.banyan.bench.chaos.history.Observation.HookRan;
import dev.banyan.bench.chaos.history.Observation.Read;
import dev.banyan.bench.chaos.history.Observation.Rollout;
import dev.banyan.bench.chaos.history.Observation.Target;
import dev.banyan.bench.chaos.history.Operation.Deployed;
import dev.banyan.bench.chaos.history.Operation.RolledBack;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Checks the {@link Promise}s about the run's single deployment (D1 to D3), and about the exit codes of its commands (X1). */
final class DeploymentChecks {
    /** In these states, a rollout has ended, and each member obtains its version on its own. */
    private static final Set<String> FINISHED_STATES = Set.of("SUCCEEDED", "ROLLED_BACK");

    private final History history;
    private final Findings findings;
    private final Outages outages;
    private final AllowedStates allowed;
    private final Map<Integer, Event<Deployed>> deploysByVersion = new HashMap<>();
    private final NavigableMap<String, Integer> versionsById = new TreeMap<>();
    private final Map<String, List<Event<Read>>> readsByNode;
    private final Map<String, List<Event<HookRan>>> hookRunsByNode;

    DeploymentChecks(History history, Findings findings) {
        this.history = history;
        this.findings = findings;
        outages = new Outages(history);
        allowed = new AllowedStates(history, outages);
        history.all(Deployed.class)
                .forEach(event -> deploysByVersion.put(event.fact().version(), event));
        readsByNode = history.byNode(Read.class);
        hookRunsByNode = history.byNode(HookRan.class);
    }

    void run() {
        history.all(Deployed.class).stream()
                .findFirst()
                .ifPresent(first -> run(first.fact().name()));
    }

    private void run(String name) {
        history.all(HookRan.class, hook -> hook.fact().name().equals(name))
                .forEach(hook -> versionsById.putIfAbsent(
                        hook.fact().digest(), hook.fact().version()));
        history.nodes().forEach(node -> checkRunsOnlyVersionsDeployedToIt(name, node));
        for (Event<Deployed> deploy : history.succeeded(Deployed.class)) {
            Deployed fact = deploy.fact();
            findings.always(
                    Promise.X1,
                    // Rely on the hooks, not on the report: members can become unreachable before the last query.
                    !fact.broken() && versionsById.containsValue(fact.version()),
                    () -> "deploy exited with 0, although no member runs v" + fact.version() + " successfully",
                    deploy);
            fact.current().forEach(member -> checkCurrent(deploy, name, member, fact.version()));
            for (String member : fact.targets()) {
                findings.always(
                        Promise.D2,
                        fact.current().contains(member) || allowed.mayEndWithout(deploy, member),
                        () -> "deploy succeeded without " + member + ", which no fault explains",
                        deploy);
            }
        }
        for (Event<RolledBack> rollback : history.succeeded(RolledBack.class)) {
            findings.always(
                    Promise.X1,
                    rollback.fact().reportedSuccess(),
                    () -> "rollback exited with 0, although its report does not show success",
                    rollback);
            rollback.fact()
                    .current()
                    .forEach((member, id) -> checkCurrent(rollback, name, member, versionNumberOf(id)));
        }
        for (Event<Rollout> report : history.all(Rollout.class, this::isFinishedCommandReport)) {
            report.fact()
                    .members()
                    .forEach((member, target) -> findings.always(
                            Promise.D3,
                            !history.nodes().contains(member)
                                    || allowed.mayBeInStateAfterCommand(
                                            report, member, target, versionNumberOf(target.versionId())),
                            () -> "a command left " + member + " in the state " + target + ", which no fault explains",
                            report));
        }
        checkConvergence(name);
    }

    private boolean isFinishedCommandReport(Event<Rollout> report) {
        return report.fact().ofCommand()
                && FINISHED_STATES.contains(report.fact().state());
    }

    private void checkRunsOnlyVersionsDeployedToIt(String name, String node) {
        int previous = Copy.ABSENT;
        for (Event<Read> read : reads(name, node).toList()) {
            int version = read.fact().copy().version();
            Event<Deployed> deploy = deploysByVersion.get(version);
            if (deploy != null && version != previous) {
                Event<?> cause = history.last(RolledBack.class, rollback -> rollback.overlaps(deploy.end(), read.end()))
                        .<Event<?>>map(rollback -> rollback)
                        .orElse(deploy);
                findings.always(
                        Promise.D1,
                        deploy.fact().targets().contains(node),
                        () -> node + " runs " + name + " v" + version + ", which was deployed only to "
                                + deploy.fact().selector(),
                        deploy,
                        cause,
                        read);
            }
            previous = version;
        }
    }

    /** Checks that a member reported as current had the version (D2). Another command may since have replaced it. */
    private void checkCurrent(Event<?> command, String name, String member, int version) {
        Optional<Event<Read>> before =
                reads(name, member).filter(read -> read.end() < command.start()).reduce((_, b) -> b);
        Optional<Event<Read>> after = reads(name, member)
                .filter(read -> read.start() >= command.end())
                .findFirst();
        if (after.isEmpty()) {
            return;
        }
        long from = before.map(Event::start).orElse(0L);
        long to = after.get().end();
        List<Event<HookRan>> runs = hookRunsByNode.getOrDefault(member, List.of()).stream()
                .filter(hook -> hook.fact().name().equals(name) && hook.fact().version() == version)
                .toList();
        boolean hadVersion = runs.stream().anyMatch(hook -> hook.overlaps(command.start(), to))
                || reads(name, member)
                        .anyMatch(read ->
                                read.overlaps(from, to) && read.fact().copy().version() == version);
        findings.always(
                Promise.D2,
                hadVersion && runs.stream().anyMatch(hook -> hook.start() <= to),
                () -> member + " was reported as current, but "
                        + (hadVersion ? "its hook has not run" : "has another version"),
                command,
                after.get());
    }

    private void checkConvergence(String name) {
        long healedAt = history.healedAt();
        List<Event<Rollout>> reports = history.nodes().stream()
                .flatMap(node -> history
                        .last(
                                Rollout.class,
                                report -> report.node().equals(node)
                                        && report.start() >= healedAt
                                        && !report.fact().ofCommand())
                        .stream())
                .toList();
        if (reports.isEmpty()) {
            return;
        }
        boolean deployed = !history.succeeded(Deployed.class).isEmpty();
        Event<Rollout> first = reports.getFirst();
        for (Event<Rollout> report : reports) {
            findings.eventually(
                    Promise.D3,
                    !deployed || !report.fact().generation().isEmpty(),
                    () -> report.node() + " does not know the deployment " + name,
                    report);
            findings.eventually(
                    Promise.D3,
                    report.fact().generation().equals(first.fact().generation()),
                    () -> report.node() + " and " + first.node() + " disagree about the deployment " + name,
                    first,
                    report);
        }
        if (FINISHED_STATES.contains(first.fact().state())) {
            first.fact().members().forEach((member, target) -> checkFinalState(first, member, target));
        } else if (!first.fact().generation().isEmpty()) {
            findings.eventually(
                    Promise.D3,
                    allowed.mayStayUnfinished(first),
                    () -> "the deployment " + name + " stays " + first.fact().state(),
                    first);
        }
    }

    private void checkFinalState(Event<Rollout> report, String member, Target target) {
        String name = report.fact().name();
        Optional<Event<Read>> read = reads(name, member).reduce((_, b) -> b);
        int runningVersion = read.map(event -> event.fact().copy().version()).orElse(Copy.ABSENT);
        boolean reportMatchesRead = !Set.of("CURRENT", "DRIFTED").contains(target.state())
                || runningVersion == versionNumberOf(target.versionId());
        findings.eventually(
                Promise.D3,
                !history.nodes().contains(member)
                        || (reportMatchesRead && allowed.mayStayInState(report, member, target, runningVersion)),
                () -> member + " has not reached the desired version of " + name + "; its state is " + target,
                report,
                read.isPresent() ? read.get() : report);
    }

    /** Returns the version number for an ID prefix. Reports abbreviate version IDs, whereas hooks receive the full IDs. */
    private int versionNumberOf(String abbreviatedId) {
        Map.Entry<String, Integer> entry = versionsById.ceilingEntry(abbreviatedId);
        return entry != null && !abbreviatedId.isEmpty() && entry.getKey().startsWith(abbreviatedId)
                ? entry.getValue()
                : Copy.UNKNOWN;
    }

    private Stream<Event<Read>> reads(String name, String node) {
        return readsByNode.getOrDefault(node, List.of()).stream()
                .filter(read -> read.fact().name().equals(name));
    }
}

package dev.banyan.overlay.deploy.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/**
 * Draws commands and faults for a {@link Fleet}, and has a {@link DeploymentModel} judge the result. Each command knows the earlier ones; {@link
 * DeploymentSimulation#disturb} draws concurrent commands and partitions.
 */
final class RandomOperator implements DeploymentSimulation.Observer {
    private static final int STEPS = 20;
    private static final List<String> SELECTORS =
            List.of("", "", "stage=test", "stage=live", "stage=live", "zone=a", "zone!=a", "stage=live,zone=a");
    private static final List<String> BUILDS =
            List.of("good", "good", "good", "good", "good", "good", "bad", "late", "late", "hang");

    private final Random random;
    private final Fleet fleet;
    private final DeploymentModel model;
    private final List<String> environments;
    private final boolean drains;
    private final List<String> built = new ArrayList<>();
    private final StringBuilder log = new StringBuilder();

    RandomOperator(int seed) {
        // The first numbers of consecutive seeds are similar.
        random = new Random(new Random(seed).nextLong());
        environments = random.nextInt(3) == 0 ? List.of("test", "live", "live", "edge") : List.of("");
        drains = random.nextBoolean();
        boolean migrates = random.nextInt(3) == 0;
        Set<Follower.Program> programs = EnumSet.of(Follower.Program.HOOK, Follower.Program.HEALTH_CHECK);
        if (drains) {
            programs.addAll(List.of(Follower.Program.BEFORE_SWITCH, Follower.Program.AFTER_HEALTHY));
        }
        if (migrates) {
            programs.add(Follower.Program.BEFORE_ROLLOUT);
        }
        fleet = new Fleet(random, programs);
        fleet.environment = environments.get(0);
        fleet.add("stage=test", "zone=a");
        fleet.add("stage=live", "zone=a");
        fleet.add("stage=live", "zone=b");
        // The third environment selects this zone, so that a change of labels can cause an overlap.
        fleet.add(environments.size() > 1 ? new String[] {"stage=none", "zone=c"} : anyLabels());
        model = new DeploymentModel(fleet.servers, migrates);
    }

    /** Throws an {@link AssertionError} with the course of events if the model is violated. */
    void run() {
        fleet.world.observer = this;
        try {
            for (int count = random.nextInt(6); count > 0; count--) {
                addToHistory();
            }
            for (int step = 0; step < STEPS; step++) {
                step();
            }
            settle();
        } catch (AssertionError | RuntimeException e) {
            fleet.servers.forEach(server -> note(server + " has stored " + server.installed));
            throw new AssertionError(e.getMessage() + "\n" + fleet.world.programs + log, e);
        }
    }

    private void addToHistory() {
        fleet.environment = any(environments);
        advance();
        deploy(anyBuild("good"), Fleet.batches(random.nextInt(3)));
        fleet.runUntil(45, () -> !expected().isRollingOut());
    }

    private void step() {
        fleet.environment = random.nextBoolean() ? fleet.environment : any(environments);
        advance();
        if (random.nextInt(5) < 3) {
            command(random.nextInt(12));
        } else {
            fault(any(busy().isEmpty() || random.nextBoolean() ? fleet.servers : busy()));
        }
        switch (random.nextInt(4)) {
            case 0 -> fleet.runUntil(45, () -> !expected().isRollingOut());
            case 1 -> fleet.runUntil(10, () -> !busy().isEmpty());
            default -> fleet.world.run(Duration.ofMillis(random.nextInt(any(List.of(1_000, 6_000, 25_000)))));
        }
    }

    /** The servers on which a hook is running. */
    private List<SimulatedMember> busy() {
        return fleet.servers.stream()
                .filter(server -> server.busyNanos == Machine.NEVER)
                .toList();
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private String[] anyLabels() {
        return new String[] {"stage=" + any(List.of("test", "live", "none")), "zone=" + any(List.of("a", "b", "c", "c"))
        };
    }

    private String anySelector() {
        if (fleet.ledger().head().isPresent() && random.nextBoolean()) {
            return fleet.head().selector();
        }
        if (fleet.environment.isEmpty() || random.nextInt(6) == 0) {
            return any(SELECTORS);
        }
        return fleet.environment.equals("edge")
                ? "zone=c"
                : "stage=" + fleet.environment + any(List.of("", "", ",zone=a"));
    }

    private Strategy anyStrategy() {
        int canary = random.nextInt(2);
        return new Strategy(
                        canary,
                        random.nextInt(3),
                        false,
                        anyPause(),
                        canary > 0 && random.nextInt(5) == 0,
                        false,
                        new Strategy.Gate(
                                Duration.ofSeconds(random.nextInt(2)),
                                Duration.ofSeconds(2),
                                random.nextInt(5) / 4,
                                random.nextInt(5) > 0,
                                50),
                        1)
                .withExtension(Strategy.BAKE, anyPause().toMillis());
    }

    private Duration anyPause() {
        return Duration.ofSeconds(any(List.of(0, 0, 0, 0, 5, 30)));
    }

    private String anyBuild(String kind) {
        String number = String.valueOf(100 + built.size());

        String version = switch (built.isEmpty() ? -1 : random.nextInt(10)) {
            case 0 -> any(built);
            case 1, 2 -> Machine.bytesOf(built.get(built.size() - 1)) + "+" + number;
            default -> kind + number + "+0";
        };
        built.add(version);
        // Either deployer can supply it.
        fleet.deployers.forEach(deployer -> deployer.versions.add(version));
        return version;
    }

    private DeploymentModel.Environment expected() {
        return model.in(fleet.environment);
    }

    private void advance() {
        model.advanceTo(fleet.world.nowNanos);
    }

    private void note(String event) {
        log.append('\n')
                .append(fleet.world.nowNanos / 1_000_000)
                .append(" ms: ")
                .append(event);
    }

    private void command(int choice) {
        if (choice < 5 || fleet.ledger().head().isEmpty()) {
            deploy(anyBuild(drains && random.nextInt(15) == 0 ? "stuck" : any(BUILDS)), anyStrategy());
        } else if (choice < 9) {
            rollbacks();
        } else if (choice < 11) {
            resume(any(List.of(Migration.Decision.RETRY, Migration.Decision.SKIP)));
        } else if (expected().isRollingOut()) {
            fleet.command(Commands::pause);
        } else if (fleet.command(Commands::repair)) {
            expected().repaired();
        }
    }

    private void deploy(String build, Strategy strategy) {
        String selector = anySelector();

        boolean promotes = fleet.environment.equals("live") && random.nextBoolean();
        String version = build;
        if (promotes
                ? fleet.promote("test", selector, strategy)
                : fleet.deploy(version, selector, strategy, random.nextInt(4) > 0)) {
            if (promotes) {
                version = fleet.head().intent().desired().version();
                model.in("test").promoted(version);
            }
            DeploymentModel.Order order = new DeploymentModel.Order(
                    fleet.head().id(), version, selector, strategy.gate().maxFailures(), strategy.bake());
            note(order + " in batches of " + strategy.batch());
            expected().started(order, fleet.head().lastStableSelector());
        }
    }

    private void rollbacks() {
        List<String> stable = expected().history.versions();
        Rollback.Request request = new Rollback.Request(
                !stable.isEmpty() && random.nextInt(5) == 0 ? Optional.of(any(stable)) : Optional.empty(),
                random.nextInt(4) == 0 ? Optional.of(any(SELECTORS.subList(2, SELECTORS.size()))) : Optional.empty(),
                random.nextInt(3) == 0);
        if (!rollback(request, request.scope().isEmpty())) {
            return;
        }
        if (random.nextInt(3) == 0) {
            fleet.world.run(Duration.ofMillis(random.nextInt(5_000)));
            if (random.nextBoolean()) {
                changeConsole();
            }
            rollback(request, true);
        } else if (random.nextBoolean()) {
            // Both allow for a download, and are shorter than the timeout of a hook.
            fleet.runUntil(
                    request.immediate() ? 20 : 200, () -> expected().late().isEmpty());
            assertThat(expected().late())
                    .withFailMessage("slow rollback: %s", expected().late())
                    .isEmpty();
        }
    }

    private boolean rollback(Rollback.Request request, boolean isRepeated) {
        advance();
        StableVersions before = fleet.ledger().stable();
        note(fleet.environment + " rollback " + request);
        if (!fleet.rollback(request)) {
            if (request.version().isEmpty() && request.scope().isEmpty()) {
                expected().rollbackRefused();
            }
            return false;
        }
        Generation head = fleet.head();
        if (request.version().isPresent()) {
            expected()
                    .rolledBackTo(
                            request.version().get(),
                            request.scope(),
                            head.intent().scope(),
                            head.selector());
        } else {
            expected().rolledBack(request.scope(), fleet.ledger().stable().equals(before), isRepeated, head.selector());
        }
        return true;
    }

    /** Makes a decision about the migration only if the command asks for one. */
    private void resume(Migration.Decision decision) {
        advance();
        boolean hasFailed = fleet.head().phase() == Progress.Phase.FAILED;
        boolean inMigration = fleet.head().progress().migration().state() == Migration.State.FAILED;
        if (fleet.resume(Migration.Decision.NONE)) {
            expected().resumed(hasFailed, inMigration, false);
        } else if (fleet.resume(decision)) {
            expected().resumed(hasFailed, decision == Migration.Decision.RETRY, decision == Migration.Decision.SKIP);
        }
    }

    private void changeConsole() {
        note("the deployer is killed");
        SimulatedMember killed = fleet.console;
        fleet.console = fleet.deployers.get(1 - fleet.deployers.indexOf(killed));
        fleet.start(fleet.console);
        fleet.world.pull(fleet.console, fleet.deployers);
        fleet.stop(killed);
    }

    private enum Fault {
        STOP,
        RESTART,
        START_ALL,
        LABELS,
        NEW_SERVER,
        DEPLOYER,
        OUTAGE,
        LOST_PROBE,
        HOOK,
        DRAIN,
        MIGRATION
    }

    private void fault(SimulatedMember server) {
        Fault fault = environments.size() > 1 && random.nextInt(4) == 0 ? Fault.LABELS : any(List.of(Fault.values()));
        switch (fault) {
            case STOP -> fleet.stop(server);
            case RESTART -> {
                fleet.stop(server);
                fleet.start(server);
            }
            case START_ALL -> fleet.servers.forEach(this::repair);
            case LABELS -> fleet.relabel(server, anyLabels());
            case NEW_SERVER -> fleet.add(anyLabels());
            case DEPLOYER -> changeConsole();
            case OUTAGE -> server.outageNanos = Math.min(server.outageNanos, fleet.world.nowNanos);
            case LOST_PROBE -> server.lostProbes = 1;
            case HOOK -> server.broken = !server.broken;
            case DRAIN -> server.drain = any(List.of(Machine.Hook.values()));
            case MIGRATION -> fleet.servers.forEach(one -> one.migration = any(List.of(Machine.Hook.values())));
        }
        note(fault + " " + server);
    }

    private void repair(SimulatedMember server) {
        server.broken = false;
        server.drain = Machine.Hook.WORKS;
        server.migration = Machine.Hook.WORKS;
        if (server.served && server.current.startsWith("good")) {
            server.outageNanos = Machine.NEVER;
        }
        fleet.start(server);
    }

    /** Ends the faults, and finishes or rolls back the open rollouts. */
    private void settle() {
        advance();
        note("the faults end");
        fleet.servers.forEach(this::repair);
        for (String environment : environments) {
            fleet.environment = environment;
            if (expected().isRollingOut()) {
                resume(Migration.Decision.RETRY);
                fleet.runUntil(60, () -> !fleet.console.drives(environment));
            }
            if (expected().isRollingOut()) {
                rollback(Rollback.Request.PREVIOUS, false);
            }
        }
        fleet.run(20);
        fleet.runUntil(1200, () -> model.unsettled().isEmpty());
        assertThat(model.unsettled())
                .withFailMessage(() -> String.join("; ", model.unsettled()))
                .isEmpty();
    }

    @Override
    public void written(String environment, Generation generation) {
        advance();
        Progress progress = generation.progress();
        Intent intent = generation.intent();
        note(environment + " #" + intent.number() + " " + intent.kind() + " "
                + intent.desired().version() + " '" + generation.selector() + "' " + progress.phase() + " wave "
                + progress.waves().count() + " "
                + progress.failures().stream().map(Failure::member).toList());
        if (progress.turn().step() > 0 && progress.phase() == Progress.Phase.COMPLETE) {
            model.in(environment).succeeded();
        } else if (progress.turn().step() > 0 && progress.phase() == Progress.Phase.ABORTED) {
            model.in(environment).aborted(generation.selector());
        }
    }

    @Override
    public void switching(Machine member, String version) {
        advance();
        note(member + " -> " + version);
        model.switching(member, version);
    }

    @Override
    public void migrating(String generation) {
        note("a migration starts");
        model.migrating(generation);
    }

    @Override
    public void migrated(String generation) {
        model.migrated(generation);
    }
}

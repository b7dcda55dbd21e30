package dev.banyan.overlay.deploy.core;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/** A {@link DeploymentSimulation} of labelled servers and two deployers, with the commands as an operator types them. Each returns whether it was accepted. */
final class Fleet {
    final DeploymentSimulation world;
    final List<SimulatedMember> deployers;
    final List<SimulatedMember> servers = new ArrayList<>();

    /** The node on which the operator works. */
    SimulatedMember console;

    /** The environment that the commands name. */
    String environment = "";

    Fleet(Random random, Set<Follower.Program> programs) {
        world = new DeploymentSimulation(random, programs);
        deployers = List.of(world.join(), world.join());
        deployers.forEach(deployer -> deployer.matches = false);
        deployers.forEach(deployer -> world.deployers.add(deployer.name));
        console = deployers.get(0);
    }

    /** Waves of that size without pauses, which roll back at the first failure. */
    static Strategy batches(int size) {
        return new Strategy(
                0,
                size,
                false,
                Duration.ZERO,
                false,
                false,
                new Strategy.Gate(Duration.ZERO, Duration.ofSeconds(2), 0, true, 50),
                1);
    }

    SimulatedMember add(String... labels) {
        SimulatedMember server = world.join();
        server.labels = List.of(labels);
        servers.add(server);
        return server;
    }

    void relabel(SimulatedMember server, String... labels) {
        world.pull(server, deployers);
        server.labels = List.of(labels);
        server.disturbedNanos = world.nowNanos;
        server.inWave = "";
        if (server.up) {
            server.merge();
        }
    }

    void stop(SimulatedMember node) {
        if (node.up) {
            node.crash();
            world.connect();
        }
    }

    /** A node receives the current records before it acts. */
    void start(SimulatedMember node) {
        if (!node.up) {
            world.pull(node, deployers);
            node.start();
            world.connect();
        }
    }

    void run(int seconds) {
        world.run(Duration.ofSeconds(seconds));
    }

    /** Returns whether the condition came to hold in time. */
    boolean runUntil(int secondsMax, BooleanSupplier condition) {
        for (int second = 0; second < secondsMax && !condition.getAsBoolean(); second++) {
            run(1);
        }
        return condition.getAsBoolean();
    }

    Ledger ledger() {
        return console.ledger(environment);
    }

    Generation head() {
        return ledger().head().orElseThrow();
    }

    Survey status() {
        return world.survey(console, environment);
    }

    private Survey survey(String selector) {
        return world.survey(console, environment, selector, Optional.empty());
    }

    boolean deploy(String version, String selector, Strategy strategy, boolean supersede) {
        console.versions.add(version);
        Content content = DeploymentSimulation.content(version);
        return deploy(() -> Assignment.of(selector, content, Machine.bytesOf(version)), selector, strategy, supersede);
    }

    boolean promote(String from, String selector, Strategy strategy) {
        Commands source = new Commands("app", console.name, console.ledger(from), world.survey(console, from));
        return deploy(() -> source.versionToPromote(Optional.empty()), selector, strategy, false);
    }

    private boolean deploy(Supplier<Assignment> origin, String selector, Strategy strategy, boolean supersede) {
        return world.command(console, environment, survey(selector), (commands, stamp) -> {
            commands.selectorCheck(selector).requireNoOverlap(console.ledgersExcept(environment));
            Assignment build = origin.get();
            return commands.deploy(
                    stamp,
                    Assignment.of(selector, build.content(), build.fingerprint()),
                    List.of(),
                    strategy,
                    supersede);
        });
    }

    boolean rollback(Rollback.Request request) {
        Survey survey =
                world.survey(console, environment, request.scope().orElse(head().selector()), head().revertedScope());
        return world.command(console, environment, survey, (commands, stamp) -> commands.rollback(stamp, request));
    }

    boolean resume(Migration.Decision decision) {
        return command(commands -> commands.resume(false, decision));
    }

    boolean command(Function<Commands, Generation> command) {
        return world.command(console, environment, status(), (commands, stamp) -> command.apply(commands));
    }
}

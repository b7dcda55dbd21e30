package dev.banyan.overlay.deploy.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;

/** One random rollout whose three deployers crash, restart, freeze and are cut off. No operator intervenes. */
final class UnattendedRollout implements DeploymentSimulation.Observer {
    private static final int FAULTS = 8;

    /** A wave, and the driver that has started it. */
    private record Wave(Progress.Turn turn, int number, MemberHashes members) {}

    private final Random random;
    private final Fleet fleet;
    private final List<SimulatedMember> deployers;
    private final String version;
    private final Strategy strategy;
    private final List<Wave> waves = new ArrayList<>();
    private final StringBuilder log = new StringBuilder();
    private boolean wasTakenOver;

    UnattendedRollout(int seed) {
        // The first numbers of consecutive seeds are similar.
        random = new Random(new Random(seed).nextLong());
        fleet = new Fleet(random, EnumSet.allOf(Follower.Program.class));
        SimulatedMember third = fleet.world.join();
        third.matches = false;
        fleet.world.deployers.add(third.name);
        deployers = List.copyOf(fleet.world.members);
        for (int count = 2 + random.nextInt(5); count > 0; count--) {
            fleet.add("role=web");
        }
        version = any(List.of("good2", "good2", "bad", "late"));
        int canary = random.nextInt(2);
        strategy = new Strategy(
                        canary,
                        random.nextInt(3),
                        false,
                        Duration.ofSeconds(random.nextInt(2) * 5L),
                        canary > 0 && random.nextInt(4) == 0,
                        false,
                        new Strategy.Gate(
                                Duration.ZERO, Duration.ofSeconds(2), 0, true, any(List.of(50, 50, 50, 20, 80))),
                        1)
                .withExtension(Strategy.BAKE, version.equals("late") ? 30_000 : 0);
    }

    /** Returns whether a deployer has taken over. Throws an {@link AssertionError} with the course of events if a guarantee is violated. */
    boolean run() {
        fleet.deploy("good1", "role=web", Fleet.batches(0), false);
        assertThat(fleet.runUntil(60, () -> fleet.head().phase().isFinal())).isTrue();
        fleet.run(2);
        fleet.world.observer = this;
        try {
            assertThat(fleet.deploy(version, "role=web", strategy, false)).isTrue();
            fleet.run(1);
            for (int count = 0; count < FAULTS && !hasEnded(); count++) {
                fleet.world.run(Duration.ofMillis(random.nextInt(any(List.of(4_000, 12_000, 50_000)))));
                fault();
            }
            heal();
            assertOutcome();
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError(e.getMessage() + "\n" + version + " " + strategy + log, e);
        }
        return wasTakenOver;
    }

    private boolean hasEnded() {
        return deployers.stream()
                .allMatch(node -> node.ledger.head().orElseThrow().phase().isFinal());
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private void fault() {
        SimulatedMember node = deployers.stream()
                .filter(one -> one.drives("") && random.nextInt(4) > 0)
                .findFirst()
                .orElseGet(() -> any(deployers));
        switch (random.nextInt(7)) {
            case 0, 1 -> node.crash();
            case 2 -> deployers.stream().filter(one -> !one.up).forEach(SimulatedMember::start);
            case 3 -> {
                node.frozen = node.up;
                node.side = 2 + deployers.indexOf(node);
            }
            case 4, 5 -> reconnect(2);
            default -> reconnect(1);
        }
        fleet.world.connect();
        note(fleet.world.members.stream()
                .map(member -> !member.up ? "down" : member.frozen ? "frozen" : String.valueOf(member.side))
                .toList());
    }

    private void reconnect(int sides) {
        for (SimulatedMember member : fleet.world.members) {
            member.frozen = false;
            member.side = random.nextInt(sides);
        }
    }

    /** Leaves the crashed deployers down, except for one if no other is running. */
    private void heal() {
        reconnect(1);
        fleet.console = deployers.stream().filter(node -> node.up).findFirst().orElseGet(() -> any(deployers));
        if (!fleet.console.up) {
            fleet.console.start();
        }
        fleet.world.connect();
        note("healed");
        fleet.run(5);
        fleet.runUntil(400, () -> fleet.head().phase().isFinal() || isHeld());
        fleet.run(5);
    }

    private boolean isHeld() {
        return fleet.head().phase() == Progress.Phase.HELD && version.equals("good2") && fleet.console.drives("");
    }

    private void assertOutcome() {
        assertThat(fleet.servers).flatMap(server -> server.migrations).doesNotHaveDuplicates();
        assertThat(fleet.servers)
                .allSatisfy(server ->
                        assertThat(server.hookRuns).filteredOn(version::equals).hasSizeLessThan(2));
        if (strategy.manual() || (version.equals("bad") && strategy.canary() > 0)) {
            assertThat(fleet.servers)
                    .filteredOn(server -> server.hookRuns.contains(version))
                    .hasSizeLessThan(2);
        }
        Progress progress = fleet.head().progress();
        // A member that was cut off during its migration leaves a decision that only an operator can make.
        if (progress.phase() == Progress.Phase.HELD || progress.migration().state() == Migration.State.UNKNOWN) {
            assertThat(progress.phase() != Progress.Phase.HELD || version.equals("good2"))
                    .isTrue();
            return;
        }
        assertThat(progress.phase()).matches(Progress.Phase::isFinal);
        String stable = progress.phase() == Progress.Phase.COMPLETE
                ? fleet.head().intent().desired().version()
                : "good1";
        assertThat(stable).startsWith("good");
        fleet.runUntil(200, () -> fleet.servers.stream().allMatch(server -> server.current.equals(stable)));
        assertThat(fleet.servers).extracting(server -> server.current).containsOnly(stable);
    }

    private void note(Object event) {
        log.append('\n')
                .append(fleet.world.nowNanos / 1_000_000)
                .append(" ms: ")
                .append(event);
    }

    @Override
    public void written(String environment, Generation generation) {
        Progress progress = generation.progress();
        note(progress.turn() + " " + progress.phase() + " wave "
                + progress.waves().count() + " " + progress.migration().state() + " " + progress.failures());
        wasTakenOver |= progress.turn().isTakeover();
        Generation before =
                fleet.world.member(progress.turn().driver()).ledger.head().orElseThrow();
        if (before.id().equals(generation.id())
                && progress.waves().count() > before.progress().waves().count()) {
            waves.add(new Wave(
                    progress.turn(), progress.waves().count(), progress.waves().open()));
        }
    }

    /** No member obeys a wave that a driver has started after one of its successor. */
    @Override
    public void admitted(SimulatedMember member, Generation head) {
        note(member.name + " activates");
        Progress progress = head.progress();
        List<Wave> earlier = waves.stream()
                .takeWhile(wave -> wave.number() != progress.waves().count()
                        || !wave.members().equals(progress.waves().open()))
                .toList();
        Progress.Turn turn = waves.get(earlier.size()).turn();
        assertThat(earlier)
                .as("the waves before the one that admits %s", member.name)
                .allMatch(wave -> Progress.Turn.DRIVER_ORDER.compare(wave.turn(), turn) <= 0);
    }
}

package dev.banyan.overlay.deploy.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.Cases;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class DeploymentSimulationTest {
    private static final int[] SEEDS = Cases.seeds("banyan.deployments", 10_000);

    private static Strategy strategy(int canary, int batch) {
        return new Strategy(
                canary,
                batch,
                false,
                Duration.ZERO,
                false,
                false,
                new Strategy.Gate(Duration.ZERO, Duration.ofSeconds(2), 0, true, 50),
                1);
    }

    private static DeploymentSimulation deployed(int seed, int size) {
        DeploymentSimulation world = new DeploymentSimulation(seed, size);
        assertThat(world.deploy(world.members.get(0), "good-old", strategy(0, 0), false))
                .isTrue();
        world.run(Duration.ofMinutes(1));
        return world;
    }

    private static Generation head(SimulatedMember member) {
        return member.ledger.head().orElseThrow();
    }

    private static void runUntil(DeploymentSimulation world, BooleanSupplier condition) {
        for (int step = 0; !condition.getAsBoolean(); step++) {
            assertThat(step).as("steps").isLessThan(10_000);
            world.run(Duration.ofMillis(50));
        }
    }

    @Test
    @Tag("long")
    void allTargetsConvergeAfterCrashesPartitionsAndCompetingCommands() {
        int deployed = 0;
        for (int seed : SEEDS) {
            try {
                DeploymentSimulation world = seed % 2 == 0 ? deployed(seed, 7) : new DeploymentSimulation(seed, 5);
                for (int step = 0; step < 24; step++) {
                    world.disturb();
                    world.run(Duration.ofMillis(world.random.nextInt(step % 6 == 5 ? 45_000 : 8_000)));
                }
                world.heal();
                deployed += world.assertConverged() ? 1 : 0;
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
        assertThat(deployed).as("runs that end with a deployed version").isGreaterThan(SEEDS.length / 2);
    }

    @Test
    @Tag("long")
    void membersRunWhatTheModelAllowsWhateverTheOperatorTypes() {
        Cases.forEach(SEEDS, seed -> new RandomOperator(seed).run());
    }

    @Test
    void aRollbackToAVersionThatWasDeployedTwiceRestoresTheLaterDeployment() {
        new RandomOperator(5937).run();
    }

    @Test
    void aBadVersionReachesOnlyTheCanary() {
        for (int seed : Cases.seeds(80)) {
            DeploymentSimulation world = deployed(seed, 12);
            world.deploy(world.members.get(0), "bad", strategy(1, 3), false);
            world.run(Duration.ofMinutes(2));
            assertThat(world.members)
                    .filteredOn(member -> member.hookRuns.contains("bad"))
                    .singleElement()
                    .satisfies(canary -> assertThat(canary.hookRuns).containsExactly("good-old", "bad", "good-old"));
            assertThat(world.assertConverged()).isTrue();
        }
    }

    @Test
    void aResumedRolloutSkipsNoMemberAndRepeatsNoHook() {
        for (int seed : Cases.seeds(80)) {
            DeploymentSimulation world = deployed(seed, 10);
            SimulatedMember successor = world.members.get(1);
            world.deploy(world.members.get(0), "good-new", strategy(1, 2), false);
            runUntil(
                    world,
                    () -> head(successor).progress().waves().count() == 2
                            && head(successor).intent().number() == 2);
            world.members.get(0).crash();
            world.connect();
            world.run(Duration.ofSeconds(seed % 20));
            world.command(successor, (commands, stamp) -> commands.resume(false, Migration.Decision.NONE));
            world.run(Duration.ofMinutes(3));
            assertThat(head(successor).phase()).isEqualTo(Progress.Phase.COMPLETE);
            assertThat(world.members.subList(1, 10))
                    .allSatisfy(member -> assertThat(member.hookRuns).containsExactly("good-old", "good-new"));
        }
    }

    @Test
    void aCanaryThatFallsSilentFailsTheRollout() {
        DeploymentSimulation world = deployed(1, 6);
        world.deploy(world.members.get(0), "good-new", strategy(1, 2), false);
        runUntil(world, () -> world.members.stream().anyMatch(member -> !member.inWave.isEmpty()));
        world.members.stream().filter(member -> !member.inWave.isEmpty()).forEach(SimulatedMember::crash);
        world.run(Duration.ofMinutes(1));
        assertThat(head(world.members.get(0)).phase()).isEqualTo(Progress.Phase.ABORTED);
        assertThat(head(world.members.get(0)).progress().failures())
                .singleElement()
                .satisfies(failure -> assertThat(failure.detail()).contains("stopped responding"));
        world.heal();
        assertThat(world.assertConverged()).isTrue();
    }

    @Test
    void aDeployerThatIsCutOffWaitsAndLosesToARollback() {
        DeploymentSimulation world = deployed(2, 7);
        SimulatedMember cutOff = world.members.get(1);
        world.deploy(world.members.get(0), "good-second", strategy(0, 0), false);
        world.run(Duration.ofMinutes(1));
        cutOff.side = 1;
        world.connect();
        assertThat(world.deploy(cutOff, "good-third", strategy(0, 0), false)).isTrue();
        world.run(Duration.ofMinutes(10));
        assertThat(head(cutOff).phase()).isEqualTo(Progress.Phase.UNREACHABLE);
        assertThat(world.deploy(cutOff, "good-fourth", strategy(0, 0), true)).isFalse();
        world.command(world.members.get(0), (commands, stamp) -> commands.rollback(stamp, Rollback.Request.PREVIOUS));
        world.heal();
        world.assertConverged();
        assertThat(cutOff.hookRuns).containsExactly("good-old", "good-second", "good-old");
    }

    @Test
    @Tag("long")
    void membersThatReturnTogetherCatchUpInBatches() {
        for (int seed : Cases.seeds(80)) {
            DeploymentSimulation world = deployed(seed, 14);
            List<SimulatedMember> late = world.members.subList(8, 14);
            late.forEach(SimulatedMember::crash);
            world.deploy(world.members.get(0), "good-new", strategy(0, 2), false);
            world.run(Duration.ofMinutes(2));
            late.forEach(SimulatedMember::start);
            world.connect();
            runUntil(world, () -> {
                assertThat(late)
                        .filteredOn(member -> member.installed.orElseThrow().outcome() == Installed.Outcome.PENDING)
                        .hasSizeLessThanOrEqualTo(2);
                return late.stream().allMatch(member -> member.current.equals("good-new"));
            });
        }
    }

    @Test
    void anAbortInTheLastWaveReturnsTheHealthyMembersInBatches() {
        DeploymentSimulation world = deployed(9, 10);
        List<SimulatedMember> healthy = world.members.subList(1, 9);
        SimulatedMember operator = world.members.get(0);
        world.members.get(9).broken = true;
        world.deploy(operator, "good-new", strategy(0, 2), false);
        runUntil(world, () -> head(operator).phase() == Progress.Phase.ABORTED);
        assertThat(healthy)
                .filteredOn(member -> member.current.equals("good-new"))
                .hasSizeGreaterThan(4);

        runUntil(world, () -> {
            assertThat(healthy)
                    .filteredOn(member -> member.installed
                            .orElseThrow()
                            .matches(DeploymentSimulation.content("good-old"), Installed.Outcome.PENDING))
                    .hasSizeLessThanOrEqualTo(2);
            return healthy.stream().allMatch(member -> member.current.equals("good-old"));
        });
    }

    @Test
    void aMemberThatFailsWhileCatchingUpTriesAgainLater() {
        DeploymentSimulation world = deployed(10, 5);
        SimulatedMember newcomer = world.join();
        newcomer.broken = true;
        world.run(Duration.ofSeconds(50));
        assertThat(newcomer.follower.report(newcomer.now()).state()).isEqualTo(Report.State.FAILED);

        newcomer.broken = false;
        world.run(Duration.ofMinutes(2));

        assertThat(newcomer.follower.report(newcomer.now()).state()).isEqualTo(Report.State.CURRENT);
        assertThat(newcomer.hookRuns).hasSize(2);
    }

    @Test
    void aRollbackUsesAModifiedCopyIfNoIntactOneIsOffered() {
        DeploymentSimulation world = deployed(11, 4);
        world.deploy(world.members.get(0), "good-new", strategy(0, 0), false);
        world.run(Duration.ofMinutes(1));
        world.members.forEach(member -> member.versions.remove("good-old"));
        world.members.forEach(member -> member.modified.add("good-old"));

        world.command(world.members.get(0), (commands, stamp) -> commands.rollback(stamp, Rollback.Request.PREVIOUS));
        world.run(Duration.ofSeconds(25));

        assertThat(world.members.subList(1, 4)).allMatch(member -> member.current.equals("good-old"));
    }

    @Test
    void aMemberThatJoinsDuringARolloutGetsTheStableVersionFirst() {
        DeploymentSimulation world = deployed(3, 5);
        SimulatedMember operator = world.members.get(0);
        world.deploy(operator, "good-new", strategy(1, 1), false);
        world.command(operator, (commands, stamp) -> commands.pause());
        SimulatedMember newcomer = world.join();
        world.run(Duration.ofMinutes(1));
        assertThat(newcomer.hookRuns).containsExactly("good-old");
        world.heal();
        assertThat(newcomer.hookRuns).containsExactly("good-old", "good-new");
    }

    @Test
    void aRecordThatBecomesVoidDoesNotChangeWhatRuns() {
        DeploymentSimulation world = deployed(4, 5);
        world.deploy(world.members.get(1), "good-new", strategy(0, 0), false);
        world.run(Duration.ofMinutes(1));
        dropAndRestart(world, "n01");
        assertThat(world.members.subList(1, 5)).allMatch(member -> member.current.equals("good-new"));
        world.deploy(world.members.get(0), "good-fixed", strategy(1, 0), false);
        world.run(Duration.ofMinutes(1));
        assertThat(world.members.subList(1, 5)).allMatch(member -> member.current.equals("good-fixed"));
    }

    @Test
    void droppingADeployerDoesNotReviveARemovalThatIsOlderThanTheHistory() {
        DeploymentSimulation world = deployed(5, 5);
        world.command(world.members.get(0), (commands, stamp) -> commands.remove(stamp, true));
        for (int number = 0; number <= Ledger.GENERATIONS_MAX; number++) {
            world.run(Duration.ofMinutes(1));
            world.deploy(world.members.get(1), "good-" + number, strategy(0, 0), false);
        }
        world.run(Duration.ofMinutes(1));

        dropAndRestart(world, "n01");

        assertThat(world.members.subList(1, 5))
                .allMatch(member -> member.current.equals("good-" + Ledger.GENERATIONS_MAX));
    }

    @Test
    void droppingADeployerDoesNotReviveWhatItRemoved() {
        DeploymentSimulation world = deployed(6, 5);
        world.command(world.members.get(1), (commands, stamp) -> commands.remove(stamp, false));
        world.run(Duration.ofMinutes(1));

        dropAndRestart(world, "n01");

        assertThat(world.members).allMatch(member -> member.installed.isEmpty());
    }

    @Test
    void aRolloutThatAVoidedOneHadSupersededCannotSucceed() {
        DeploymentSimulation world = deployed(7, 5);
        SimulatedMember operator = world.members.get(0);
        world.deploy(operator, "good-paused", strategy(1, 1), false);
        world.command(operator, (commands, stamp) -> commands.pause());
        world.run(Duration.ofMinutes(1));
        world.deploy(world.members.get(1), "good-voided", strategy(0, 0), true);
        world.run(Duration.ofMinutes(1));
        dropAndRestart(world, "n01");

        world.command(operator, (commands, stamp) -> commands.resume(false, Migration.Decision.NONE));
        world.run(Duration.ofMinutes(1));

        assertThat(head(operator).phase()).isEqualTo(Progress.Phase.ABORTED);
    }

    private static void dropAndRestart(DeploymentSimulation world, String author) {
        world.members.forEach(SimulatedMember::crash);
        world.members.forEach(member -> member.records.remove(author));
        world.members.forEach(SimulatedMember::start);
        world.connect();
        world.run(Duration.ofMinutes(5));
    }

    @Test
    void manualPromotionHoldsEvenIfAllTargetsAreCanaries() {
        DeploymentSimulation world = deployed(8, 3);
        SimulatedMember operator = world.members.get(0);
        world.deploy(
                operator,
                "good-new",
                new Strategy(
                        2, 0, false, Duration.ZERO, true, false, strategy(0, 0).gate(), 1),
                false);
        world.run(Duration.ofMinutes(2));
        assertThat(head(operator).phase()).isEqualTo(Progress.Phase.HELD);

        world.heal();

        assertThat(head(operator).phase()).isEqualTo(Progress.Phase.COMPLETE);
    }
}

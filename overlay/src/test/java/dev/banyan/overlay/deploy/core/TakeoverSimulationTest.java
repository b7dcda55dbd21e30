package dev.banyan.overlay.deploy.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.tree.Cases;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class TakeoverSimulationTest extends FleetScenario {
    private final SimulatedMember driver = fleet.deployers.get(0);
    private final SimulatedMember standby = fleet.deployers.get(1);

    @BeforeEach
    void deployAStableVersion() {
        deploy("good1", LIVE);
    }

    private void killTheDriver() {
        fleet.run(1);
        fleet.stop(driver);
        fleet.console = standby;
    }

    /** Cuts these nodes off from all others; none ends the partition. */
    private void separate(SimulatedMember... nodes) {
        fleet.world.members.forEach(member -> member.side = 0);
        Stream.of(nodes).forEach(node -> node.side = 1);
        fleet.world.connect();
    }

    private static Progress progress(SimulatedMember node) {
        return node.ledger.head().orElseThrow().progress();
    }

    private Commands commandsOfTheStandby() {
        return new Commands("app", standby.name, standby.ledger, fleet.world.survey(standby, ""));
    }

    @Test
    @Tag("long")
    void rolloutsEndWithoutAnOperatorOrConflictingWavesWhateverHappensToTheDeployers() {
        int[] seeds = Cases.seeds("banyan.takeovers", 2_000);
        AtomicInteger takeovers = new AtomicInteger();
        Cases.forEach(seeds, seed -> takeovers.addAndGet(new UnattendedRollout(seed).run() ? 1 : 0));
        assertThat(takeovers).as("runs with a takeover").hasValueGreaterThanOrEqualTo(seeds.length / 4);
    }

    @Test
    void aRestartedDriverResumesItsBakeTime() {
        fleet.stop(standby);
        start("late", LIVE, Fleet.batches(0).withExtension(Strategy.BAKE, 40_000));
        awaitServing(third, "late");
        fleet.stop(driver);
        fleet.start(driver);
        fleet.run(6);
        assertThat(driver.drives("")).isTrue();
        await(Progress.Phase.ABORTED);
        fleet.run(30);
        assertAllServe("good1");
    }

    @Test
    void aFailingCanaryIsRolledBackAfterItsDriverHasDied() {
        start("late", LIVE, canary(60, false));
        awaitServing(first, "late");
        killTheDriver();
        fleet.run(60);
        assertThat(reachedBy("late")).containsExactly(first);
        assertAllServe("good1");
    }

    @Test
    void aSuccessorWaitsForTheBoundAndRepeatsNeitherTheMigrationNorAHook() {
        start("good2", LIVE, Fleet.batches(1));
        await(() -> first.migrations.contains("good2"));
        killTheDriver();
        fleet.world.run(Standby.TAKEOVER_DELAY);
        assertThat(progress(standby).turn().driver()).isEqualTo(driver.name);
        await(Progress.Phase.COMPLETE);
        assertThat(progress(standby).turn().driver()).isEqualTo(standby.name);
        assertThat(fleet.servers).flatMap(server -> server.migrations).containsExactly("good1", "good2");
        assertThat(fleet.servers).allMatch(server -> server.hookRuns.equals(List.of("good1", "good2")));
    }

    @Test
    void aVersionThatOnlyTheDeadDriverHeldIsWithdrawn() {
        start("good2", LIVE, Fleet.batches(1));
        driver.versions.remove("good2");
        killTheDriver();
        await(Progress.Phase.ABORTED);
        assertAllServe("good1");
    }

    @Test
    void aHeldRolloutStaysHeldAndIsStillWatched() {
        start("good2", LIVE, canary(0, true));
        await(Progress.Phase.HELD);
        killTheDriver();
        fleet.run(120);
        assertThat(fleet.head().phase()).isEqualTo(Progress.Phase.HELD);
        assertThat(reachedBy("good2")).containsExactly(first);
        breakService(first);
        await(Progress.Phase.ABORTED);
    }

    @Test
    void aPauseWinsAgainstAConcurrentTakeover() {
        start("good2", LIVE, canary(120, false));
        awaitServing(first, "good2");
        separate(driver);
        assertThat(fleet.command(Commands::pause)).isTrue();
        await(() -> standby.drives(""));
        separate();
        killTheDriver();
        fleet.run(300);
        assertThat(fleet.head().phase()).isEqualTo(Progress.Phase.PAUSED);
        assertThat(reachedBy("good2")).containsExactly(first);
    }

    @Test
    void aDeployerInAMinorityDoesNotTakeOver() {
        start("good2", LIVE, canary(60, false));
        awaitServing(first, "good2");
        separate(standby, third);
        fleet.run(120);
        assertThat(progress(standby).turn().driver()).isEqualTo(driver.name);
        assertThat(progress(driver).phase()).isEqualTo(Progress.Phase.COMPLETE);
    }

    @Test
    void halfOfTheTargetsAllowNoWaveButTheRollbackOfAFailedCanary() {
        SimulatedMember fourth = fleet.add(LIVE);
        awaitServing(fourth, "good1");
        start("good2", LIVE, canary(30, false));
        awaitServing(first, "good2");
        killTheDriver();
        separate(third, fourth);
        fleet.run(120);
        assertThat(progress(standby).turn().driver()).isEqualTo(driver.name);
        assertThatThrownBy(() -> commandsOfTheStandby().requireDeployable(LIVE, Fleet.batches(1), false))
                .hasMessageContaining("too few targets respond for a takeover")
                .hasMessageNotContaining("wait");

        breakService(first);
        await(Progress.Phase.ABORTED);
        awaitServing(first, "good1");
    }

    @Test
    void aDriverThatIsCutOffDoesNotAbortWhatItsSuccessorCompletes() {
        start("good2", LIVE, Fleet.batches(0));
        await(() -> first.drained);
        separate(driver);
        fleet.run(120);
        assertThat(progress(standby).phase()).isEqualTo(Progress.Phase.COMPLETE);
        separate();
        fleet.run(60);
        assertThat(progress(driver).phase()).isEqualTo(Progress.Phase.COMPLETE);
        assertAllServe("good2");
    }

    @Test
    void aDeployerWithAStaleLedgerDoesNotReviveAFinishedRollout() {
        start("good2", LIVE, canary(5, false));
        awaitServing(first, "good2");
        separate(standby);
        await(Progress.Phase.COMPLETE);
        fleet.run(2);
        fleet.stop(driver);
        fleet.run(2);
        // Queries pass, but no record arrives.
        standby.side = 0;
        fleet.run(120);
        assertThat(progress(standby).phase()).isEqualTo(Progress.Phase.RUNNING);
        assertThat(standby.drives("")).isFalse();
    }

    @Test
    void aNewDeploymentIsNotToldToWaitForADeadDriver() {
        start("good2", LIVE, canary(5, false));
        awaitServing(first, "good2");
        killTheDriver();
        assertThatThrownBy(() -> commandsOfTheStandby().requireDeployable(LIVE, Fleet.batches(1), false))
                .hasMessageContaining("has lost its driver " + driver.name + "; try again when another deployer");
        await(Progress.Phase.COMPLETE);
        assertThat(fleet.deploy("good3", LIVE, Fleet.batches(1), false)).isTrue();
    }
}

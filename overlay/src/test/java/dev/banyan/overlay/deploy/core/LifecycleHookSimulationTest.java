package dev.banyan.overlay.deploy.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LifecycleHookSimulationTest extends FleetScenario {
    @BeforeEach
    void deployAStableVersion() {
        deploy("good1", LIVE);
    }

    private void startMigration() {
        start("good2", LIVE, Fleet.batches(1));
        await(() -> first.migrations.contains("good2"));
    }

    @Test
    void aFailedDrainLeavesTheOldVersionInService() {
        first.drain = Machine.Hook.FAILS;
        start("good2", LIVE, Fleet.batches(1));
        await(Progress.Phase.ABORTED);
        fleet.run(20);
        assertThat(first.hookRuns).containsExactly("good1");
        assertAllServe("good1");
    }

    @Test
    void aRollbackIgnoresAFailedOrHangingDrain() {
        deploy("good2", LIVE);
        first.drain = Machine.Hook.FAILS;
        second.drain = Machine.Hook.HANGS;
        rollback(Rollback.Request.PREVIOUS, 70);
        assertAllServe("good1");
    }

    @Test
    void aMemberThatRestartsDrainedAndDeselectedReturnsToService() {
        start("good2", LIVE, Fleet.batches(1));
        await(() -> first.drained);
        fleet.stop(first);
        deploy("good3", "zone=b");
        fleet.start(first);
        awaitServing(first, "good1");
    }

    @Test
    void aMemberThatRestartsDrainedServesWhileItWaitsForContent() {
        start("good2", LIVE, Fleet.batches(1));
        await(() -> first.drained);
        fleet.stop(first);
        deploy("good3", LIVE);
        fleet.world.members.forEach(member -> member.versions.remove("good3"));
        fleet.start(first);
        awaitServing(first, "good1");
    }

    @Test
    void anImmediateRollbackLetsAMemberWithoutAnEarlierVersionFinishItsHook() {
        SimulatedMember added = fleet.add(TEST);
        start("good2", "", Fleet.batches(0));
        await(() -> added.current.equals("good2"));
        rollback(NOW, 0);
        fleet.world.pull(added, fleet.deployers);
        awaitServing(added, "good2");
    }

    @Test
    void theMigrationRunsOnceIfTheDriverIsKilled() {
        startMigration();
        fleet.stop(fleet.console);
        fleet.console = fleet.deployers.get(1);
        assertThat(fleet.resume(Migration.Decision.NONE)).isTrue();
        await(Progress.Phase.COMPLETE);
        assertThat(fleet.servers).flatMap(server -> server.migrations).containsExactly("good1", "good2");
    }

    @Test
    void anUnknownOutcomeOfTheMigrationPausesUntilTheOperatorDecides() {
        startMigration();
        fleet.stop(first);
        fleet.start(first);
        await(Progress.Phase.PAUSED);
        assertThat(fleet.resume(Migration.Decision.NONE)).isFalse();
        fleet.run(120);
        assertAllServe("good1");
        assertThat(first.migrations).containsExactly("good1", "good2");
        assertThat(fleet.resume(Migration.Decision.RETRY)).isTrue();
        await(Progress.Phase.COMPLETE);
        assertThat(first.migrations).containsExactly("good1", "good2", "good2");
    }

    @Test
    void aFailedMigrationSwitchesNobody() {
        first.migration = Machine.Hook.FAILS;
        startMigration();
        await(Progress.Phase.ABORTED);
        assertThat(reachedBy("good2")).isEmpty();
    }

    @Test
    void aRollbackLetsTheMigrationRun() {
        first.migration = Machine.Hook.HANGS;
        startMigration();
        rollback(NOW, 60);
        assertThat(fleet.status().membersWith(Report.Flag.MIGRATING)).containsExactly(first.name);
        assertAllServe("good1");
    }

    @Test
    void aRolloutWhoseMigrationMayBeRunningIsNotSuperseded() {
        startMigration();
        fleet.stop(first);
        await(Progress.Phase.PAUSED);

        assertThatThrownBy(() -> new Commands("app", fleet.console.name, fleet.console.ledger, fleet.status())
                        .requireDeployable(LIVE, Fleet.batches(1), true))
                .hasMessageContaining("may still be running on " + first.name);
    }
}

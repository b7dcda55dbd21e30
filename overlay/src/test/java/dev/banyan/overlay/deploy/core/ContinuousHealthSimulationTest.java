package dev.banyan.overlay.deploy.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class ContinuousHealthSimulationTest extends FleetScenario {
    @BeforeEach
    void deployAStableVersion() {
        deploy("good1", LIVE);
    }

    @Test
    void aCanaryThatCrashesDuringTheIntervalStopsTheRollout() {
        start("late", LIVE, canary(30, false));
        await(Progress.Phase.ABORTED);
        fleet.run(20);
        assertThat(reachedBy("late")).containsExactly(first);
        assertAllServe("good1");
    }

    @Test
    void aCanaryWhoseNodeDiesDuringTheIntervalStopsTheRollout() {
        start("good2", LIVE, canary(20, false));
        awaitServing(first, "good2");
        fleet.run(5);
        fleet.stop(first);
        await(Progress.Phase.ABORTED);
        assertThat(reachedBy("good2")).containsExactly(first);
    }

    @Test
    void wavesTakeUnhealthyMembersFirst() {
        breakService(first);
        breakService(third);
        start("bad", LIVE, Fleet.batches(2));
        await(Progress.Phase.ABORTED);
        assertThat(reachedBy("bad")).containsExactly(first, third);
    }

    @Test
    void aCrashDuringTheBakeTimeRollsBack() {
        start("late", LIVE, Fleet.batches(0).withExtension(Strategy.BAKE, 40_000));
        await(Progress.Phase.ABORTED);
        fleet.run(20);
        assertThat(reachedBy("late")).hasSize(3);
        assertAllServe("good1");
    }

    @Test
    void aCrashDuringAManualHoldRollsBack() {
        start("late", LIVE, canary(0, true));
        await(Progress.Phase.HELD);
        await(Progress.Phase.ABORTED);
        assertThat(reachedBy("late")).containsExactly(first);
    }

    @Test
    void anOutageWithoutADriverCountsAfterTheResumption() {
        start("good2", LIVE, canary(0, true));
        await(Progress.Phase.HELD);
        fleet.stop(fleet.console);
        breakService(first);
        fleet.run(10);
        first.outageNanos = Machine.NEVER;
        fleet.start(fleet.console);
        fleet.resume(Migration.Decision.NONE);
        await(Progress.Phase.ABORTED);
    }

    @Test
    void aMemberThatFallsSilentWhileAnotherIsAwaitedPreventsSuccess() {
        fleet.add(LIVE, "zone=a");
        start("good2", LIVE, Fleet.batches(0).withExtension(Strategy.BAKE, 10_000));
        fleet.servers.forEach(server -> awaitServing(server, "good2"));
        fleet.run(5);
        fleet.stop(first);
        fleet.run(12);
        fleet.stop(second);
        fleet.run(10);
        fleet.start(first);
        await(Progress.Phase.ABORTED);
    }

    @Test
    void aSingleFailedProbeIsNoOutage() {
        start("good2", LIVE, canary(30, false));
        awaitServing(first, "good2");
        for (int round = 0; round < 5; round++) {
            first.lostProbes = 1;
            fleet.run(4);
            assertThat(first.lostProbes).isZero();
        }
        await(Progress.Phase.COMPLETE);
    }

    @Test
    void anOfflineMemberThatHasNotSwitchedFailsNothing() {
        fleet.stop(third);
        start("good2", LIVE, canary(45, false));
        await(Progress.Phase.COMPLETE);
    }

    @Test
    void anOutageAfterTheRolloutIsReportedAndTriggersNothing() {
        Generation finished = fleet.head();
        breakService(second);
        fleet.run(600);
        assertThat(fleet.status().membersWith(Report.Flag.UNHEALTHY)).containsExactly(second.name);
        assertThat(fleet.head()).isEqualTo(finished);
        assertThat(second.hookRuns).containsExactly("good1");
        second.outageNanos = Machine.NEVER;
        fleet.run(15);
        assertThat(fleet.status().membersIn(Report.State.CURRENT)).hasSize(3);
    }
}

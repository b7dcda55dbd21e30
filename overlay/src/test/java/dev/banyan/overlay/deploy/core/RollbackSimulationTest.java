package dev.banyan.overlay.deploy.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RollbackSimulationTest extends FleetScenario {
    @Test
    void brokenVersionsThatSupersedeEachOtherTakeDownOneMember() {
        deploy("good1", LIVE);
        Strategy.Gate pauses = new Strategy.Gate(Duration.ZERO, Duration.ofSeconds(2), 0, false, 50);
        for (String version : List.of("bad1", "bad2", "bad3")) {
            start(version, LIVE, new Strategy(0, 1, false, Duration.ZERO, false, false, pauses, 1));
            await(Progress.Phase.FAILED);
            assertThat(running()).containsExactly(version, "good1", "good1");
        }
        rollback(Rollback.Request.PREVIOUS, 15);
        assertAllServe("good1");
    }

    @Test
    void aDownloadThatOutlastsItsGenerationCountsWhenTheVersionIsNeededAgain() {
        deploy("good1", LIVE);
        start("good2", LIVE, Fleet.batches(1));
        await(() -> need(first, "good2") == SupplyPlan.Need.RECEIVING);
        start("good3", LIVE, Fleet.batches(1));
        fleet.world.pull(first, fleet.deployers);
        assertThat(first.follower.downloads().lacking()).doesNotContain(DeploymentSimulation.content("good2"));
        start("good2", LIVE, Fleet.batches(1));
        fleet.world.pull(first, fleet.deployers);

        assertThat(need(first, "good2")).isEqualTo(SupplyPlan.Need.RECEIVING);
        await(Progress.Phase.COMPLETE);
        assertThat(running()).containsOnly("good2");
    }

    private static SupplyPlan.Need need(SimulatedMember server, String version) {
        return server.follower
                .downloads()
                .demand(server.now(), DeploymentSimulation.content(version))
                .orElse(SupplyPlan.Demand.NONE)
                .need();
    }

    @Test
    void endsAHangingHookAfterItsGracePeriod() {
        deploy("good1", LIVE);
        start("hang", LIVE, Fleet.batches(1));
        await(() -> first.current.equals("hang"));
        rollback(Rollback.Request.PREVIOUS, 9);
        assertThat(first.current).isEqualTo("hang");
        fleet.run(2);
        assertThat(first.current).isEqualTo("good1");
    }

    @Test
    void anImmediateRollbackWaitsForNoHookBatchOrDrain() {
        deploy("good1", LIVE);
        deploy("good2", LIVE);
        start("hang", LIVE, Fleet.batches(1));
        await(() -> first.current.equals("hang"));
        fleet.servers.forEach(server -> server.drain = Machine.Hook.HANGS);
        rollback(new Rollback.Request(Optional.of("good1"), Optional.empty(), true), 2);
        assertThat(running()).containsOnly("good1");
    }

    @Test
    void goesFurtherBackOnlyAfterTheLastRollbackHasFinished() {
        List.of("good1", "good2", "good3").forEach(version -> deploy(version, LIVE));
        rollback(Rollback.Request.PREVIOUS, 0);
        await(() -> running().contains("good2"));
        rollback(Rollback.Request.PREVIOUS, 60);
        assertAllServe("good2");
        rollback(Rollback.Request.PREVIOUS, 60);
        assertAllServe("good1");
    }

    @Test
    void aRepeatedRollbackOfSomeMembersGoesBackOnce() {
        deploy("good1", "");
        deploy("good2", "");
        deploy("good3", LIVE);
        rollback(where("zone=b"), 2);
        rollback(where("zone=b"), 60);
        assertThat(running()).containsExactly("good3", "good2", "good2");
    }

    @Test
    void aMemberWithoutTheDeploymentDoesNotKeepARollbackUnfinished() {
        fleet.add(TEST, "zone=b");
        List.of("good1", "good2", "good3").forEach(version -> deploy(version, LIVE));
        rollback(where("zone=b"), 60);
        rollback(where("zone=b"), 60);
        assertThat(running()).containsExactly("good3", "good1", "good1", "");
    }

    @Test
    void aRepetitionDoesNotSlowDownAnImmediateRollback() {
        deploy("good1", LIVE);
        deploy("good2", LIVE);
        first.broken = true;
        rollback(NOW, 10);
        rollback(Rollback.Request.PREVIOUS, 0);
        assertThat(fleet.head().intent().isImmediate()).isTrue();
    }

    @Test
    void aRepairAfterAnImmediateRollbackDrainsOneMemberAtATime() {
        deploy("good1", LIVE);
        deploy("good2", LIVE);
        rollback(NOW, 20);
        fleet.servers.forEach(server -> server.current = "good2");
        fleet.servers.forEach(server -> server.drain = Machine.Hook.HANGS);
        fleet.command(Commands::repair);
        fleet.run(10);
        assertThat(fleet.servers).filteredOn(server -> server.drained).hasSize(1);
    }

    @Test
    void repetitionsForAStrandedMemberDoNotDisplaceTheHistory() {
        deploy("good1", "zone=b");
        start("bad", LIVE, Fleet.batches(0));
        await(Progress.Phase.ABORTED);
        rollback(Rollback.Request.PREVIOUS, 30);
        Generation rollback = fleet.head();
        rollback(Rollback.Request.PREVIOUS, 30);
        assertThat(fleet.status().membersWith(Report.Flag.STRANDED)).containsExactly(first.name);
        assertThat(fleet.head()).isEqualTo(rollback);
    }

    @Test
    void aStrandedMemberThatLaterDeploymentsLeftOutDoesNotHoldUpTheirRollbacks() {
        start("bad", "zone=a", Fleet.batches(0));
        await(Progress.Phase.ABORTED);
        List.of("good1", "good2", "good3").forEach(version -> deploy(version, "zone=b"));

        rollback(Rollback.Request.PREVIOUS, 30);
        assertThat(fleet.status().targets()).containsOnlyKeys(second.name, third.name);
        rollback(Rollback.Request.PREVIOUS, 30);
        assertThat(running()).containsExactly("bad", "good1", "good1");
    }

    @Test
    void refusesMorePartialRollbacksThanItCanRecord() {
        deploy("good1", LIVE);
        deploy("good2", LIVE);
        for (int host = 0; host < Assignment.EXCEPTIONS_MAX; host++) {
            rollback(where(LIVE + ",host=" + host), 5);
        }
        assertThat(fleet.rollback(where(LIVE + ",host=last"))).isFalse();
        rollback(where(LIVE), 60);
        assertAllServe("good1");
    }

    @Test
    void unhealthyMembersReturnAtOnce() {
        deploy("good1", LIVE);
        deploy("good2", LIVE);
        fleet.servers.forEach(this::breakService);
        fleet.servers.forEach(server -> server.drain = Machine.Hook.HANGS);
        fleet.run(15);
        rollback(Rollback.Request.PREVIOUS, 2);
        assertThat(running()).containsOnly("good1");
    }

    @Test
    void skipsAVersionThatWasRolledBack() {
        deploy("good1", LIVE);
        deploy("good2", LIVE);
        rollback(Rollback.Request.PREVIOUS, 60);
        deploy("good3", LIVE);
        rollback(Rollback.Request.PREVIOUS, 60);
        assertAllServe("good1");
    }

    @Test
    void skipsAVersionWithTheSameBytes() {
        List.of("good1", "good2+1", "good2+2").forEach(version -> deploy(version, LIVE));
        rollback(Rollback.Request.PREVIOUS, 60);
        assertAllServe("good1");
    }

    @Test
    void aNewServerGetsTheNextVersionIfNobodyHasTheStableOne() {
        deploy("good1", LIVE);
        fleet.world.members.forEach(member -> member.versions.clear());
        SimulatedMember added = fleet.add(LIVE, "zone=a");
        fleet.run(150);
        assertThat(fleet.status().membersIn(Report.State.WAITING)).containsExactly(added.name);
        deploy("good2", LIVE);
        assertAllServe("good2");
    }

    @Test
    void aFailedFirstDeploymentOfANewClusterRestoresWhatRanBefore() {
        deploy("good1", LIVE);
        fleet.world.members.forEach(fleet::stop);
        fleet.world.members.forEach(member -> member.records.clear());
        fleet.world.members.forEach(fleet::start);
        start("bad", LIVE, Fleet.batches(1));
        await(Progress.Phase.ABORTED);
        fleet.run(20);
        assertThat(first.hookRuns).containsExactly("good1", "bad", "good1");
        assertAllServe("good1");
    }

    @Test
    void aMemberThatChangesItsEnvironmentKeepsItsVersionUntilItsWave() {
        for (String stage : List.of("one", "two")) {
            fleet.environment = stage;
            fleet.relabel(first, "stage=" + stage);
            deploy("good-" + stage, "stage=" + stage);
        }
        fleet.environment = "live";
        fleet.relabel(first, LIVE);
        long lastHookNanos = first.busyNanos;
        start("good-live", LIVE, Fleet.batches(1));
        fleet.command(Commands::pause);
        fleet.run(30);
        assertThat(first.hookRuns).containsExactly("good-one", "good-two");
        assertThat(first.busyNanos).isEqualTo(lastHookNanos);
    }

    @Test
    void aMemberInTwoEnvironmentsSwitchesOnlyToUndoItsOwnDeployment() {
        fleet.add(TEST, "zone=c");
        fleet.environment = "edge";
        deploy("good-edge", "zone=c");
        fleet.environment = "live";
        assertThat(fleet.deploy("good1", "zone!=a", Fleet.batches(0), false)).isFalse();
        deploy("good1", LIVE);
        deploy("good2", LIVE);
        fleet.relabel(first, LIVE, "zone=c");
        assertThat(fleet.status().membersWith(Report.Flag.OVERLAP)).containsExactly(first.name);
        rollback(Rollback.Request.PREVIOUS, 60);
        fleet.stop(first);
        deploy("good3", LIVE);
        fleet.start(first);
        fleet.run(60);
        assertThat(running()).containsExactly("good1", "good3", "good3", "good-edge");
    }

    @Test
    void aMemberThatHasLostItsStateLeavesABrokenVersionAfterTheSelectorHasChanged() {
        deploy("good1", LIVE);
        start("bad2", LIVE, Fleet.batches(1));
        await(() -> first.current.equals("bad2"));
        fleet.stop(first);
        await(Progress.Phase.ABORTED);
        deploy("good3", "zone=b");

        first.stored = inferredState(first);
        fleet.start(first);

        awaitServing(first, "good1");
        assertThat(running()).containsExactly("good1", "good3", "good3");
    }

    @Test
    void aDroppedMemberThatHasLostItsStateActivatesNothing() {
        deploy("good1", LIVE);
        deploy("good2", "zone=b");

        assertThat(inferredState(first)).isEqualTo(Follower.Stored.NONE);
    }

    private Follower.Stored inferredState(SimulatedMember server) {
        Environments followed = new Environments(
                new TreeMap<>(Map.of("", fleet.ledger())), selector -> Machine.selects(selector, server.labels));
        return Follower.Stored.inferred(
                server.name, followed, server.installed.orElseThrow().content()::equals);
    }
}

package dev.banyan.overlay.deploy.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class FormerHistorySimulationTest extends FleetScenario {
    private void deployed(String version, String selector) {
        write(Intent.Kind.DEPLOY, version, selector, Progress.Phase.COMPLETE);
    }

    /** Adds a generation in format 1, whose stable version is the last one of any selector. A rollback must be to the first version. */
    private void write(Intent.Kind kind, String version, String selector, Progress.Phase phase) {
        Optional<Generation> last = fleet.ledger().head();
        long number = last.map(head -> head.intent().number()).orElse(0L) + 1;
        Intent intent = new Intent(
                number,
                "former" + number,
                kind,
                fleet.console.name,
                0,
                "",
                selector,
                DeploymentSimulation.content(version),
                last.filter(head -> kind == Intent.Kind.DEPLOY).flatMap(Generation::lastStable),
                last.map(Generation::lastStableSelector).orElse(selector),
                Fleet.batches(0),
                Optional.empty());
        Progress progress = new Progress(
                new Progress.Turn(1, fleet.console.name, 0),
                phase,
                0,
                false,
                Waves.none(0),
                Targets.NONE,
                List.of(),
                Migration.UNSUPPORTED);
        fleet.console.versions.add(version);
        fleet.command(commands -> new Generation(intent, progress));
        fleet.run(20);
    }

    @Test
    void aRollbackSkipsVersionsOfOtherSelectors() {
        fleet.add(TEST);
        deployed("good1", LIVE);
        deployed("good-experiment", TEST);
        deployed("good2", LIVE);
        rollback(Rollback.Request.PREVIOUS, 30);
        assertThat(running()).containsExactly("good1", "good1", "good1", "good-experiment");
    }

    @Test
    void aFailedDeploymentRestoresEachMembersOwnVersion() {
        fleet.add(TEST);
        deployed("good1", LIVE);
        deployed("good-experiment", TEST);
        start("bad", "", Fleet.batches(0));
        await(Progress.Phase.ABORTED);
        fleet.run(30);
        assertThat(running()).containsExactly("good1", "good1", "good1", "good-experiment");
    }

    @Test
    void versionsThatWereAbortedOrRolledBackStayWithdrawn() {
        deployed("good1", LIVE);
        deployed("good2", LIVE);
        write(Intent.Kind.ROLLBACK, "good1", LIVE, Progress.Phase.COMPLETE);
        write(Intent.Kind.DEPLOY, "bad", LIVE, Progress.Phase.ABORTED);
        deployed("good3", LIVE);
        rollback(Rollback.Request.PREVIOUS, 30);
        assertAllServe("good1");
        assertThat(fleet.rollback(Rollback.Request.PREVIOUS)).isFalse();
    }

    @Test
    @Tag("long")
    void bothReleasesCanTakeTurnsBeyondTheLengthOfTheHistory() {
        for (int number = 0; number <= Ledger.GENERATIONS_MAX; number++) {
            deployed("good" + number, LIVE);
        }
        deploy("good-current", LIVE);
        deployed("good-former", LIVE);
        rollback(Rollback.Request.PREVIOUS, 30);
        assertAllServe("good-current");
        rollback(Rollback.Request.PREVIOUS, 30);
        assertAllServe("good" + Ledger.GENERATIONS_MAX);
    }
}

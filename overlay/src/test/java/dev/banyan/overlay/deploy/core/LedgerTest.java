package dev.banyan.overlay.deploy.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LedgerTest {
    private static final Content CONTENT = new Content("m", "d", 1, false, "", List.of());
    private static final Strategy STRATEGY = new Strategy(
            0, 0, false, Duration.ZERO, false, false, new Strategy.Gate(Duration.ZERO, Duration.ZERO, 0, true, 50), 1);

    private static Generation generation(long number, String id, Intent.Kind kind, Progress.Phase phase, int epoch) {
        return new Generation(
                new Intent(
                        number, id, kind, "ci", 0, "", "", CONTENT, Optional.empty(), "", STRATEGY, Optional.empty()),
                new Progress(
                        new Progress.Turn(epoch, "ci", 0),
                        phase,
                        0,
                        false,
                        Waves.none(0),
                        Targets.NONE,
                        List.of(),
                        Migration.UNSUPPORTED));
    }

    private static void assertWins(Generation winner, Generation loser) {
        assertThat(Ledger.EMPTY.with(winner).with(loser).head()).contains(winner);
        assertThat(Ledger.EMPTY.with(loser).with(winner).head()).contains(winner);
    }

    @ParameterizedTest
    @CsvSource({"ROLLBACK, DEPLOY", "REMOVE, DEPLOY", "REMOVE, ROLLBACK", "PURGE, REMOVE"})
    void amongConcurrentCommandsTheKindDecidesBeforeTheId(Intent.Kind winner, Intent.Kind loser) {
        assertWins(
                generation(2, "a", winner, Progress.Phase.COMPLETE, 1),
                generation(2, "z", loser, Progress.Phase.COMPLETE, 1));
    }

    @Test
    void aFinishedDeploymentBeatsAConcurrentUnfinishedOne() {
        assertWins(
                generation(2, "a", Intent.Kind.DEPLOY, Progress.Phase.COMPLETE, 1),
                generation(2, "z", Intent.Kind.DEPLOY, Progress.Phase.RUNNING, 1));
    }

    @Test
    void aDeploymentThatKnowsARemovalFollowsIt() {
        assertWins(
                generation(3, "a", Intent.Kind.DEPLOY, Progress.Phase.RUNNING, 1),
                generation(2, "z", Intent.Kind.PURGE, Progress.Phase.COMPLETE, 1));
    }

    @Test
    void anAbortBeatsTheSuccessThatALaterDriverHasRecorded() {
        assertWins(
                generation(2, "a", Intent.Kind.DEPLOY, Progress.Phase.ABORTED, 1),
                generation(2, "a", Intent.Kind.DEPLOY, Progress.Phase.COMPLETE, 2));
    }

    @Test
    void aPauseFencesTheEarlierDriver() {
        assertWins(
                generation(2, "a", Intent.Kind.DEPLOY, Progress.Phase.PAUSED, 2),
                generation(2, "a", Intent.Kind.DEPLOY, Progress.Phase.RUNNING, 1));
    }

    @Test
    void failedDeploymentsDoNotDisplaceEarlierStableVersions() {
        Ledger ledger = Ledger.EMPTY;
        List<String> versions = List.of("one", "two", "three", "bad", "worse");
        for (int index = 0; index < versions.size(); index++) {
            Intent intent = new Intent(
                    index,
                    "id" + index,
                    Intent.Kind.DEPLOY,
                    "ci",
                    0,
                    "",
                    "",
                    DeploymentSimulation.content(versions.get(index)),
                    ledger.head().flatMap(Generation::lastStable),
                    "",
                    STRATEGY,
                    Optional.empty());
            ledger = ledger.with(new Generation(
                    intent,
                    generation(
                                    index,
                                    "",
                                    intent.kind(),
                                    index < 3 ? Progress.Phase.COMPLETE : Progress.Phase.ABORTED,
                                    1)
                            .progress()));
        }

        assertThat(ledger.retainedVersions())
                .extracting(Content::version)
                .containsExactlyInAnyOrder("worse", "three", "two");
    }
}

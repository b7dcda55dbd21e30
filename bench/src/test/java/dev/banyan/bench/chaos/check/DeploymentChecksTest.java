package dev.banyan.bench.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.bench.chaos.history.FaultKind;
import dev.banyan.bench.chaos.history.Incident.Cause;
import dev.banyan.bench.chaos.history.Observation;
import dev.banyan.bench.chaos.history.Operation;
import dev.banyan.bench.chaos.history.Result;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DeploymentChecksTest extends ConstructedHistory {
    private void deploy(int version, Operation.Waves waves, boolean broken) {
        add(
                "a",
                new Operation.Deployed(
                        "shop",
                        version,
                        "all",
                        NODES,
                        waves,
                        broken,
                        broken ? Result.failure("failed") : Result.SUCCESS,
                        broken ? List.of() : NODES));
        NODES.forEach(node -> activate(node, version));
    }

    private void rolledBack(String state, int version, boolean ofCommand) {
        add(
                "a",
                new Observation.Rollout(
                        "shop",
                        "generation",
                        "ROLLED_BACK",
                        Map.of("b", new Observation.Target(state, "id" + version, "")),
                        ofCommand));
    }

    private void switchTogether(int version, boolean rollback) {
        NODES.forEach(node -> add(node, new Observation.Switched(version, rollback)));
        NODES.forEach(node -> add(node, new Observation.Passed(version)));
    }

    private void switchInTurn(int version) {
        for (String node : NODES) {
            add(node, new Observation.Switched(version, false));
            add(node, new Observation.Passed(version));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"FAILED", "DRIFTED", "UNCHANGED", "CURRENT", "REFUSED", "A_FUTURE_STATE"})
    void aMemberMustNotStayOnTheBrokenVersionAfterARollback(String state) {
        deploy(1, TOGETHER, false);
        deploy(2, TOGETHER, true);
        heal();
        rolledBack(state, 2, false);
        assertThat(violated()).containsExactly(Promise.D3);

        activate("b", 1);
        rolledBack("CURRENT", 1, false);
        assertThat(violated()).isEmpty();
    }

    @Test
    void aLaterDeploymentDoesNotHideAFailedRollback() {
        deploy(1, TOGETHER, false);
        deploy(2, TOGETHER, true);
        rolledBack("FAILED", 2, true);
        deploy(3, TOGETHER, false);

        assertThat(violated()).containsExactly(Promise.D3);
    }

    @Test
    void aRolloutMustNotStayPausedAfterItsDriverWasKilled() {
        deploy(1, TOGETHER, false);
        add(
                "a",
                new Operation.Deployed(
                        "shop", 2, "all", NODES, TOGETHER, false, Result.failure("no response"), List.of()));
        stop("a", Cause.SIGKILL);
        heal();
        add("b", new Observation.Rollout("shop", "generation", "PAUSED", Map.of(), false));

        assertThat(violated()).contains(Promise.D3);
    }

    @Test
    void aMemberWithoutAStableVersionMayKeepTheBrokenOne() {
        deploy(1, TOGETHER, true);
        heal();
        rolledBack("FAILED", 1, false);

        assertThat(violated()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"PAUSE, 0, true", "PAUSE, 60, false", "CLOCK_JUMP, 0, false"})
    void anOfflineMemberNeedsAnOutageDuringTheCommand(FaultKind kind, int secondsEarlier, boolean explains) {
        deploy(1, TOGETHER, false);
        fault(kind, "b", 10);
        now += secondsEarlier * 1_000L;
        rolledBack("OFFLINE", 1, true);

        assertThat(violated()).isEqualTo(explains ? List.of() : List.of(Promise.D3));
    }

    @Test
    void noMemberSwitchesBeforeTheCanaryHasPassed() {
        deploy(1, new Operation.Waves(1, 2), false);
        switchInTurn(1);
        assertThat(violated()).isEmpty();

        deploy(2, new Operation.Waves(1, 2), false);
        switchTogether(2, false);
        assertThat(violated()).containsExactly(Promise.D4);
    }

    @Test
    void aRollbackKeepsToTheBatchLimit() {
        for (int version = 1; version <= 2; version++) {
            deploy(version, new Operation.Waves(0, 1), false);
            switchInTurn(version);
        }
        add("a", new Operation.RolledBack("shop", Result.SUCCESS, true, Map.of()));
        switchTogether(1, true);

        assertThat(violated()).containsExactly(Promise.D4);
    }

    @Test
    void aBrokenVersionMustNotPassTheHealthGate() {
        deploy(1, TOGETHER, true);
        switchTogether(1, false);

        assertThat(violated()).containsExactly(Promise.D4);
    }
}

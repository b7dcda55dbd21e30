package dev.banyan.bench.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.bench.options.Parsed;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class DistributeReportTest {
    private static DistributeReport report(
            Map<Contestant, List<DistributeTurn>> turns, Map<Contestant, List<KillTurn>> killTurns) {
        DistributeOptions options = Parsed.options(
                DistributeOptions.class,
                "--members 2 --rate 8mbit --kill 1 --size 1000000 --runs 1 --warm-ups 0 --contestants "
                        + turns.keySet().stream().map(Contestant::label).collect(Collectors.joining(",")));
        return DistributeReport.of(options, Map.of(Contestant.BANYAN, taking(7)), turns, killTurns);
    }

    private static List<DistributeTurn> taking(double seconds) {
        return List.of(new DistributeTurn(List.of(1.0, seconds), 1, 1, 1, true, List.of()));
    }

    private static List<KillTurn> disturbed(double seconds) {
        return List.of(new KillTurn(List.of(seconds), List.of(1.0)));
    }

    @Test
    void comparesEdgeNodesWithCoreNodesAndEachWithItsOwnUndisturbedRuns() {
        DistributeReport report = report(
                Map.of(Contestant.BANYAN, taking(2), Contestant.EDGE, taking(2.5)),
                Map.of(Contestant.BANYAN, disturbed(3), Contestant.EDGE, disturbed(5)));

        assertThat(report.own().seconds()).isEqualTo(2);
        assertThat(report.peers()).containsOnlyKeys("edge");
        assertThat(report.edgeToCore()).isEqualTo(1.25);
        assertThat(report.killed().ratioToUndisturbed()).isEqualTo(1.5);
        assertThat(report.edgeKilled().ratioToUndisturbed()).isEqualTo(2);
    }

    @Test
    void hasNoRatioWithoutCoreNodes() {
        DistributeReport report = report(Map.of(Contestant.EDGE, taking(2)), Map.of());

        assertThat(report.own()).isNull();
        assertThat(report.edgeToCore()).isNull();
    }

    @Test
    void reportsFreshNodesBesideWarmOnes() {
        DistributeReport report = report(Map.of(Contestant.BANYAN, taking(2), Contestant.CHAIN, taking(3)), Map.of());

        assertThat(report.own().seconds()).isEqualTo(2);
        assertThat(report.own().fresh().seconds()).isEqualTo(7);
        assertThat(report.peers().get("chain").fresh()).isNull();
    }
}

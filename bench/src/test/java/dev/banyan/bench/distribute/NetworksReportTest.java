package dev.banyan.bench.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.bench.distribute.NetworksOptions.Tool;
import dev.banyan.bench.live.Summary;
import dev.banyan.sim.NetworkShape;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NetworksReportTest {
    private static NetworksReport.Network network(double banyanSeconds, double starSeconds) {
        return NetworksReport.Network.of(
                NetworkShape.equal(), Map.of("banyan", result(banyanSeconds), "star", result(starSeconds)));
    }

    private static NetworksReport.Result result(double seconds) {
        return new NetworksReport.Result(seconds, seconds >= 24, seconds / 12, 1, null, List.of(), 0.5, 1, 0);
    }

    @Test
    void theSummaryComparesToolsOnTheSameNetwork() {
        Map<String, NetworksReport.Overall> summary = NetworksReport.of(
                        List.of(Tool.BANYAN, Tool.STAR),
                        false,
                        List.of(network(12, 24), network(15, 12), network(18, 18)))
                .summary();

        assertThat(summary.get("banyan"))
                .isEqualTo(new NetworksReport.Overall(new Summary(1.25, 1, 1.5, 3), 0, null, Map.of("star", 1.25)));
        assertThat(summary.get("star").overCount()).isOne();
    }
}

package dev.banyan.tree.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class NetworkTest {
    private static final long MILLI = 1_000_000;

    @Test
    void forgetsPairsWhoseDatagramsHaveArrivedAndKeepsTheOthersInOrder() {
        Network network = new Network(
                SimSettings.DEFAULTS.withJitterMax(Duration.ofMillis(50)),
                (_, _) -> MILLI,
                new SplittableRandom(1),
                new SimMetrics(new SimCategories(List.of("all"), _ -> 0), new Timeline()));
        long previous = 0;
        for (int node = 2; node < 20_000; node++) {
            network.datagramArrival(node * MILLI, 0, node);
            long arrival = network.datagramArrival(node * MILLI, 0, 1);
            assertThat(arrival).isGreaterThanOrEqualTo(previous);
            previous = arrival;
        }

        assertThat(network.lastArrivalNanos).hasSizeLessThan(2_000);
    }
}

package dev.banyan.bench.harness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.config.BitRate;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class HostNetworkTest {
    private static final BitRate RATE = new BitRate(100_000_000);

    @Test
    void nothingStandsBelowTheQueueThatBoundsTheRate() {
        List<List<String>> queues = HostNetwork.qdiscs(RATE, Duration.ofMillis(20));
        assertThat(queues).hasSize(2);
        assertThat(queues.get(0)).startsWith("root", "handle", "1:", "netem", "delay", "20.000ms");
        assertThat(queues.get(1)).startsWith("parent", "1:1").contains("tbf").endsWith("latency", "100ms");
    }

    @Test
    void withoutADelayThereIsOnlyTheRate() {
        assertThat(HostNetwork.qdiscs(RATE, Duration.ZERO))
                .singleElement()
                .satisfies(queue -> assertThat(queue).startsWith("root").contains("tbf"));
    }
}

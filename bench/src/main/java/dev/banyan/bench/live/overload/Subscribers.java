package dev.banyan.bench.live.overload;

import dev.banyan.bench.harness.EmbeddedNode;
import dev.banyan.bench.harness.Parallel;
import dev.banyan.overlay.SlowPolicy;
import dev.banyan.overlay.SubscribeOptions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/** Many subscribing nodes in one worker, whose listeners can be slowed down. */
final class Subscribers {
    /**
     * The number of nodes that start at once. Every membership change costs work on all nodes, so starting them one by one
     * is slowest. If all nodes start at once, they time out.
     */
    private static final int START_BATCH_SIZE = 10;

    private volatile long delayNanos;

    /** Starts nodes that join through a seed's control address, and subscribes each to the benchmark's topic. */
    void start(String namePrefix, int count, String seedAddress, SlowPolicy policy) {
        Map<String, Object> settings = Map.of(
                "banyan.seed-nodes",
                List.of(seedAddress),
                "banyan.light",
                true,
                "banyan.link.shared",
                true,
                "banyan.tree.fan-out",
                0);
        for (int first = 0; first < count; first += START_BATCH_SIZE) {
            Parallel.forEach(
                    IntStream.range(first, Math.min(count, first + START_BATCH_SIZE))
                            .boxed()
                            .toList(),
                    number -> {
                        EmbeddedNode node = new EmbeddedNode(namePrefix + "-" + number, settings);
                        node.join();
                        node.listen(
                                SubscribeOptions.latest().withSlowPolicy(policy),
                                _ -> LockSupport.parkNanos(delayNanos));
                    });
        }
    }

    /** Sets the time that a listener takes for each message. */
    void setDelay(long nanos) {
        delayNanos = nanos;
    }
}

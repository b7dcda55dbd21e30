package dev.banyan.bench.live.overload;

import dev.banyan.bench.harness.EmbeddedNode;
import dev.banyan.bench.live.LoadPublisher;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The measured node, which publishes as fast as it can and samples the memory of its process. */
final class OverloadedNode {
    /**
     * @param published the number of messages published since the start
     * @param peak the peak memory use since the previous sample
     */
    record Sample(long published, MemoryWatch.Peak peak) {}

    final EmbeddedNode node;
    private @Nullable LoadPublisher publisher;
    private final MemoryWatch memory = new MemoryWatch();

    OverloadedNode(int fanOut) {
        node = new EmbeddedNode("publisher", Map.of("banyan.tree.fan-out", fanOut, "banyan.tree.root-preference", 1));
        node.join();
    }

    /** Waits for the subscribers, and starts publishing. */
    void flood(int subscribers, int sizeBytes) {
        publisher = new LoadPublisher(node.topic().publisher());
        publisher.awaitSubscribers(subscribers);
        publisher.flood(sizeBytes);
    }

    Sample sample() {
        return new Sample(Objects.requireNonNull(publisher, "not flooding").published(), memory.takePeak());
    }
}

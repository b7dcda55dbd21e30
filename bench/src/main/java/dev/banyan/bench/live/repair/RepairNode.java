package dev.banyan.bench.live.repair;

import dev.banyan.bench.harness.Await;
import dev.banyan.bench.harness.EmbeddedNode;
import dev.banyan.bench.live.MessageLayout;
import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.SubscribeOptions;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A node of the repair benchmark. It either publishes and requests receipts, or records when messages arrive. */
final class RepairNode {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(10);

    final EmbeddedNode node;
    final Arrivals arrivals = new Arrivals();
    private @Nullable ConfirmedPublisher publisher;

    RepairNode(String name, Map<String, Object> settings) {
        node = new EmbeddedNode(name, settings);
    }

    void subscribe() {
        node.listen(SubscribeOptions.latest(), delivery -> {
            if (delivery instanceof Delivery.Message<byte[]> message) {
                arrivals.arrived(MessageLayout.number(ByteBuffer.wrap(message.value()), 0), System.nanoTime());
            }
        });
    }

    /** Waits as {@link #awaitReached} does, and returns the subscriber's counts, even after a timeout. */
    Arrivals.State drain(long endNumber) {
        awaitReached(endNumber, DRAIN_TIMEOUT);
        return arrivals.state(endNumber);
    }

    /** Returns whether the message before {@code endNumber}, or a later one, arrives in time. */
    boolean awaitReached(long endNumber, Duration timeout) {
        return Await.until(timeout, POLL_INTERVAL, () -> arrivals.hasReached(endNumber));
    }

    ConfirmedPublisher publisher() {
        if (publisher == null) {
            publisher = new ConfirmedPublisher(node.topic());
        }
        return publisher;
    }
}

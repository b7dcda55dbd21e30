package dev.banyan.bench.fleet;

import dev.banyan.bench.harness.MessageCheck;
import dev.banyan.bench.harness.NodeHandle;
import dev.banyan.bench.harness.Parallel;
import dev.banyan.bench.harness.Pause;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A node of the fleet, with the state of its subscriptions. Not thread-safe. */
final class FleetMember {
    static final String DURABLE_TOPIC = "fleet.stored";

    /** The plain (non-durable) topic, whose messages are called ticks. */
    private static final String TICK_TOPIC = "fleet.ticks";

    private static final Duration TICK_INTERVAL = Duration.ofMillis(200);

    /**
     * The messages that the node has received in the benchmark phase {@code durable}.
     *
     * @param stored the number of messages received from the durable topic
     * @param longestPauseMillis the longest time between two ticks
     * @param violation describes a lost, repeated or reordered message; empty if there is none
     */
    record Progress(int stored, int ticks, long longestPauseMillis, String violation) {}

    final String name;
    final NodeHandle node;

    /** Checks the messages of the phase {@code topic}. The next two fields check those of {@code durable}. */
    final MessageCheck topicCheck = new MessageCheck();

    private final MessageCheck stored = new MessageCheck(MessageCheck.MESSAGES, true);
    private final MessageCheck ticks = new MessageCheck(Integer.MAX_VALUE, true);
    private final CompletableFuture<Integer> ticksPublished = new CompletableFuture<>();
    private CompletableFuture<NodeHandle.Position> position =
            CompletableFuture.completedFuture(NodeHandle.Position.UNKNOWN);
    private @Nullable CompletableFuture<?> durableReady;
    private volatile boolean stoppingTicks;

    FleetMember(String name, NodeHandle node) {
        this.name = name;
        this.node = node;
    }

    /** Requests the node's tree position, unless a request is pending: requests must not pile up at an overloaded node. */
    CompletableFuture<?> refreshPosition() {
        if (position.isDone()) {
            position = node.position().exceptionally(_ -> NodeHandle.Position.UNKNOWN);
        }
        return position;
    }

    NodeSample sample() {
        return new NodeSample(
                name,
                position.getNow(NodeHandle.Position.UNKNOWN),
                node.sockets(),
                topicCheck.count(),
                topicCheck.violation());
    }

    /** Creates or resumes the durable subscription, unless it is open. The result completes when the subscription is ready. */
    CompletableFuture<?> subscribeDurable() {
        if (durableReady == null) {
            durableReady = node.subscribe(DURABLE_TOPIC, Optional.of(NodeHandle.FLEET_NAME), stored);
        }
        return durableReady;
    }

    CompletableFuture<?> subscribeTicks() {
        return node.subscribe(TICK_TOPIC, Optional.empty(), ticks);
    }

    void publishDurable(int copies, Duration timeout) {
        node.publish(DURABLE_TOPIC, IntStream.rangeClosed(1, MessageCheck.MESSAGES), copies, timeout);
    }

    void startTicks(Duration timeout) {
        ticksPublished.completeAsync(
                () -> {
                    int[] count = {0};
                    IntStream numbers = IntStream.iterate(1, _ -> !stoppingTicks, number -> {
                        Pause.of(TICK_INTERVAL);
                        count[0] = number;
                        return number + 1;
                    });
                    node.publish(TICK_TOPIC, numbers, 0, timeout);
                    return count[0];
                },
                task -> Parallel.startDaemon("ticks", task::run));
    }

    /** Stops publishing ticks, and returns the number that were published. */
    int stopTicks() {
        stoppingTicks = true;
        return ticksPublished.join();
    }

    Progress progress() {
        String tickViolation = ticks.violation().isEmpty() ? "" : ticks.violation() + " of the plain topic";
        return new Progress(
                stored.count(),
                ticks.count(),
                ticks.longestPause().toMillis(),
                stored.violation().isEmpty() ? tickViolation : stored.violation());
    }
}

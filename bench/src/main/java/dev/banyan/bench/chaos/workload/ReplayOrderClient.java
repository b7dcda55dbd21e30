package dev.banyan.bench.chaos.workload;

import dev.banyan.bench.chaos.cluster.Node;
import dev.banyan.bench.chaos.history.Feature;
import dev.banyan.bench.chaos.history.Incident;
import dev.banyan.bench.chaos.history.Operation.Published;
import dev.banyan.bench.harness.Parallel;
import dev.banyan.bench.harness.Pause;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The workload that exercises the order of a replay across publishers and topics. It publishes one message at a time, from
 * random nodes to the durable topics of {@link Published#LEDGER_TOPICS}, and replays all messages with a slow consumer.
 */
final class ReplayOrderClient extends Workload {
    /** The step between the nodes' clock offsets. The offsets repeat after {@link #SKEW_STEPS} nodes. */
    private static final Duration SKEW = Duration.ofSeconds(10);

    private static final int SKEW_STEPS = 4;
    private static final int SKEW_ROUNDS = 2;
    private static final int MESSAGES_PER_ROUND = 24;

    /** Makes a round outlast the second that a node may need to apply its new clock offset. */
    private static final Duration PUBLISH_PAUSE = Duration.ofMillis(50);

    /** Outlasts the time for which the history checker excuses reordering after a node's slow first publication. */
    private static final Duration WARM_UP_PAUSE = Duration.ofSeconds(3);

    private static final Duration PAUSE_AFTER_CLOCK_RESET = Duration.ofMillis(1100);
    private static final Duration CONSUMER_PAUSE = Duration.ofMillis(40);
    private static final Duration REPLAY_WAIT_MAX = Duration.ofSeconds(30);

    private final Subscriptions subscriptions;
    private final List<Publisher> publishers;
    private CompletableFuture<Void> runningReplay = CompletableFuture.allOf();

    /** @param publishers one for each topic of {@link Published#LEDGER_TOPICS} */
    ReplayOrderClient(WorkloadContext context, Subscriptions subscriptions, List<Publisher> publishers) {
        super(context, Duration.ofMillis(500), Feature.DURABLE_TOPIC);
        this.subscriptions = subscriptions;
        this.publishers = publishers;
    }

    /** Publishes and replays, skewing clocks if possible. Call it before the faults, which excuse most reordering. */
    void runWithSkewedClocks() throws IOException {
        List<Node> nodes = context.nodes();
        Parallel.forEach(nodes, node -> publishers.forEach(publisher -> publisher.post(node)));
        Pause.of(WARM_UP_PAUSE);
        long start = context.now();
        for (int round = 0; round < SKEW_ROUNDS; round++) {
            for (int i = 0; i < nodes.size(); i++) {
                nodes.get(i).setClockOffset(SKEW.multipliedBy((i + round) % SKEW_STEPS + round));
            }
            for (int i = 0; i < MESSAGES_PER_ROUND; i++) {
                Pause.of(PUBLISH_PAUSE);
                context.oneOf(publishers).post(nodes.get(i % nodes.size()));
            }
        }
        Pause.of(PUBLISH_PAUSE);
        // A replay that hangs must not hang the run; only the final replay, after the faults, is required to end.
        Parallel.start("ledger", () -> Parallel.forEach(nodes, this::replaySlowly))
                .completeOnTimeout(null, REPLAY_WAIT_MAX.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        if (context.cluster().hasOwnClocks()) {
            for (Node node : nodes) {
                node.setClockOffset(Duration.ZERO);
            }
            Pause.of(PAUSE_AFTER_CLOCK_RESET);
            context.recorder().add(start, "", new Incident.Skewed());
        }
    }

    /** Replays all messages on a node, unless the faults have ended. Thread-safe. */
    void replaySlowly(Node node) {
        if (!context.faultPeriod().ended()) {
            subscriptions.replay(
                    node, Published.LEDGER_PATTERN, () -> context.faultPeriod().sleepUnlessEnded(CONSUMER_PAUSE));
        }
    }

    @Override
    void step() {
        context.anyServing(context.nodes()).ifPresent(context.oneOf(publishers)::post);
    }

    @Override
    void observe() {
        if (runningReplay.isDone()) {
            Parallel.join(List.of(runningReplay));
            Node reader = context.oneOf(context.nodes());
            runningReplay =
                    Parallel.start("ledger", () -> subscriptions.replay(reader, Published.LEDGER_PATTERN, () -> {}));
        }
    }
}

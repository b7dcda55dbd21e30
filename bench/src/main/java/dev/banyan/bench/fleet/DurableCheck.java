package dev.banyan.bench.fleet;

import dev.banyan.bench.live.Loopback;
import dev.banyan.bench.live.Pause;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** One node's part in the {@link DurablePhase}. Orders come one at a time. */
final class DurableCheck {
    /** The durable topic. */
    static final String STORED = "fleet.stored";

    /** The plain topic. */
    private static final String TICKS = "fleet.ticks";

    private static final Duration TICK = Duration.ofMillis(200);

    /**
     * The messages that the node has received.
     *
     * @param longestPauseMillis between two plain messages
     */
    record Progress(int stored, int ticks, long longestPauseMillis, String violation) {}

    private final FleetNode node;
    private final MessageCheck stored = new MessageCheck(MessageCheck.MESSAGES, true);
    private final MessageCheck ticks = new MessageCheck(Integer.MAX_VALUE, true);
    private final CompletableFuture<Integer> ticksPublished = new CompletableFuture<>();
    private @Nullable CompletableFuture<?> named;
    private volatile boolean stopping;

    DurableCheck(FleetNode node) {
        this.node = node;
    }

    /** Creates or resumes the durable name, unless it is in use. The result completes when it is ready. */
    CompletableFuture<?> name() {
        if (named == null) {
            named = node.subscribe(STORED, Optional.of(FleetNode.CHANNEL), stored);
        }
        return named;
    }

    CompletableFuture<?> listen() {
        return node.subscribe(TICKS, Optional.empty(), ticks);
    }

    void store(int copies, Duration timeout) {
        node.publish(STORED, IntStream.rangeClosed(1, MessageCheck.MESSAGES), copies, timeout);
    }

    void startTicks(Duration timeout) {
        ticksPublished.completeAsync(
                () -> {
                    int[] count = {0};
                    IntStream numbers = IntStream.iterate(1, number -> !stopping, number -> {
                        Pause.of(TICK);
                        count[0] = number;
                        return number + 1;
                    });
                    node.publish(TICKS, numbers, 0, timeout);
                    return count[0];
                },
                task -> Loopback.daemon("ticks", task::run));
    }

    /** Returns the number of plain messages that were published. */
    int stopTicks() {
        stopping = true;
        return ticksPublished.join();
    }

    Progress progress() {
        String plain = ticks.violation().isEmpty() ? "" : ticks.violation() + " of the plain topic";
        return new Progress(
                stored.count(),
                ticks.count(),
                ticks.longestPause().toMillis(),
                stored.violation().isEmpty() ? plain : stored.violation());
    }
}

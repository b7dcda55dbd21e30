package dev.banyan.dist.processes;

import static dev.banyan.overlay.Patience.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.dist.processes.ProcessFleet.Interior;
import java.io.IOException;
import java.net.http.WebSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.io.TempDir;

/** Edge nodes whose group has slowed down. The simulation tests assert the times, which a busy machine cannot promise. */
@Tag("extended")
class IdleProcessTest {
    private static final Duration WINDOW = Duration.ofSeconds(2);

    /** Per link and window. An idle link receives less than half of this, and one at the full rate more than twice. */
    private static final long IDLE_BYTES_MAX = 150;

    @TempDir
    Path directory;

    private static long receivedBytes(NodeProcess node) throws IOException, InterruptedException {
        try (Stream<String> lines = node.lines("/metrics")) {
            return lines.filter(line -> line.startsWith("banyan_link_received_bytes_total "))
                    .mapToLong(line -> (long) Double.parseDouble(line.substring(line.indexOf(' '))))
                    .reduce(Long::sum)
                    .orElseThrow();
        }
    }

    private static void awaitIdle(NodeProcess node, int links) throws IOException, InterruptedException {
        AtomicLong before = new AtomicLong(receivedBytes(node));
        await(node.name + " is idle")
                .atMost(SOON.multipliedBy(2))
                .pollInterval(WINDOW)
                .until(() -> {
                    long now = receivedBytes(node);
                    return now - before.getAndSet(now) < links * IDLE_BYTES_MAX;
                });
    }

    @Test
    void theSubtreeOfARelayThatFrozeWhileIdleGetsTheNextMessage(TestReporter reporter) throws Exception {
        String settings = "tree.fan-out = 1, tree.attach.idle-after = 5s";
        try (ProcessFleet fleet = ProcessFleet.withEdges(directory, 4, settings).startAll()) {
            NodeProcess root = fleet.root();
            Interior relay = fleet.interior(root);
            String topic = "/v1/topics/news";
            List<CompletableFuture<Boolean>> received = new ArrayList<>();
            for (NodeProcess node : fleet.without(root, relay.node())) {
                Stream<String> lines = node.lines(topic + "/messages?from=1");
                received.add(CompletableFuture.supplyAsync(
                        () -> lines.anyMatch(line -> line.contains("wake up")), task -> new Thread(task).start()));
            }
            awaitIdle(relay.node(), 2);

            Instant frozenAt = Instant.now();
            relay.node().signal("STOP");
            WebSocket publisher = root.socket(topic + "/publish");
            publisher.sendBinary(UTF_8.encode("wake up"), true).join();

            assertThat(received)
                    .allSatisfy(one -> assertThat(one).succeedsWithin(SOON).isEqualTo(true));
            reporter.publishEntry(
                    "time until all have the message",
                    Duration.between(frozenAt, Instant.now()).toString());
            relay.children().get(0).awaitMoveFrom(relay.node(), frozenAt);
            publisher.abort();
            relay.node().signal("CONT");
            root.awaitTreeOf(4);
        }
    }
}

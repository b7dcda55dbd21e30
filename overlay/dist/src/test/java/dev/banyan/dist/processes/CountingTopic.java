package dev.banyan.dist.processes;

import static dev.banyan.overlay.Patience.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.WebSocket;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** A topic on which one node counts from 1, and what subscribers at other nodes have heard of it over all lives of their nodes. */
final class CountingTopic implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final long EVERY_MILLIS = 20;

    private final String path;
    private final AtomicInteger published = new AtomicInteger();
    private final Map<NodeProcess, List<String>> heard = new HashMap<>();
    private final Map<NodeProcess, Future<?>> reading = new HashMap<>();
    private final ExecutorService readers = Executors.newCachedThreadPool();
    private final ScheduledExecutorService counter = Executors.newSingleThreadScheduledExecutor();
    private final WebSocket socket;

    @SuppressWarnings("FutureReturnValueIgnored") // If publishing stops, assertUnbroken() times out.
    CountingTopic(NodeProcess publisher) throws IOException {
        path = "/v1/topics/count-of-" + publisher.name;
        socket = publisher.socket(path + "/publish");
        counter.scheduleWithFixedDelay(this::publish, 0, EVERY_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void publish() {
        socket.sendBinary(UTF_8.encode(Integer.toString(published.incrementAndGet())), true)
                .join();
    }

    /** Subscribes behind the last message that was heard at this node. */
    void subscribeAt(NodeProcess node) throws IOException, InterruptedException {
        if (reading.containsKey(node)) {
            assertThat(reading.get(node))
                    .as("the former subscription at " + node.name)
                    .succeedsWithin(SOON);
        }
        List<String> values = heard.computeIfAbsent(node, any -> new CopyOnWriteArrayList<>());
        Iterator<String> lines = node.lines(path + "/messages?slow=block&from=" + (values.size() + 1))
                .iterator();
        reading.put(node, readers.submit(() -> read(lines, values)));
    }

    /** A gap stands among the values, so that a failure shows where it was. */
    private static List<String> read(Iterator<String> lines, List<String> values) throws IOException {
        try {
            while (lines.hasNext()) {
                JsonNode line = JSON.readTree(lines.next());
                switch (line.path("type").asText()) {
                    case "message" -> values.add(line.path("value").asText());
                    case "gap" -> values.add(line.toString());
                    default -> {}
                }
            }
        } catch (UncheckedIOException e) {
            // The node has ended.
        }
        return values;
    }

    /** Waits until all subscribers have a message that is yet to be published, and asserts that they have each one before it, once. */
    void assertUnbroken() {
        int next = published.get() + 1;

        heard.forEach((node, values) -> {
            await(node.name + " hears " + next + " messages").until(() -> values.size() >= next);
            // One by one, because the message for a long list omits its middle.
            for (int number = 1; number <= next; number++) {
                assertThat(values.get(number - 1))
                        .as("message %d at %s", number, node.name)
                        .isEqualTo(Integer.toString(number));
            }
        });
    }

    @Override
    public void close() {
        counter.shutdownNow();
        socket.abort();
        readers.shutdownNow();
    }
}

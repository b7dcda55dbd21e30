package dev.banyan.bench.chaos.workload;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.bench.chaos.cluster.Node;
import dev.banyan.bench.chaos.history.Observation;
import dev.banyan.bench.chaos.history.Observation.Signal;
import dev.banyan.bench.chaos.history.Observation.Start;
import dev.banyan.bench.chaos.history.Recorder;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** Subscribes to topics through a node's admin API, and records every event. Thread-safe. */
final class Subscriptions {
    private static final String DURABLE_NAME = "audit";
    /** One message in this many is acknowledged. An acknowledgement costs a request, and covers earlier messages. */
    private static final int ACK_EVERY = 5;

    private final Recorder recorder;
    private final AtomicLong ids = new AtomicLong();

    Subscriptions(Recorder recorder) {
        this.recorder = recorder;
    }

    /** Follows a subscription until the node ends it or, with {@link Start#EARLIEST}, until the replay is complete. */
    void follow(Node node, String topic, Start start) {
        follow(node, topic, start, () -> {});
    }

    /** Follows a subscription from {@link Start#EARLIEST}, and runs {@code afterEvent} after each event. */
    void replay(Node node, String topic, Runnable afterEvent) {
        follow(node, topic, Start.EARLIEST, afterEvent);
    }

    private void follow(Node node, String topic, Start start, Runnable afterEvent) {
        long id = ids.incrementAndGet();
        String path = "/v1/topics/" + topic;
        String query = switch (start) {
            case LATEST -> "";
            case NAME -> "?from=earliest&durable=" + DURABLE_NAME;
            case EARLIEST -> "?from=earliest" + (topic.endsWith("*") ? "&pattern=true" : "");
        };
        AtomicLong ackableCount = new AtomicLong();
        recorder.add(node.name(), new Observation.Opened(id, topic, start));
        JsonLines.follow(node, path + "/messages" + query, line -> {
            record(node, id, line);
            afterEvent.run();
            if (line.hasNonNull("ack") && ackableCount.incrementAndGet() % ACK_EVERY == 0) {
                node.post(
                        path + "/ack?durable=" + DURABLE_NAME,
                        Map.of("ack", line.path("ack").asText()));
            }
            return start != Start.EARLIEST || !line.path("type").asText().equals("replayed");
        });
        recorder.add(node.name(), new Observation.Notified(id, Signal.CLOSED));
    }

    private void record(Node node, long id, JsonNode line) {
        String publisher = line.path("publisher").asText().intern();
        String cause = line.path("cause").asText();
        switch (line.path("type").asText()) {
            case "ready" -> recorder.add(node.name(), new Observation.Notified(id, Signal.READY));
            case "replayed" -> recorder.add(node.name(), new Observation.Notified(id, Signal.REPLAYED));
            case "message" ->
                recorder.add(
                        node.name(),
                        Messages.deliveryEvent(
                                id,
                                publisher,
                                line.path("number").asLong(),
                                line.path("value").asText()));
            case "gap" ->
                recorder.add(
                        node.name(),
                        cause.equals("INTERRUPTED")
                                ? new Observation.Notified(id, Signal.INTERRUPTED)
                                : new Observation.Gap(
                                        id,
                                        publisher,
                                        line.path("from").asLong(),
                                        line.path("to").asLong(),
                                        cause));
            default -> {}
        }
    }
}

package dev.banyan.bench.chaos.workload;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.bench.chaos.cluster.Node;
import dev.banyan.bench.chaos.cluster.Reply;
import dev.banyan.bench.chaos.history.Feature;
import dev.banyan.bench.chaos.history.Observation;
import dev.banyan.bench.chaos.history.Operation;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/** Writes increasing values to a state table, and reads the replicas. */
final class StateClient extends Workload {
    private static final String TABLE_PATH = "/v1/state/counter";

    private long lastWrittenValue;

    StateClient(WorkloadContext context) {
        super(context, Duration.ofSeconds(1), Feature.STATE);
    }

    @Override
    void step() {
        context.anyServing(context.nodes()).ifPresent(this::put);
        context.anyServing(context.nodes()).ifPresent(this::read);
    }

    private void put(Node node) {
        long start = context.now();
        Reply reply = node.post(TABLE_PATH, Map.of("value", Long.toString(++lastWrittenValue)));
        context.record(start, node, new Operation.Put(lastWrittenValue, reply.result()));
    }

    private void read(Node node) {
        long start = context.now();
        Reply reply = node.get(TABLE_PATH);
        if (reply.result().succeeded()) {
            Map<String, Long> values = new TreeMap<>();
            for (JsonNode entry : reply.json().path("values")) {
                values.put(entry.path("member").asText(), entry.path("value").asLong(-1));
            }
            context.record(start, node, new Observation.Table(values));
        }
    }

    @Override
    void observe() {
        context.nodes().forEach(this::read);
    }

    @Override
    void finish() {
        context.nodes().forEach(this::put);
    }
}

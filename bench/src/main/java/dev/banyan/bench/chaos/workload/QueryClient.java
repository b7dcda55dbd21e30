package dev.banyan.bench.chaos.workload;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.bench.chaos.cluster.Node;
import dev.banyan.bench.chaos.cluster.Reply;
import dev.banyan.bench.chaos.history.Feature;
import dev.banyan.bench.chaos.history.Observation;
import dev.banyan.bench.chaos.history.Operation;
import dev.banyan.bench.chaos.history.Recorder;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The workload that sends queries to all members, and answers them on each node. */
final class QueryClient extends Workload {
    private static final String QUESTIONS_PATH = "/v1/questions/echo";
    /** Long enough for a query to be retried. */
    private static final int TIMEOUT_MILLIS = 5_000;

    private static final long RECOUNT_DELAY_MILLIS = 500;

    private long questionCount;

    QueryClient(WorkloadContext context) {
        super(context, Duration.ofSeconds(5), Feature.QUERY);
    }

    /** Responds to the queries that a node receives, until the node ends the stream. */
    static void respond(Node node, Recorder recorder) {
        JsonLines.follow(node, QUESTIONS_PATH + "?from=*", query -> {
            String question = query.path("question").asText();
            recorder.add(node.name(), new Observation.Responded(question));
            node.post("/v1/answers", Map.of("id", query.path("id").asText(), "answer", node.name() + " " + question));
            return true;
        });
    }

    @Override
    void step() {
        context.anyServing(context.nodes()).ifPresent(this::ask);
    }

    @Override
    void observe() {
        step();
    }

    private void ask(Node node) {
        String question = "q" + ++questionCount;
        int before = memberCount(node);
        long start = context.now();
        // Count the members during the query too, because one might leave and return between the other two counts.
        CompletableFuture<Integer> during = CompletableFuture.supplyAsync(
                () -> memberCount(node),
                CompletableFuture.delayedExecutor(RECOUNT_DELAY_MILLIS, TimeUnit.MILLISECONDS));
        Reply reply =
                node.post(QUESTIONS_PATH, Map.<String, Object>of("question", question, "withinMillis", TIMEOUT_MILLIS));
        JsonNode report = reply.json();
        Map<String, String> answers = new TreeMap<>();
        report.path("answers")
                .properties()
                .forEach(
                        answer -> answers.put(answer.getKey(), answer.getValue().asText()));
        Set<String> withoutAnswer = new TreeSet<>();
        report.path("without").forEach(member -> withoutAnswer.add(member.asText()));
        report.path("silent").forEach(member -> withoutAnswer.add(member.asText()));
        int after = memberCount(node);
        during.complete(after);
        int members = Math.min(Math.min(before, during.join()), after);
        context.record(start, node, new Operation.Asked(question, reply.result(), answers, withoutAnswer, members));
    }

    private static int memberCount(Node node) {
        JsonNode byRole = node.get("/v1/status").json().path("groupMembers");
        return byRole.path("core").asInt() + byRole.path("edge").asInt();
    }
}

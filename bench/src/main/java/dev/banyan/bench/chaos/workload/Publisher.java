package dev.banyan.bench.chaos.workload;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.bench.chaos.cluster.Node;
import dev.banyan.bench.chaos.cluster.Reply;
import dev.banyan.bench.chaos.history.Feature;
import dev.banyan.bench.chaos.history.Operation;
import dev.banyan.bench.chaos.history.Operation.Ack;
import dev.banyan.bench.chaos.history.Result;
import dev.banyan.bench.harness.AdminClient;
import dev.banyan.bench.harness.Pause;
import java.io.IOException;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Publishes batches of messages from random nodes: over a WebSocket, with {@code banyan publish}, or by POST. */
final class Publisher extends Workload {
    private static final int COPIES = 2;
    private static final int COMMAND_ONE_IN = 30;
    private static final Duration MESSAGE_INTERVAL = Duration.ofMillis(250);

    /**
     * The topic, acknowledgement levels and batch size of a publisher.
     *
     * @param countMax the maximum number of messages in a batch; each batch uses its own connection
     */
    record Style(Feature feature, String topic, List<Ack> acks, int countMax) {}

    /** The outcome of a batch. {@code receipts} holds the node's JSON receipts; it is always empty for a POST. */
    private record BatchOutcome(Result result, long firstNumber, int acknowledged, List<JsonNode> receipts) {}

    private final Style style;
    private final AtomicLong batchCounter;

    /** @param batchCounter the counter that gives the batches of all publishers unique numbers */
    Publisher(WorkloadContext context, Style style, AtomicLong batchCounter) {
        super(context, Duration.ofSeconds(1), style.feature());
        this.style = style;
        this.batchCounter = batchCounter;
    }

    @Override
    void step() {
        Optional<Node> node = context.anyServing(context.nodes());
        if (node.isPresent()) {
            publish(node.get(), 1 + context.random().nextInt(style.countMax()));
        }
    }

    @Override
    void finish() {
        publish(context.oneOf(context.nodes()), 1);
    }

    private void publish(Node node, int countIfWebSocket) {
        Ack ack = context.oneOf(style.acks());
        long batch = batchCounter.incrementAndGet();
        boolean viaCommand = context.oneIn(COMMAND_ONE_IN);
        boolean viaPost = !viaCommand && ack == Ack.STORED && context.oneIn(2);
        int count = viaCommand || viaPost ? 1 : countIfWebSocket;
        long start = context.now();
        BatchOutcome outcome = viaCommand
                ? byCommand(node, ack, batch)
                : viaPost ? byPost(node, batch) : bySocket(node, ack, batch, count);
        recordBatch(node, start, batch, count, ack, outcome);
    }

    /** Stores one message by POST. Thread-safe. */
    void post(Node node) {
        long batch = batchCounter.incrementAndGet();
        long start = context.now();
        recordBatch(node, start, batch, 1, Ack.STORED, byPost(node, batch));
    }

    private void recordBatch(Node node, long start, long batch, int count, Ack ack, BatchOutcome outcome) {
        List<Integer> members = ack == Ack.ALL
                ? outcome.receipts().stream()
                        .map(receipt -> receipt.path("members").asInt())
                        .toList()
                : List.of();
        context.record(
                start,
                node,
                new Operation.Published(
                        style.feature(),
                        style.topic(),
                        batch,
                        count,
                        ack,
                        outcome.result(),
                        outcome.firstNumber(),
                        outcome.acknowledged(),
                        members));
    }

    private BatchOutcome byCommand(Node node, Ack ack, long batch) {
        List<String> words = new ArrayList<>(List.of("publish", style.topic(), Messages.text(batch, 0), "--json"));
        // With --min-members, the receipt has the member count that the checker needs, even while members are missing.
        words.addAll(ack == Ack.ALL ? List.of("--min-members", "1") : List.of("--ack", level(ack)));
        if (ack == Ack.STORED) {
            words.addAll(List.of("--copies", Integer.toString(COPIES)));
        }
        Reply reply = context.runCommand(node, words.toArray(String[]::new));
        return new BatchOutcome(reply.result(), 1, reply.result().succeeded() ? 1 : 0, List.of(reply.json()));
    }

    private BatchOutcome byPost(Node node, long batch) {
        String text = Messages.text(batch, 0);
        Reply reply = node.post(path("batch", Ack.STORED), Map.of("messages", List.of(Map.of("value", text))));
        return new BatchOutcome(
                reply.result(),
                reply.json().path("number").asLong(),
                reply.result().succeeded() ? 1 : 0,
                List.of());
    }

    private BatchOutcome bySocket(Node node, Ack ack, long batch, int count) {
        Responses responses = new Responses();
        Result result;
        try {
            WebSocket socket = node.admin().openWebSocket(path("publish", ack), responses);
            try {
                for (int i = 0; i < count; i++) {
                    Pause.of(i == 0 ? Duration.ZERO : MESSAGE_INTERVAL);
                    byte[] message = Messages.text(batch, i).getBytes(StandardCharsets.US_ASCII);
                    AdminClient.await(socket.sendBinary(ByteBuffer.wrap(message), true));
                }
                AdminClient.await(socket.sendText("{\"end\":true}", true));
                result = AdminClient.await(responses.end);
            } finally {
                socket.abort();
            }
        } catch (IOException e) {
            result = new Result(Result.UNKNOWN, String.valueOf(e.getMessage()));
        }
        List<JsonNode> receipts = List.copyOf(responses.receipts);
        return new BatchOutcome(result, 1, ack == Ack.SENT && result.succeeded() ? count : receipts.size(), receipts);
    }

    private String path(String resource, Ack ack) {
        return "/v1/topics/" + style.topic() + "/" + resource
                + (ack == Ack.ALL ? "?minMembers=1" : "?ack=" + level(ack))
                + (ack == Ack.STORED ? "&copies=" + COPIES : "");
    }

    private static String level(Ack ack) {
        return ack.name().toLowerCase(Locale.ROOT);
    }

    /** Collects the node's responses on a WebSocket. */
    private static final class Responses implements WebSocket.Listener {
        final List<JsonNode> receipts = new CopyOnWriteArrayList<>();
        final CompletableFuture<Result> end = new CompletableFuture<>();
        private final StringBuilder text = new StringBuilder();

        @Override
        public @Nullable CompletionStage<?> onText(WebSocket socket, CharSequence part, boolean last) {
            text.append(part);
            if (last) {
                JsonNode response = Reply.parse(text.toString());
                text.setLength(0);
                response.path("receipts").forEach(receipts::add);
                if (response.hasNonNull("error")) {
                    end.complete(Result.failure(response.path("error").asText()));
                } else if (response.hasNonNull("published")) {
                    end.complete(Result.SUCCESS);
                }
            }
            socket.request(1);
            return null;
        }

        @Override
        public @Nullable CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
            end.completeExceptionally(new IOException("the node closed the connection"));
            return null;
        }

        @Override
        public void onError(WebSocket socket, Throwable error) {
            end.completeExceptionally(error);
        }
    }
}

package dev.banyan.server.cli.client;

import dev.banyan.server.admin.json.PublishReport;
import dev.banyan.server.admin.request.TopicBodies.AckRequest;
import dev.banyan.server.cli.Json;
import dev.banyan.server.cli.client.WebSocketUpload.MessageSource;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The admin API calls for topics. See {@link AdminClient} for threads and errors. */
public record TopicClient(AdminClient connection) {

    /**
     * Publishes all messages, and returns the node's final report, which has the number of messages.
     *
     * @param parameters the query parameters; a node of an earlier release rejects any that it does not know
     * @param onAcknowledged called for each message in order, on another thread; not called if the parameter {@code ack} is {@code sent}
     */
    public PublishReport publish(
            String topic,
            MessageSource messages,
            Map<String, String> parameters,
            Consumer<PublishReport.OfMessage> onAcknowledged) {
        String path = requestPath(topic, "publish", parameters);
        return WebSocketUpload.send(
                connection, path, messages, json -> handleReport(json, onAcknowledged), "publishing failed");
    }

    /** Passes on the report's receipts, or throws its error. Returns the report if it is the final one, else null. */
    private static @Nullable PublishReport handleReport(String json, Consumer<PublishReport.OfMessage> onAcknowledged)
            throws IOException {
        PublishReport report = Json.read(json, PublishReport.class);
        if (report.receipts() != null) {
            report.receipts().forEach(onAcknowledged);
        }
        if (report.error() != null) {
            throw new IOException(report.error());
        }
        return report.published() == null ? null : report;
    }

    /** Subscribes to a topic, with the given query parameters. */
    public LineStream subscribe(String topic, Map<String, String> parameters) {
        return subscribe(topic, parameters, Map.of());
    }

    /** Subscribes to a topic, with the given query parameters and request headers. */
    public LineStream subscribe(String topic, Map<String, String> parameters, Map<String, String> headers) {
        return connection
                .local()
                .openLineStream(requestPath(topic, "messages", parameters), "the subscription", headers);
    }

    /**
     * Acknowledges a durable subscription's messages, up to the one with this {@code ack} value. {@code end} ends the
     * subscription; only then may {@code ack} be null.
     */
    public void acknowledge(String topic, String durableName, @Nullable String ack, boolean end) {
        connection.post(
                requestPath(topic, "ack", Map.of("durable", durableName)),
                new AckRequest(Optional.ofNullable(ack), end));
    }

    private static String requestPath(String topic, String action, Map<String, String> parameters) {
        return "/v1/topics/" + UrlText.segment(topic) + "/" + action
                + parameters.entrySet().stream()
                        .map(parameter -> parameter.getKey() + "=" + UrlText.encoded(parameter.getValue()))
                        .sorted()
                        .collect(Collectors.joining("&", "?", ""));
    }
}

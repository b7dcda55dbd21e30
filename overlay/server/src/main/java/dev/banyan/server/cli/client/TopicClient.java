package dev.banyan.server.cli.client;

import dev.banyan.server.admin.json.PublishReport;
import dev.banyan.server.cli.Json;
import dev.banyan.server.cli.client.MessageSocket.Messages;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The admin API calls for topics. See {@link AdminClient} for threads and errors. */
public final class TopicClient {
    private final AdminConnection connection;

    TopicClient(AdminConnection connection) {
        this.connection = connection;
    }

    /**
     * Publishes all messages, and returns their number.
     *
     * @param ack {@code sent} or {@code all}
     * @param to names and labels of the members to deliver to; empty for all
     * @param where a label selector that these members must also match
     * @param onAcknowledged with {@code all}, called for each message in order, on another thread
     */
    public long publish(
            String topic,
            Messages messages,
            String ack,
            List<String> to,
            Optional<String> where,
            Consumer<PublishReport.OfMessage> onAcknowledged) {
        String target = path(topic) + "/publish?ack=" + ack + UrlText.recipients(to)
                + where.map(selector -> "&where=" + UrlText.encoded(selector)).orElse("");
        return MessageSocket.send(
                connection, target, messages, json -> publishResult(json, onAcknowledged), "publishing failed");
    }

    private static @Nullable Long publishResult(String json, Consumer<PublishReport.OfMessage> onAcknowledged)
            throws IOException {
        PublishReport report = Json.read(json, PublishReport.class);
        if (report.receipts() != null) {
            report.receipts().forEach(onAcknowledged);
        }
        if (report.error() != null) {
            throw new IOException(report.error());
        }
        return report.published();
    }

    /**
     * Subscribes to a topic.
     *
     * @param from {@code latest}, {@code earliest} or a message number
     * @param slowPolicy {@code demote}, {@code block} or {@code disconnect}
     */
    public LineStream subscribe(String topic, String from, String slowPolicy) {
        return connection.lines(path(topic) + "/messages?from=" + from + "&slow=" + slowPolicy, "the subscription");
    }

    private static String path(String topic) {
        return "/v1/topics/" + UrlText.segment(topic);
    }
}

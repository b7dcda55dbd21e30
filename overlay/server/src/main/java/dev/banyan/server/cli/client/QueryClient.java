package dev.banyan.server.cli.client;

import dev.banyan.server.admin.json.AnswersReport;
import dev.banyan.server.cli.CommandFailedException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The admin API calls for queries and their responses. See {@link AdminClient} for threads and errors. */
public final class QueryClient {
    private static final String RESPONSES = "/v1/answers";

    private final AdminConnection connection;

    QueryClient(AdminConnection connection) {
        this.connection = connection;
    }

    /**
     * Sends a query and collects the responses.
     *
     * @param to names and labels of members; empty for all
     */
    public AnswersReport ask(String topic, String text, Duration timeout, List<String> to) {
        Map<String, Object> request = new LinkedHashMap<>();
        request.put("question", text);
        request.put("withinMillis", timeout.toMillis());
        if (!to.isEmpty()) {
            request.put("to", to);
        }
        AnswersReport report = connection.post(path(topic), request, AnswersReport.class);
        if (report.error() != null) {
            throw new CommandFailedException("the query failed: " + report.error());
        }
        return report;
    }

    /** Registers as the node's responder for a topic, and streams the queries. */
    public LineStream listen(String topic) {
        return connection.lines(path(topic), "the query stream");
    }

    /** Responds to a query from {@link #listen}. */
    public void respond(String id, String response) {
        connection.post(RESPONSES, Map.of("id", id, "answer", response));
    }

    /** Reports to the querying member why there is no response. */
    public void fail(String id, String cause) {
        try {
            connection.post(RESPONSES, Map.of("id", id, "error", cause));
        } catch (CommandFailedException e) {
            // An older node rejects the field.
            connection.post(RESPONSES, Map.of("id", id));
        }
    }

    private static String path(String topic) {
        return "/v1/questions/" + UrlText.segment(topic);
    }
}

package dev.banyan.server.cli.client;

import dev.banyan.server.admin.json.AnswersReport;
import dev.banyan.server.admin.request.QueryBodies.AnswerRequest;
import dev.banyan.server.admin.request.QueryBodies.QueryRequest;
import dev.banyan.server.admin.request.RecipientFields;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.tree.config.Durations;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The admin API calls for queries and their responses. See {@link AdminClient} for threads and errors. */
public final class QueryClient {
    private static final String ANSWERS_PATH = "/v1/answers";

    private final AdminConnection connection;

    QueryClient(AdminConnection connection) {
        this.connection = connection;
    }

    /**
     * Sends a query and collects the responses.
     *
     * @param to the names and labels that select the members to ask; empty for all
     */
    public AnswersReport ask(String topic, String text, Duration timeout, List<String> to) {
        if (timeout.toMillis() > Integer.MAX_VALUE) {
            throw new CommandFailedException(
                    "the timeout of " + Durations.format(timeout) + " is too long; reduce --timeout");
        }
        QueryRequest request =
                new QueryRequest(text, Optional.of(Math.toIntExact(timeout.toMillis())), RecipientFields.of(to));
        AnswersReport report = connection.post(path(topic), request, AnswersReport.class);
        if (report.error() != null) {
            throw new CommandFailedException("the query failed: " + report.error());
        }
        return report;
    }

    /**
     * Registers as the node's responder for a topic, and streams the queries.
     *
     * @param from the members that may send queries; empty for all members
     */
    public LineStream listen(String topic, List<String> from) {
        String parameter = from.isEmpty() ? "" : "?from=" + UrlText.encoded(String.join(",", from));
        return connection.local().openLineStream(path(topic) + parameter, "the query stream", Map.of());
    }

    /** Responds to a query from {@link #listen}. */
    public void respond(String id, String response) {
        connection.post(ANSWERS_PATH, new AnswerRequest(id, Optional.of(response), Optional.empty()));
    }

    /** Reports to the querying member why there is no response. */
    public void fail(String id, String cause) {
        connection.post(ANSWERS_PATH, new AnswerRequest(id, Optional.empty(), Optional.of(cause)));
    }

    private static String path(String topic) {
        return "/v1/questions/" + UrlText.segment(topic);
    }
}

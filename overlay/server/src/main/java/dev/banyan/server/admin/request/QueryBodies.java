package dev.banyan.server.admin.request;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The bodies of the admin requests that send a query, or a response to a query. */
public final class QueryBodies {
    private QueryBodies() {}

    /** The body of {@code POST /v1/questions/TOPIC}. */
    @RequestBody(
            usage = "send {\"question\": \"any text\"}; optional fields: \"withinMillis\": 1000,"
                    + " \"to\": [\"node-2\", \"role=web\"]")
    public record QueryRequest(String question, Optional<Integer> withinMillis, RecipientFields recipients) {
        private static final int WITHIN_MILLIS_DEFAULT = 1000;

        /** Returns how long to wait for responses. */
        public Duration timeout() {
            return Duration.ofMillis(withinMillis.orElse(WITHIN_MILLIS_DEFAULT));
        }

        /** Returns the members to ask, as validated names and label conditions; empty for all members. */
        public List<String> to() {
            List<String> names = recipients.namesAndLabels(getClass());
            return recipients.selector().map(where -> where.restrict(names)).orElse(names);
        }
    }

    /**
     * The body of {@code POST /v1/answers}.
     *
     * @param answer empty if the responder failed
     * @param error the cause of that failure
     */
    @RequestBody(
            usage =
                    "send {\"id\": \"...\", \"answer\": \"any text\"}, or \"error\": \"the cause\" in place of the answer")
    public record AnswerRequest(String id, Optional<String> answer, Optional<String> error) {}
}

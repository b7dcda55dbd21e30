package dev.banyan.server.admin.routes;

import dev.banyan.overlay.OverlayException;
import dev.banyan.server.admin.json.TopicLine;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.MediaTypes;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.util.ByteString;

/**
 * Controls whether a client of Server-Sent Events reconnects. An {@code EventSource} reconnects after every response
 * with status 200, and after no other. If the subscription is refused or taken over after that status has been sent,
 * the error event therefore gets a marker as its ID. The client returns the marker in {@code Last-Event-ID}, so the
 * node can reject the retry.
 */
final class Reconnection {
    /** Clients wait a random time between this and three times this, so that they do not all reconnect at once. */
    private static final int RETRY_MILLIS_MIN = 1000;

    /** How long the node rejects a client whose {@code Last-Event-ID} is that of a refusal. */
    static final Duration REFUSAL_DURATION = Duration.ofMinutes(1);

    private static final Pattern REFUSED_ID = Pattern.compile("refused\\.([0-9]{1,12})");
    private static final String REPLACED_ID = "replaced";

    /** Overwrites {@link #REPLACED_ID} once the client has regained the name of its durable subscription. */
    private static final String RESTORED_ID = "restored";

    private Reconnection() {}

    static ByteString retryField() {
        return ByteString.fromString(
                "retry: " + ThreadLocalRandom.current().nextInt(RETRY_MILLIS_MIN, 3 * RETRY_MILLIS_MIN) + "\n\n");
    }

    /** Detects an {@code EventSource} by the no-cache header that the standard requires. Other clients, such as curl, can handle an error status. */
    static boolean isEventSource(HttpRequest request) {
        return request.method().equals(HttpMethods.GET)
                && EventStream.isRequested(request)
                && request.getHeader("Cache-Control")
                        .filter(header -> header.value().contains("no-cache")
                                || header.value().contains("no-store"))
                        .isPresent();
    }

    /** Turns a 5xx response to an EventSource into a stream with only an error event, so that it reconnects. */
    static HttpResponse asRetriableEvent(HttpRequest request, HttpResponse response) {
        if (response.status().intValue() < StatusCodes.INTERNAL_SERVER_ERROR.intValue()
                || !isEventSource(request)
                || !request.getUri().getPathString().endsWith("/messages")
                || !(response.entity() instanceof HttpEntity.Strict json)) {
            return response;
        }
        ByteString body = retryField()
                .concat(ByteString.fromString("data: "))
                .concat(Responses.line(TopicLine.error(Responses.errorMessageIn(json.getData()))))
                .concat(ByteString.fromString("\n"));
        return response.withStatus(StatusCodes.OK).withEntity(MediaTypes.TEXT_EVENT_STREAM.toContentType(), body);
    }

    /**
     * Returns the header {@code Last-Event-ID}, unless it is empty or marks a refusal older than {@link
     * #REFUSAL_DURATION}.
     *
     * @throws OverlayException if the client repeats a request that has just been refused
     */
    static Optional<String> lastEventId(HttpRequest request, Instant now) {
        Optional<String> id =
                request.getHeader("Last-Event-ID").map(HttpHeader::value).filter(text -> !text.isEmpty());
        Matcher refused = REFUSED_ID.matcher(id.orElse(""));
        if (!refused.matches()) {
            return id;
        }
        if (Math.abs(now.getEpochSecond() - Long.parseLong(refused.group(1))) < REFUSAL_DURATION.toSeconds()) {
            throw new OverlayException("this subscription was refused, and its last event says why;"
                    + " correct that, and subscribe without Last-Event-ID");
        }
        return Optional.empty();
    }

    /** Whether the client's last event said that another client had taken over its durable subscription. */
    static boolean wasReplaced(HttpRequest request) {
        return request.getHeader("Last-Event-ID")
                .filter(id -> id.value().equals(REPLACED_ID))
                .isPresent();
    }

    /** Returns the line's marker ID, if any. A refusal precedes all messages, so its marker replaces no message ID. */
    static Optional<String> markerIdOf(TopicLine line, boolean wasReplaced, Instant now) {
        if (TopicLine.REFUSED.equals(line.cause())) {
            return Optional.of("refused." + now.getEpochSecond());
        }
        if (TopicLine.REPLACED.equals(line.cause())) {
            return Optional.of(REPLACED_ID);
        }
        return wasReplaced ? Optional.of(RESTORED_ID) : Optional.empty();
    }
}

package dev.banyan.server.admin.json;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.Headers;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One JSON line in the response stream of a topic subscription. Which fields are set depends on the type.
 *
 * @param type ready (every later message will be delivered), message, gap (messages are missing), ended (a publisher
 *     closed or was lost), replayed (all stored messages have been delivered) or error (the last line)
 * @param publisher NODE#INCARNATION/NUMBER
 * @param number the message's sequence number at its publisher
 * @param publishedAt by the publisher's clock, ISO 8601 in UTC
 * @param value the message, if it is UTF-8
 * @param base64 the message in Base64, if it is not UTF-8
 * @param headers the message's headers as text, if it has any
 * @param from number of the first missing message
 * @param to number of the last missing message
 * @param cause SLOW, RELEASED or NO_ROOM for a gap, or INTERRUPTED for an empty gap that stands for an unknown loss; CLOSED or LOST for an ended publisher;
 *     for an error, REFUSED if a retry would fail too, or REPLACED if another client has taken the durable name
 * @param topic the topic's name; set only in a subscription to a pattern
 * @param ack in a durable subscription, the value that acknowledges this line and all earlier ones
 * @param sparesStored true for an interruption that cannot have lost any message that was acknowledged as stored
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record TopicLine(
        String type,
        @Nullable String publisher,
        @Nullable Long number,
        @Nullable String publishedAt,
        @Nullable String value,
        @Nullable String base64,
        @Nullable Map<String, String> headers,
        @Nullable Long from,
        @Nullable Long to,
        @Nullable String cause,
        @Nullable String error,
        @Nullable String topic,
        @Nullable String ack,
        @Nullable Boolean sparesStored) {
    public static final String READY = "ready";
    public static final String MESSAGE = "message";
    public static final String GAP = "gap";
    public static final String ENDED = "ended";
    public static final String ERROR = "error";
    public static final String REPLAYED = "replayed";
    public static final String INTERRUPTED = "INTERRUPTED";

    public static final String REFUSED = "REFUSED";
    public static final String REPLACED = "REPLACED";

    public static TopicLine ready() {
        return status(READY, null, null);
    }

    public static TopicLine error(String message) {
        return error(message, null);
    }

    public static TopicLine error(String message, @Nullable String cause) {
        return status(ERROR, cause, message);
    }

    /** Returns the notice of an interruption. It is encoded as an empty gap, so that every client that handles gaps sees it. */
    public static TopicLine interrupted() {
        return interrupted(false);
    }

    private static TopicLine interrupted(boolean sparesStored) {
        return gap("", 1, 0, INTERRUPTED, null, sparesStored ? true : null);
    }

    /** Returns a copy that a durable subscriber can acknowledge. */
    public TopicLine withAck(String position) {
        return new TopicLine(
                type,
                publisher,
                number,
                publishedAt,
                value,
                base64,
                headers,
                from,
                to,
                cause,
                error,
                topic,
                position,
                sparesStored);
    }

    public static TopicLine of(Delivery<byte[]> delivery, @Nullable String topic) {
        if (delivery.marksInterruption()) {
            return interrupted(delivery.sparesStoredMessages());
        }
        if (delivery.marksEndOfReplay()) {
            return status(REPLAYED, null, null);
        }
        String publisherId = delivery.publisher().toString();
        return switch (delivery) {
            case Delivery.Message<byte[]> message -> {
                String text = Payloads.utf8OrNull(message.value());
                yield new TopicLine(
                        MESSAGE,
                        publisherId,
                        message.number(),
                        message.publishedAt().toString(),
                        text,
                        text == null ? Base64.getEncoder().encodeToString(message.value()) : null,
                        message.headers().isEmpty() ? null : headersAsText(message.headers()),
                        null,
                        null,
                        null,
                        null,
                        topic,
                        null,
                        null);
            }
            case Delivery.Gap<byte[]> gap ->
                gap(publisherId, gap.from(), gap.to(), gap.reason().name(), topic, null);
            case Delivery.PublisherEnded<byte[]> end -> {
                String why = end.cause().name();
                yield new TopicLine(
                        ENDED, publisherId, null, null, null, null, null, null, null, why, null, topic, null, null);
            }
        };
    }

    private static TopicLine status(String type, @Nullable String cause, @Nullable String error) {
        return new TopicLine(type, null, null, null, null, null, null, null, null, cause, error, null, null, null);
    }

    private static TopicLine gap(
            String publisher, long from, long to, String cause, @Nullable String topic, @Nullable Boolean spares) {
        return new TopicLine(GAP, publisher, null, null, null, null, null, from, to, cause, null, topic, null, spares);
    }

    private static Map<String, String> headersAsText(Headers headers) {
        Map<String, String> texts = new LinkedHashMap<>();
        headers.names().forEach(name -> texts.put(name, headers.text(name).orElse("")));
        return texts;
    }
}

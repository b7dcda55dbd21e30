package dev.banyan.server.admin.routes;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.banyan.overlay.Delivery;
import dev.banyan.server.admin.json.TopicLine;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * One JSON line of a topic subscription's response stream, before it is encoded for the client.
 *
 * @param delivery the delivery that the line describes; null for a status or error line
 * @param sharedJson for a large message, its line without {@code topic} and {@code ack}; the other components then lack its content
 */
record SubscriptionEvent(
        TopicLine line,
        @Nullable Delivery<byte[]> delivery,
        @Nullable ByteString sharedJson) {
    @JsonInclude(JsonInclude.Include.NON_NULL)
    private record OwnFields(
            @Nullable String topic, @Nullable String ack) {}

    static SubscriptionEvent of(TopicLine line) {
        return new SubscriptionEvent(line, null, null);
    }

    /** @param topic the delivery's topic in a subscription to a pattern; otherwise null */
    static SubscriptionEvent of(Delivery<byte[]> delivery, @Nullable String topic) {
        return new SubscriptionEvent(TopicLine.of(delivery, topic), delivery, null);
    }

    /** Returns the line as JSON, between the given bytes. */
    ResponseChunk encode(ByteString before, ByteString after) {
        if (sharedJson == null) {
            return new ResponseChunk(
                    before.concat(ByteString.fromArrayUnsafe(Responses.toJson(line)))
                            .concat(after),
                    false);
        }
        ByteString json = sharedJson;
        if (line.topic() != null || line.ack() != null) {
            byte[] own = Responses.toJson(new OwnFields(line.topic(), line.ack()));
            own[0] = ',';
            json = json.dropRight(1).concat(ByteString.fromArrayUnsafe(own));
        }
        return new ResponseChunk(before.concat(json).concat(after), true);
    }
}

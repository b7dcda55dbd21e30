package dev.banyan.server.admin.request;

import static dev.banyan.server.admin.request.RequestReader.invalid;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The request bodies about topics and their stores. */
public final class TopicBodies {
    private TopicBodies() {}

    /** The body of {@code POST /v1/topics/TOPIC/batch}. */
    @RequestBody(
            usage =
                    "send {\"messages\": [{\"value\": \"any text\", \"headers\": {\"name\": \"text\"}}, {\"base64\": \"/w==\"}]}",
            elementsMax = 10_000)
    public record BatchRequest(List<BatchRequest.Entry> messages) {

        /** A message, with either a text or a binary payload. */
        public record Entry(Optional<String> value, Optional<String> base64, Optional<Map<String, String>> headers) {
            /** Returns the validated payload in a new array. */
            public byte[] payload() {
                if (value.isPresent() == base64.isPresent()) {
                    throw invalid(
                            BatchRequest.class,
                            "a message must have either 'value' or 'base64', and may have 'headers'");
                }
                return BadRequestException.validating(
                        "the field 'base64' is invalid: ",
                        () -> value.isPresent()
                                ? value.get().getBytes(StandardCharsets.UTF_8)
                                : Base64.getDecoder().decode(base64.orElseThrow()));
            }
        }

        /** Returns the messages after validating their number. */
        public List<Entry> checkedMessages() {
            if (messages.isEmpty()) {
                throw invalid(getClass(), "'messages' must have at least one message");
            }
            return messages;
        }
    }

    /** The body of {@code POST /v1/topics/TOPIC/ack}: acknowledges up to {@code ack}; {@code end} unsubscribes. */
    @RequestBody(
            usage =
                    "send {\"ack\": \"...\"} with the value of the last line that was processed; optional field: \"end\": true")
    public record AckRequest(Optional<String> ack, boolean end) {
        /** Returns the {@code ack} value, which only a request with {@code end} may lack. */
        public Optional<String> checkedAck() {
            if (ack.isEmpty() && !end) {
                throw RequestReader.invalid(AckRequest.class, "the body has no field 'ack'");
            }
            return ack;
        }
    }

    /** The body of {@code POST /v1/durable/purges}. */
    @RequestBody(usage = "send {\"topic\": \"orders.eu\"}, or {\"topic\": \"orders.>\", \"pattern\": true}")
    public record PurgeRequest(String topic, boolean pattern) {}

    /**
     * The body of {@code POST /v1/durable/backup}.
     *
     * @param file an absolute path on the node's host
     */
    @RequestBody(usage = "send for example {\"file\": \"/var/backups/messages.db\"}")
    public record BackupRequest(String file) {
        /** Returns the file, or throws a {@link BadRequestException}. */
        public Path path() {
            return RequestValues.absolutePath(file);
        }
    }
}

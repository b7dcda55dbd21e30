package dev.banyan.server.admin.request;

import java.util.Optional;

/** The body of {@code POST /v1/topics/TOPIC/ack}. */
@RequestBody(
        usage =
                "send {\"ack\": \"...\"} with the value of the last line that was processed; optional field: \"end\": true")
public record AckRequest(Optional<String> ack, boolean end) {
    /** Returns the {@code ack} value, which only a request to end the subscription may lack. */
    public Optional<String> checkedAck() {
        if (ack.isEmpty() && !end) {
            throw RequestReader.invalid(AckRequest.class, "the body has no field 'ack'");
        }
        return ack;
    }
}

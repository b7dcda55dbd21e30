package dev.banyan.server.admin.request;

/** The body of {@code POST /v1/topics/TOPIC/ack}. */
@RequestBody(
        usage =
                "send {\"ack\": \"...\"} with the value of the last line that was processed; optional field: \"end\": true")
public record AckRequest(String ack, boolean end) {}

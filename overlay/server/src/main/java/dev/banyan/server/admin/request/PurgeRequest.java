package dev.banyan.server.admin.request;

/** The body of {@code POST /v1/durable/purges}. */
@RequestBody(usage = "send {\"topic\": \"orders.eu\"}, or {\"topic\": \"orders.>\", \"pattern\": true}")
public record PurgeRequest(String topic, boolean pattern) {}

package dev.banyan.server.admin.request;

/** The body of {@code POST /v1/state/TABLE}. */
@RequestBody(usage = "send {\"value\": \"any text\"}")
public record PutValueRequest(String value) {}

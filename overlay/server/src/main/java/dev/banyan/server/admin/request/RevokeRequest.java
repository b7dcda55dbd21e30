package dev.banyan.server.admin.request;

/** The body of {@code POST /v1/revocations}. */
@RequestBody(usage = "send {\"record\": \"...\"} with the content of the file from 'banyan revoke --export'")
public record RevokeRequest(String record) {}

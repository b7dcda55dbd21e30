package dev.banyan.server.admin.request;

/** The body of a request without arguments. */
@RequestBody(usage = "send no body", optional = true)
public record EmptyRequest() {}

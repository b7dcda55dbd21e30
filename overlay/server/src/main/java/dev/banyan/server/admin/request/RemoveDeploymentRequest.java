package dev.banyan.server.admin.request;

/** The body of {@code POST /v1/deployments/NAME/remove}. */
@RequestBody(usage = "send {}, or {\"deleteFiles\": true}", optional = true)
public record RemoveDeploymentRequest(boolean deleteFiles) {}

package dev.banyan.server.admin.request;

import java.util.Optional;

/** The body of {@code POST /v1/console}. */
@RequestBody(usage = "send {}, or {\"readOnly\": true} for a read-only console", optional = true)
public record ConsoleCodeRequest(Optional<Boolean> readOnly) {}

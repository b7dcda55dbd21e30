package dev.banyan.server.admin.request;

import dev.banyan.overlay.MigrationDecision;
import java.util.Optional;
import java.util.stream.Stream;

/** The body of {@code POST /v1/deployments/NAME/resume}. */
@RequestBody(usage = "send {}, or {\"ignoreOffline\": true, \"migration\": \"retry\"}", optional = true)
public record ResumeRequest(boolean ignoreOffline, Optional<String> migration) {
    /** Returns the validated decision about a failed migration. */
    public Optional<MigrationDecision> decision() {
        return migration.map(text -> Stream.of(MigrationDecision.values())
                .filter(decision -> decision.name().equalsIgnoreCase(text))
                .findFirst()
                .orElseThrow(() -> new BadRequestException(
                        "the field 'migration' must be retry or skip, was " + BadRequestException.quoted(text))));
    }
}

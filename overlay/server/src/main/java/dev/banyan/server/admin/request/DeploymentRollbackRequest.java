package dev.banyan.server.admin.request;

import static dev.banyan.server.admin.request.RequestValues.onlyIf;

import dev.banyan.overlay.RollbackOptions;
import dev.banyan.overlay.Selector;
import java.util.Optional;

/** The body of {@code POST /v1/deployments/NAME/rollback}. {@code now} is {@link RollbackOptions#immediate}. */
@RequestBody(usage = "send {} for the previous version, or {\"version\": \"3f2a91c0\", \"now\": true}", optional = true)
public record DeploymentRollbackRequest(
        Optional<Boolean> now, Optional<String> version, Optional<String> where, Optional<String> message) {
    /** Creates the request for these options. */
    public static DeploymentRollbackRequest of(
            boolean now, Optional<String> version, Optional<Selector> where, Optional<String> message) {
        return new DeploymentRollbackRequest(onlyIf(now, true), version, where.map(Selector::toString), message);
    }

    /** Returns the validated options. */
    public RollbackOptions options() {
        RollbackOptions options =
                RollbackOptions.defaults().withImmediate(now.orElse(false)).withMessage(message.orElse(""));
        options = where.map(RequestValues::selector).map(options::withSelector).orElse(options);
        return version.map(options::withVersion).orElse(options);
    }
}

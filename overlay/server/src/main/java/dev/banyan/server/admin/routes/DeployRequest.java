package dev.banyan.server.admin.routes;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.overlay.DeployOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/** The body of {@code POST /v1/deploy}. */
record DeployRequest(Path file, String name, DeployOptions options, boolean dryRun) {
    private static final String FORM =
            "; send {\"file\": \"/absolute/path\", \"name\": \"shop\"}; the manual's admin API reference lists the optional fields";

    private static final Set<String> FIELDS = Set.of(
            "file",
            "name",
            "where",
            "canary",
            "batch",
            "batchPercent",
            "intervalMillis",
            "manualPromotion",
            "bySite",
            "minHealthyMillis",
            "healthTimeoutMillis",
            "maxFailures",
            "pauseOnFailure",
            "minReachablePercent",
            "supersede",
            "shared",
            "message",
            "exclude",
            "include",
            "owners",
            "keepVersions",
            "dryRun");

    /** Parses a body, or throws {@link BadRequestException}. */
    static DeployRequest of(byte[] body) {
        JsonNode object = RequestBody.object(body, FIELDS, FORM);
        if (object.has("batch") && object.has("batchPercent")) {
            throw new BadRequestException("the body has both 'batch' and 'batchPercent'; send one of them");
        }
        try {
            return new DeployRequest(
                    RequestBody.path(RequestBody.text(object, "file", FORM)),
                    RequestBody.text(object, "name", FORM),
                    options(object),
                    RequestBody.flag(object, "dryRun", FORM));
        } catch (IllegalArgumentException e) {
            throw new BadRequestException(String.valueOf(e.getMessage()));
        }
    }

    private static DeployOptions options(JsonNode object) {
        DeployOptions options = DeployOptions.defaults()
                .withManualPromotion(RequestBody.flag(object, "manualPromotion", FORM))
                .withBySite(RequestBody.flag(object, "bySite", FORM))
                .withRollbackOnFailure(!RequestBody.flag(object, "pauseOnFailure", FORM))
                .withSupersede(RequestBody.flag(object, "supersede", FORM))
                .withShared(RequestBody.texts(object, "shared", FORM))
                .withMessage(object.has("message") ? RequestBody.text(object, "message", FORM) : "")
                .withDirectory(RequestBody.directory(object, FORM));
        options = RequestBody.selector(object, FORM).map(options::withSelector).orElse(options);
        options = number(object, "canary").map(options::withCanary).orElse(options);
        options = number(object, "batch").map(options::withBatch).orElse(options);
        options = number(object, "batchPercent").map(options::withBatchPercent).orElse(options);
        options = number(object, "maxFailures").map(options::withMaxFailures).orElse(options);
        options = number(object, "minReachablePercent")
                .map(options::withMinReachable)
                .orElse(options);
        options = number(object, "intervalMillis")
                .map(Duration::ofMillis)
                .map(options::withInterval)
                .orElse(options);
        options = number(object, "minHealthyMillis")
                .map(Duration::ofMillis)
                .map(options::withMinHealthy)
                .orElse(options);
        return number(object, "healthTimeoutMillis")
                .map(Duration::ofMillis)
                .map(options::withHealthTimeout)
                .orElse(options);
    }

    private static Optional<Integer> number(JsonNode object, String field) {
        if (object.has(field) && !object.get(field).isInt()) {
            throw new BadRequestException("the field '" + field + "' must be an integer, was "
                    + BadRequestException.quoted(object.get(field).toString()));
        }
        return Optional.ofNullable(object.get(field)).map(JsonNode::intValue);
    }
}

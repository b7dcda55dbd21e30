package dev.banyan.server.admin.routes;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.overlay.DeployOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The body of {@code POST /v1/deploy}. */
record DeployRequest(Path file, String name, DeployOptions options, boolean dryRun) {
    private static final String FORM =
            "; send {\"file\": \"/absolute/path\", \"name\": \"shop\"}; the manual's admin API reference lists the optional fields";

    private static final Set<String> OPTIONS = Set.of(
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
            "unshared",
            "bakeMillis",
            "keepVersions",
            "dryRun");

    private static final String PROMOTION_FORM =
            "; send {\"from\": \"test\"}; the manual's admin API reference lists the optional fields";

    /** The body of a promotion. */
    record Promotion(String from, Optional<String> version, DeployOptions options, boolean dryRun) {}

    /** Parses a body, or throws {@link BadRequestException}. */
    static DeployRequest of(byte[] body) {
        JsonNode object = object(body, FORM, "file", "name", "exclude", "include", "owners");
        return new DeployRequest(
                RequestBody.path(RequestBody.text(object, "file", FORM)),
                RequestBody.text(object, "name", FORM),
                validOptions(object),
                RequestBody.flag(object, "dryRun", FORM));
    }

    /** Parses a body, or throws {@link BadRequestException}. */
    static Promotion promotion(byte[] body) {
        JsonNode object = object(body, PROMOTION_FORM, "from", "version");
        return new Promotion(
                RequestBody.text(object, "from", PROMOTION_FORM),
                Optional.of("version")
                        .filter(object::has)
                        .map(field -> RequestBody.text(object, field, PROMOTION_FORM)),
                validOptions(object),
                RequestBody.flag(object, "dryRun", PROMOTION_FORM));
    }

    private static JsonNode object(byte[] body, String form, String... ownFields) {
        return RequestBody.object(
                body, Stream.concat(OPTIONS.stream(), Stream.of(ownFields)).collect(Collectors.toSet()), form);
    }

    private static DeployOptions validOptions(JsonNode object) {
        if (object.has("batch") && object.has("batchPercent")) {
            throw new BadRequestException("the body has both 'batch' and 'batchPercent'; send one of them");
        }
        try {
            return options(object);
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
                .withUnshared(RequestBody.texts(object, "unshared", FORM))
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
        options = number(object, "bakeMillis")
                .map(Duration::ofMillis)
                .map(options::withBake)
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

package dev.banyan.server.admin.routes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.banyan.overlay.DeploymentState;
import dev.banyan.overlay.DeploymentStatus;
import dev.banyan.overlay.Deployments;
import dev.banyan.overlay.MigrationDecision;
import dev.banyan.overlay.RollbackOptions;
import dev.banyan.server.admin.AdminBackend;
import dev.banyan.server.admin.OptionalSavings;
import dev.banyan.server.admin.json.DeploymentEnvironments;
import dev.banyan.server.admin.json.DeploymentHistory;
import dev.banyan.server.admin.json.DeploymentReport;
import dev.banyan.server.admin.json.GenerationLine;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.AllDirectives;
import org.apache.pekko.http.javadsl.server.Route;

/** Handles the requests about deployments. */
final class DeploymentRoutes extends AllDirectives {
    static final String GENERATION = "generation";
    static final String ENVIRONMENT = "environment";

    private final AdminBackend backend;
    private final DeferredResponses deferred;
    private final OpenStreams streams;

    DeploymentRoutes(AdminBackend backend, DeferredResponses deferred, OpenStreams streams) {
        this.backend = backend;
        this.deferred = deferred;
        this.streams = streams;
    }

    /** The deployments of the environment that the query parameters name. */
    Deployments view(Map<String, List<String>> parameters) {
        try {
            return Optional.ofNullable(parameters.get(ENVIRONMENT))
                    .map(values -> backend.deployments().environment(values.get(0)))
                    .orElseGet(backend::deployments);
        } catch (IllegalArgumentException e) {
            throw new BadRequestException(String.valueOf(e.getMessage()));
        }
    }

    CompletionStage<?> list(Deployments deployments) {
        return deployments
                .list()
                .thenApply(all -> Map.of(
                        "deployments", all.stream().map(DeploymentReport::of).toList()));
    }

    CompletionStage<?> status(String name, Map<String, List<String>> parameters) {
        Deployments deployments = view(parameters);
        return Optional.ofNullable(parameters.get(GENERATION))
                .map(ids -> deployments.status(name, ids.get(0)))
                .orElseGet(() -> deployments.status(name))
                .thenCompose(status -> withSavings(deployments, status));
    }

    private static CompletionStage<DeploymentReport> withSavings(Deployments deployments, DeploymentStatus status) {
        DeploymentReport plain = DeploymentReport.of(status);
        if (!status.finished() || status.generation().state() != DeploymentState.SUCCEEDED) {
            return CompletableFuture.completedStage(plain);
        }
        return OptionalSavings.orElse(
                deployments.savings(status).thenApply(savings -> DeploymentReport.of(status, savings)), plain);
    }

    Route environments(String name) {
        Deployments deployments = backend.deployments();
        return complete(Responses.json(
                StatusCodes.OK,
                new DeploymentEnvironments(name, deployments.isDeployed(name), deployments.environments(name))));
    }

    Route history(Deployments deployments, String name) {
        return complete(Responses.json(
                StatusCodes.OK,
                new DeploymentHistory(
                        name,
                        deployments.isDeployed(name),
                        deployments.history(name).stream()
                                .map(GenerationLine::of)
                                .toList())));
    }

    Route deploy(Deployments view, byte[] body) {
        DeployRequest request = DeployRequest.of(body);
        return whenDone(() -> request.dryRun()
                ? view.plan(request.file(), request.name(), request.options())
                : view.deploy(request.file(), request.name(), request.options()).thenApply(DeploymentReport::of));
    }

    private Route promote(Deployments view, String name, DeployRequest.Promotion request) {
        return whenDone(() -> request.dryRun()
                ? view.planPromotion(name, request.from(), request.version(), request.options())
                : view.promote(name, request.from(), request.version(), request.options())
                        .thenApply(DeploymentReport::of));
    }

    Route command(Deployments view, String name, String verb, byte[] body) {
        if (verb.equals("promote")) {
            return promote(view, name, DeployRequest.promotion(body));
        }
        Function<Deployments, CompletionStage<DeploymentStatus>> command = switch (verb) {
            case "pause" -> withoutBody(body, deployments -> deployments.pause(name));
            case "verify" -> withoutBody(body, deployments -> deployments.verify(name));
            case "repair" -> withoutBody(body, deployments -> deployments.repair(name));
            case "resume" -> deployments -> resume(deployments, name, body);
            case "remove" -> deployments -> deployments.remove(name, flag(body, "deleteFiles"));
            case "rollback" -> deployments -> deployments.rollback(name, rollback(body));
            default -> null;
        };
        return command == null ? reject() : whenDone(() -> command.apply(view).thenApply(DeploymentReport::of));
    }

    private static <T> T withoutBody(byte[] body, T command) {
        RequestBody.empty(body);
        return command;
    }

    private static boolean flag(byte[] body, String field) {
        String form = "; send {}, or {\"" + field + "\": true}";
        return RequestBody.flag(optional(body, Set.of(field), form), field, form);
    }

    private static JsonNode optional(byte[] body, Set<String> fields, String form) {
        return body.length == 0 ? MissingNode.getInstance() : RequestBody.object(body, fields, form);
    }

    private static CompletionStage<DeploymentStatus> resume(Deployments deployments, String name, byte[] body) {
        String form = "; send {}, or {\"ignoreOffline\": true, \"migration\": \"retry\"}";
        JsonNode object = optional(body, Set.of("ignoreOffline", "migration"), form);
        boolean ignoreOffline = RequestBody.flag(object, "ignoreOffline", form);
        if (!object.has("migration")) {
            return deployments.resume(name, ignoreOffline);
        }
        String text = RequestBody.text(object, "migration", form);
        return deployments.resume(
                name,
                ignoreOffline,
                Stream.of(MigrationDecision.values())
                        .filter(decision -> decision.name().equalsIgnoreCase(text))
                        .findFirst()
                        .orElseThrow(() -> new BadRequestException("the field 'migration' must be retry or skip, was "
                                + BadRequestException.quoted(text))));
    }

    private static RollbackOptions rollback(byte[] body) {
        String form = "; send {} for the previous version, or {\"version\": \"3f2a91c0\", \"now\": true}";
        JsonNode object = optional(body, Set.of("version", "now", RequestBody.WHERE), form);
        RollbackOptions options = RollbackOptions.defaults().withImmediate(RequestBody.flag(object, "now", form));
        options = RequestBody.selector(object, form).map(options::withSelector).orElse(options);
        return object.has("version") ? options.withVersion(RequestBody.text(object, "version", form)) : options;
    }

    /** Copying or verifying a large version takes longer than a request may. */
    private Route whenDone(Supplier<CompletionStage<?>> work) {
        return streams.ifBelowLimit(() ->
                withoutRequestTimeout(() -> completeWithFuture(deferred.of(work.get(), ErrorResponses::ofFailure))));
    }
}

package dev.banyan.server.admin.routes;

import dev.banyan.overlay.DeploymentStatus;
import dev.banyan.overlay.Deployments;
import dev.banyan.server.admin.AdminBackend;
import dev.banyan.server.admin.json.DeploymentHistory;
import dev.banyan.server.admin.json.DeploymentReport;
import dev.banyan.server.admin.json.GenerationLine;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.AllDirectives;
import org.apache.pekko.http.javadsl.server.Route;

/** Handles the requests about deployments. */
final class DeploymentRoutes extends AllDirectives {
    static final String GENERATION = "generation";

    private final AdminBackend backend;
    private final DeferredResponses deferred;
    private final OpenStreams streams;

    DeploymentRoutes(AdminBackend backend, DeferredResponses deferred, OpenStreams streams) {
        this.backend = backend;
        this.deferred = deferred;
        this.streams = streams;
    }

    CompletionStage<?> list() {
        return backend.deployments()
                .list()
                .thenApply(all -> Map.of(
                        "deployments", all.stream().map(DeploymentReport::of).toList()));
    }

    CompletionStage<?> status(String name, Map<String, List<String>> parameters) {
        Deployments deployments = backend.deployments();
        return Optional.ofNullable(parameters.get(GENERATION))
                .map(ids -> deployments.status(name, ids.get(0)))
                .orElseGet(() -> deployments.status(name))
                .thenApply(DeploymentReport::of);
    }

    Route history(String name) {
        Deployments deployments = backend.deployments();
        return complete(Responses.json(
                StatusCodes.OK,
                new DeploymentHistory(
                        name,
                        deployments.isDeployed(name),
                        deployments.history(name).stream()
                                .map(GenerationLine::of)
                                .toList())));
    }

    Route deploy(byte[] body) {
        DeployRequest request = DeployRequest.of(body);
        return whenDone(() -> request.dryRun()
                ? backend.deployments().plan(request.file(), request.name(), request.options())
                : backend.deployments()
                        .deploy(request.file(), request.name(), request.options())
                        .thenApply(DeploymentReport::of));
    }

    Route command(String name, String verb, byte[] body) {
        Function<Deployments, CompletionStage<DeploymentStatus>> command = switch (verb) {
            case "pause" -> withoutBody(body, deployments -> deployments.pause(name));
            case "verify" -> withoutBody(body, deployments -> deployments.verify(name));
            case "repair" -> withoutBody(body, deployments -> deployments.repair(name));
            case "resume" -> deployments -> deployments.resume(name, flag(body, "ignoreOffline"));
            case "remove" -> deployments -> deployments.remove(name, flag(body, "deleteFiles"));
            case "rollback" -> deployments -> deployments.rollback(name, version(body));
            default -> null;
        };
        return command == null
                ? reject()
                : whenDone(() -> command.apply(backend.deployments()).thenApply(DeploymentReport::of));
    }

    private static <T> T withoutBody(byte[] body, T command) {
        RequestBody.empty(body);
        return command;
    }

    private static boolean flag(byte[] body, String field) {
        String form = "; send {}, or {\"" + field + "\": true}";
        return body.length > 0 && RequestBody.flag(RequestBody.object(body, Set.of(field), form), field, form);
    }

    private static Optional<String> version(byte[] body) {
        String form = "; send {} for the previous version, or {\"version\": \"3f2a91c0\"}";
        return Optional.of(body)
                .filter(bytes -> bytes.length > 0)
                .map(bytes -> RequestBody.object(bytes, Set.of("version"), form))
                .filter(object -> object.has("version"))
                .map(object -> RequestBody.text(object, "version", form));
    }

    /** Copying or verifying a large version takes longer than a request may. */
    private Route whenDone(Supplier<CompletionStage<?>> work) {
        return streams.ifBelowLimit(() ->
                withoutRequestTimeout(() -> completeWithFuture(deferred.of(work.get(), ErrorResponses::ofFailure))));
    }
}

package dev.banyan.server.admin.routes;

import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.DeployedApplication;
import dev.banyan.overlay.DeploymentState;
import dev.banyan.overlay.DeploymentStatus;
import dev.banyan.overlay.Deployments;
import dev.banyan.overlay.Requester;
import dev.banyan.overlay.deploy.core.Environments;
import dev.banyan.server.admin.AdminBackend;
import dev.banyan.server.admin.OptionalSavings;
import dev.banyan.server.admin.json.DeploymentEnvironments;
import dev.banyan.server.admin.json.DeploymentHistory;
import dev.banyan.server.admin.json.DeploymentReport;
import dev.banyan.server.admin.json.GenerationLine;
import dev.banyan.server.admin.request.BadRequestException;
import dev.banyan.server.admin.request.DeployRequest;
import dev.banyan.server.admin.request.DeploymentRollbackRequest;
import dev.banyan.server.admin.request.PromoteRequest;
import dev.banyan.server.admin.request.RemoveDeploymentRequest;
import dev.banyan.server.admin.request.RequestReader;
import dev.banyan.server.admin.request.ResumeRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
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
                .thenCompose(status -> detailed(deployments, status));
    }

    static CompletionStage<DeploymentReport> detailed(Deployments deployments, DeploymentStatus status) {
        Deployments own = deployments.environment(Environments.text(status.environment()));
        Map<String, Requester> requesters = own.requesters(status.plainName());
        Map<String, DeployedApplication> applications = own.applications(status.plainName());
        DeploymentReport plain = DeploymentReport.of(status, null, requesters, applications);
        if (!status.finished() || status.generation().state() != DeploymentState.SUCCEEDED) {
            return CompletableFuture.completedStage(plain);
        }
        return OptionalSavings.orElse(
                deployments
                        .savings(status)
                        .thenApply(savings -> DeploymentReport.of(status, savings, requesters, applications)),
                plain);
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
                        GenerationLine.history(deployments.history(name), deployments.requesters(name)))));
    }

    Route deploy(Deployments view, byte[] body) {
        DeployRequest request = RequestReader.read(body, DeployRequest.class);
        Path file = request.path();
        DeployOptions options = request.options();
        return whenDone(() -> request.dryRun()
                ? view.plan(file, request.name(), options)
                : view.deploy(file, request.name(), options).thenApply(DeploymentReport::of));
    }

    private static Supplier<CompletionStage<?>> promotion(Deployments view, String name, PromoteRequest request) {
        DeployOptions options = request.options();
        return () -> request.dryRun()
                ? view.planPromotion(name, request.from(), request.version(), options)
                : view.promote(name, request.from(), request.version(), options).thenApply(DeploymentReport::of);
    }

    Route command(Deployments view, String name, String verb, byte[] body) {
        return work(view, name, verb, body).map(this::whenDone).orElseGet(this::reject);
    }

    /** Returns the command that a verb in a path names, ready to start; empty if there is none. */
    static Optional<Supplier<CompletionStage<?>>> work(Deployments view, String name, String verb, byte[] body) {
        if (verb.equals("promote")) {
            return Optional.of(promotion(view, name, RequestReader.read(body, PromoteRequest.class)));
        }
        Function<Deployments, CompletionStage<DeploymentStatus>> command = switch (verb) {
            case "pause" -> withoutBody(body, deployments -> deployments.pause(name));
            case "verify" -> withoutBody(body, deployments -> deployments.verify(name));
            case "repair" -> withoutBody(body, deployments -> deployments.repair(name));
            case "resume" -> deployments -> resume(deployments, name, body);
            case "remove" -> deployments -> remove(deployments, name, body);
            case "rollback" -> deployments -> rollback(deployments, name, body);
            default -> null;
        };
        return Optional.ofNullable(command).map(known -> () -> known.apply(view).thenApply(DeploymentReport::of));
    }

    private static <T> T withoutBody(byte[] body, T command) {
        RequestReader.requireEmpty(body);
        return command;
    }

    private static CompletionStage<DeploymentStatus> resume(Deployments deployments, String name, byte[] body) {
        ResumeRequest request = RequestReader.read(body, ResumeRequest.class);
        return request.decision()
                .map(decision -> deployments.resume(name, request.ignoreOffline(), decision))
                .orElseGet(() -> deployments.resume(name, request.ignoreOffline()));
    }

    private static CompletionStage<DeploymentStatus> remove(Deployments deployments, String name, byte[] body) {
        RemoveDeploymentRequest request = RequestReader.read(body, RemoveDeploymentRequest.class);
        return deployments.remove(name, request.deleteFiles());
    }

    private static CompletionStage<DeploymentStatus> rollback(Deployments deployments, String name, byte[] body) {
        DeploymentRollbackRequest request = RequestReader.read(body, DeploymentRollbackRequest.class);
        return deployments.rollback(name, request.options());
    }

    /** Copying or verifying a large version takes longer than a request may. */
    Route whenDone(Supplier<CompletionStage<?>> work) {
        return streams.ifBelowLimit(() ->
                withoutRequestTimeout(() -> completeWithFuture(deferred.of(work.get(), ErrorResponses::ofFailure))));
    }
}

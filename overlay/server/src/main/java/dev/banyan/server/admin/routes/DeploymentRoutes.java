package dev.banyan.server.admin.routes;

import static dev.banyan.server.admin.routes.Responses.ok;
import static dev.banyan.server.admin.routes.Responses.okWhenDone;

import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.DeployedApplication;
import dev.banyan.overlay.DeploymentGeneration;
import dev.banyan.overlay.DeploymentState;
import dev.banyan.overlay.DeploymentStatus;
import dev.banyan.overlay.Deployments;
import dev.banyan.overlay.Requester;
import dev.banyan.overlay.RollbackOptions;
import dev.banyan.overlay.deploy.core.Environments;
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
import dev.banyan.server.admin.request.ResumeRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.server.Route;

/** Handles the requests about deployments. */
final class DeploymentRoutes {
    static final String GENERATION = "generation";
    static final String ENVIRONMENT = "environment";

    /** Starts a command on the deployment in the request's path. Used by both the admin and the remote port. */
    @FunctionalInterface
    interface Command {
        CompletionStage<?> start(Deployments view, ApiRequest request);
    }

    private DeploymentRoutes() {}

    /** Returns the {@link Deployments} API, bound to the environment in the query if the query names one. */
    static Deployments view(ApiRequest request) {
        return request.query()
                .text(ENVIRONMENT)
                .map(environment -> view(request, environment))
                .orElseGet(request.backend()::deployments);
    }

    static Deployments view(ApiRequest request, String environment) {
        try {
            return request.backend().deployments().environment(environment);
        } catch (IllegalArgumentException e) {
            throw new BadRequestException(String.valueOf(e.getMessage()));
        }
    }

    static Route list(LocalRequest request) {
        return okWhenDone(view(request)
                .list()
                .thenApply(all -> Map.of(
                        "deployments", all.stream().map(DeploymentReport::of).toList())));
    }

    static Route status(LocalRequest request) {
        Deployments view = view(request);
        return okWhenDone(status(view, request).thenCompose(status -> detailedReport(view, status)));
    }

    static CompletionStage<DeploymentStatus> status(Deployments view, ApiRequest request) {
        return request.query()
                .text(GENERATION)
                .map(id -> view.status(request.name(), id))
                .orElseGet(() -> view.status(request.name()));
    }

    /** Builds a report with the requesters, the applications and, after a success, the bytes saved. */
    static CompletionStage<DeploymentReport> detailedReport(Deployments deployments, DeploymentStatus status) {
        Deployments own = deployments.environment(Environments.displayName(status.environment()));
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

    static Route environments(LocalRequest request) {
        String name = request.name();
        Deployments deployments = request.backend().deployments();
        return ok(new DeploymentEnvironments(name, deployments.isDeployed(name), deployments.environments(name)));
    }

    static Route history(LocalRequest request) {
        Deployments view = view(request);
        return history(view, request.name(), view.history(request.name()));
    }

    static Route history(Deployments view, String name, List<DeploymentGeneration> shown) {
        return ok(new DeploymentHistory(
                name, view.isDeployed(name), GenerationLine.history(shown, view.requesters(name))));
    }

    static Route deploy(LocalRequest request) {
        Deployments view = view(request);
        DeployRequest body = request.body(DeployRequest.class);
        Path file = body.path();
        DeployOptions options = body.options();
        return request.port()
                .deferred
                .start(() -> body.dryRun()
                        ? view.plan(file, body.name(), options)
                        : view.deploy(file, body.name(), options).thenApply(DeploymentReport::of));
    }

    /** Runs a command and defers its response, because copying or verifying a large version takes longer than the request timeout. */
    static Route execute(LocalRequest request, Command command) {
        Deployments view = view(request);
        return request.port().deferred.start(() -> command.start(view, request));
    }

    static CompletionStage<?> promote(Deployments view, ApiRequest request) {
        PromoteRequest body = request.body(PromoteRequest.class);
        return body.dryRun()
                ? view.planPromotion(request.name(), body.from(), body.version(), body.options())
                : view.promote(request.name(), body.from(), body.version(), body.options())
                        .thenApply(DeploymentReport::of);
    }

    static CompletionStage<?> pause(Deployments view, ApiRequest request) {
        request.requireEmptyBody();
        return view.pause(request.name()).thenApply(DeploymentReport::of);
    }

    static CompletionStage<?> verify(Deployments view, ApiRequest request) {
        request.requireEmptyBody();
        return view.verify(request.name()).thenApply(DeploymentReport::of);
    }

    static CompletionStage<?> repair(Deployments view, ApiRequest request) {
        request.requireEmptyBody();
        return view.repair(request.name()).thenApply(DeploymentReport::of);
    }

    static CompletionStage<?> resume(Deployments view, ApiRequest request) {
        ResumeRequest body = request.body(ResumeRequest.class);
        return body.decision()
                .map(decision -> view.resume(request.name(), body.ignoreOffline(), decision))
                .orElseGet(() -> view.resume(request.name(), body.ignoreOffline()))
                .thenApply(DeploymentReport::of);
    }

    static CompletionStage<?> remove(Deployments view, ApiRequest request) {
        boolean deleteFiles = request.body(RemoveDeploymentRequest.class).deleteFiles();
        return view.remove(request.name(), deleteFiles).thenApply(DeploymentReport::of);
    }

    static CompletionStage<?> rollback(Deployments view, ApiRequest request) {
        RollbackOptions options = request.body(DeploymentRollbackRequest.class).options();
        return view.rollback(request.name(), options).thenApply(DeploymentReport::of);
    }
}

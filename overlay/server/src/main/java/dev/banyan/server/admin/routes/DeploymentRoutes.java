package dev.banyan.server.admin.routes;

import static dev.banyan.server.admin.routes.Responses.ok;
import static dev.banyan.server.admin.routes.Responses.okWhenDone;

import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.DeploymentGeneration;
import dev.banyan.overlay.DeploymentState;
import dev.banyan.overlay.DeploymentStatus;
import dev.banyan.overlay.RollbackOptions;
import dev.banyan.overlay.Savings;
import dev.banyan.overlay.deploy.ClientDeployments;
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
import org.jspecify.annotations.Nullable;

/** Handles the requests about deployments. */
final class DeploymentRoutes {
    static final String GENERATION = "generation";
    static final String ENVIRONMENT = "environment";
    static final String EXPECT = "expect";

    /** Starts a command on the deployment named in the URL path. Used by both the admin and the remote port. */
    @FunctionalInterface
    interface Command {
        CompletionStage<?> start(ClientDeployments deployments, ApiRequest request);
    }

    private DeploymentRoutes() {}

    /** Returns the {@link ClientDeployments} API, bound to the environment in the query if the query names one. */
    static ClientDeployments deploymentsFor(ApiRequest request) {
        return request.query()
                .text(ENVIRONMENT)
                .map(environment -> deploymentsFor(request, environment))
                .orElseGet(request.backend()::deployments);
    }

    static ClientDeployments deploymentsFor(ApiRequest request, String environment) {
        return BadRequestException.validating(
                () -> request.backend().deployments().environment(environment));
    }

    /** Lists the deployments that the caller may see. */
    static Route list(ApiRequest request) {
        ClientDeployments deployments = deploymentsFor(request);
        return okWhenDone(deployments
                .list()
                .thenApply(all -> Map.of(
                        "deployments",
                        all.stream()
                                .filter(status -> request.callerSatisfies(
                                        caller -> RemoteDeployments.isVisibleTo(caller, status)))
                                .map(status -> report(deployments, status, null))
                                .toList())));
    }

    static Route actions(LocalRequest request) {
        return okWhenDone(deploymentsFor(request).actions(request.name()));
    }

    static Route status(LocalRequest request) {
        ClientDeployments deployments = deploymentsFor(request);
        return okWhenDone(
                requestedStatus(deployments, request).thenCompose(status -> detailedReport(deployments, status)));
    }

    static CompletionStage<DeploymentStatus> requestedStatus(ClientDeployments deployments, ApiRequest request) {
        return request.query()
                .text(GENERATION)
                .map(id -> deployments.status(request.name(), id))
                .orElseGet(() -> deployments.status(request.name()));
    }

    private static DeploymentReport report(
            ClientDeployments deployments, DeploymentStatus status, @Nullable Savings savings) {
        ClientDeployments inEnvironment = deployments.environment(Environments.displayName(status.environment()));
        String name = status.plainName();
        return DeploymentReport.of(
                status,
                savings,
                inEnvironment.requesters(name),
                inEnvironment.applications(name),
                deployments.waves(status));
    }

    /** Builds a report that, after a success, has the bytes saved. */
    static CompletionStage<DeploymentReport> detailedReport(ClientDeployments deployments, DeploymentStatus status) {
        DeploymentReport withoutSavings = report(deployments, status, null);
        if (!status.finished() || status.generation().state() != DeploymentState.SUCCEEDED) {
            return CompletableFuture.completedStage(withoutSavings);
        }
        return OptionalSavings.orElse(
                deployments.savings(status).thenApply(savings -> report(deployments, status, savings)), withoutSavings);
    }

    static Route environments(LocalRequest request) {
        String name = request.name();
        ClientDeployments deployments = request.backend().deployments();
        return ok(new DeploymentEnvironments(name, deployments.isDeployed(name), deployments.environments(name)));
    }

    static Route history(LocalRequest request) {
        ClientDeployments deployments = deploymentsFor(request);
        return history(deployments, request.name(), deployments.history(request.name()));
    }

    static Route history(ClientDeployments deployments, String name, List<DeploymentGeneration> generations) {
        return ok(new DeploymentHistory(
                name, deployments.isDeployed(name), GenerationLine.history(generations, deployments.requesters(name))));
    }

    static Route deploy(LocalRequest request) {
        ClientDeployments deployments = deploymentsFor(request);
        DeployRequest body = request.body(DeployRequest.class);
        Path file = body.path();
        DeployOptions options = body.options();
        return request.port()
                .deferredResponses
                .start(() -> body.dryRun()
                        ? deployments.plan(file, body.name(), options)
                        : deployments.deploy(file, body.name(), options).thenApply(DeploymentReport::of));
    }

    /** Runs a command and defers its response, because copying or verifying a large version takes longer than the request timeout. */
    static Route execute(LocalRequest request, Command command) {
        ClientDeployments deployments = deploymentsFor(request);
        return request.port().deferredResponses.start(() -> command.start(deployments, request));
    }

    static CompletionStage<?> promote(ClientDeployments deployments, ApiRequest request) {
        PromoteRequest body = request.body(PromoteRequest.class);
        return body.dryRun()
                ? deployments.planPromotion(request.name(), body.from(), body.version(), body.options())
                : deployments
                        .promote(request.name(), body.from(), body.version(), body.options())
                        .thenApply(DeploymentReport::of);
    }

    static CompletionStage<?> pause(ClientDeployments deployments, ApiRequest request) {
        request.requireEmptyBody();
        return deployments.pause(request.name()).thenApply(DeploymentReport::of);
    }

    static CompletionStage<?> verify(ClientDeployments deployments, ApiRequest request) {
        request.requireEmptyBody();
        return deployments.verify(request.name()).thenApply(DeploymentReport::of);
    }

    static CompletionStage<?> repair(ClientDeployments deployments, ApiRequest request) {
        request.requireEmptyBody();
        return deployments.repair(request.name()).thenApply(DeploymentReport::of);
    }

    static CompletionStage<?> resume(ClientDeployments deployments, ApiRequest request) {
        ResumeRequest body = request.body(ResumeRequest.class);
        return body.decision()
                .map(decision -> deployments.resume(request.name(), body.ignoreOffline(), decision))
                .orElseGet(() -> deployments.resume(request.name(), body.ignoreOffline()))
                .thenApply(DeploymentReport::of);
    }

    static CompletionStage<?> remove(ClientDeployments deployments, ApiRequest request) {
        boolean deleteFiles = request.body(RemoveDeploymentRequest.class).deleteFiles();
        return deployments.remove(request.name(), deleteFiles).thenApply(DeploymentReport::of);
    }

    static CompletionStage<?> rollback(ClientDeployments deployments, ApiRequest request) {
        RollbackOptions options = request.body(DeploymentRollbackRequest.class).options();
        return deployments.rollback(request.name(), options).thenApply(DeploymentReport::of);
    }
}

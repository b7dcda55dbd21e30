package dev.banyan.server.admin.routes;

import dev.banyan.overlay.DeploymentGeneration;
import dev.banyan.overlay.DeploymentStatus;
import dev.banyan.overlay.Deployments;
import dev.banyan.overlay.OverlayException;
import dev.banyan.server.access.Caller;
import dev.banyan.server.access.ForbiddenException;
import dev.banyan.server.access.Permissions;
import dev.banyan.server.access.Verb;
import dev.banyan.server.access.http.RemoteRequest;
import dev.banyan.server.access.http.Rule;
import dev.banyan.server.admin.AdminBackend;
import dev.banyan.server.admin.json.DeploymentEnvironments;
import dev.banyan.server.admin.json.DeploymentHistory;
import dev.banyan.server.admin.json.DeploymentReport;
import dev.banyan.server.admin.json.GenerationLine;
import dev.banyan.server.admin.request.PromoteRequest;
import dev.banyan.server.admin.request.RequestReader;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.AllDirectives;
import org.apache.pekko.http.javadsl.server.Route;

/** Handles the requests about deployments on the remote port. A deployment is within a grant if its name, environment and selector are. */
final class RemoteDeployments extends AllDirectives {
    private final AdminBackend backend;
    private final DeploymentRoutes local;

    RemoteDeployments(AdminBackend backend, DeploymentRoutes local) {
        this.backend = backend;
        this.local = local;
    }

    Route list(RemoteRequest request) {
        Caller caller = request.caller();
        return onSuccess(
                local.view(request.parameters()).list(),
                all -> json(Map.of(
                        "deployments",
                        all.stream()
                                .filter(status -> caller.can(Verb.READ, status.plainName())
                                        && caller.hasEnvironment(status.environment())
                                        && caller.covers(status.generation().selector()))
                                .map(DeploymentReport::of)
                                .toList())));
    }

    Route status(RemoteRequest request) {
        String name = request.variable(Rule.NAME);
        Caller caller = request.caller();
        Optional<String> generation = request.parameter(DeploymentRoutes.GENERATION);
        // A generation identifies its environment, even one that has been removed.
        Deployments view = generation.isPresent() ? local.view(request.parameters()) : view(request, true);
        CompletionStage<DeploymentStatus> status =
                generation.isPresent() ? view.status(name, generation.get()) : view.status(name);
        return onSuccess(
                status.thenCompose(found -> {
                    caller.requireEnvironment(found.environment());
                    caller.requireCovered(name, found.generation().selector());
                    return DeploymentRoutes.detailed(view, found);
                }),
                this::json);
    }

    Route history(RemoteRequest request) {
        String name = request.variable(Rule.NAME);
        Deployments view = view(request, true);
        return json(new DeploymentHistory(
                name,
                view.isDeployed(name),
                GenerationLine.history(coveredHistory(request, view), view.requesters(name))));
    }

    private static List<DeploymentGeneration> coveredHistory(RemoteRequest request, Deployments view) {
        String name = request.variable(Rule.NAME);
        List<DeploymentGeneration> history = view.history(name);
        if (view.isDeployed(name) && !history.isEmpty()) {
            request.caller().requireCovered(name, history.get(0).selector());
        }
        return history.stream()
                .filter(generation -> request.caller().covers(generation.selector()))
                .toList();
    }

    Route environments(RemoteRequest request) {
        String name = request.variable(Rule.NAME);
        List<String> own = ownEnvironments(request);
        boolean isDeployed = own.stream()
                .anyMatch(one -> backend.deployments().environment(one).isDeployed(name));
        return json(new DeploymentEnvironments(name, isDeployed, own));
    }

    private List<String> ownEnvironments(RemoteRequest request) {
        return backend.deployments().environments(request.variable(Rule.NAME)).stream()
                .filter(request.caller()::hasEnvironment)
                .toList();
    }

    /** The environment of the query or, without one, the only one within the grant. A query prefers the default environment. */
    private Deployments view(RemoteRequest request, boolean isQuery) {
        if (request.parameter(Rule.ENVIRONMENT).isPresent() || request.caller().hasAllEnvironments()) {
            return local.view(request.parameters());
        }
        List<String> own = ownEnvironments(request);
        if (own.size() == 1) {
            return backend.deployments().environment(own.get(0));
        }
        if (own.isEmpty() || (isQuery && own.contains(Permissions.DEFAULT_ENVIRONMENT))) {
            request.caller().requireEnvironment("");
            return backend.deployments().environment(Permissions.DEFAULT_ENVIRONMENT);
        }
        throw new OverlayException(request.variable(Rule.NAME) + " is deployed in environments ("
                + String.join(", ", own) + "); name one with --environment");
    }

    Route verify(RemoteRequest request) {
        Deployments view = view(request, true);
        coveredHistory(request, view);
        return execute(request, view, "verify");
    }

    Route promote(RemoteRequest request) {
        return execute(request, local.view(request.parameters()).onBehalfOf(request.requester()), "promote");
    }

    /** Executes a command on an existing deployment, which checks the selector itself. */
    Route command(RemoteRequest request, String verb) {
        return execute(request, view(request, false).onBehalfOf(request.requester()), verb);
    }

    private Route execute(RemoteRequest request, Deployments view, String verb) {
        Supplier<CompletionStage<?>> work = DeploymentRoutes.work(
                        view, request.variable(Rule.NAME), verb, request.body())
                .orElseThrow();
        return local.whenDone(() -> RemoteWork.start(request, work));
    }

    /** A promotion reads its source, and may name other images. */
    void requireSource(RemoteRequest request) {
        PromoteRequest promotion = RequestReader.read(request.body(), PromoteRequest.class);
        request.caller().requireEnvironment(promotion.from());
        request.caller().requireImages(promotion.options());
        // A grant that lists its environments may promote between them, although each has its own members.
        if (request.caller().hasAllEnvironments()) {
            requireCoveredSource(request, promotion);
        }
    }

    private void requireCoveredSource(RemoteRequest request, PromoteRequest promotion) {
        String name = request.variable(Rule.NAME);
        Deployments source = local.view(Map.of(Rule.ENVIRONMENT, List.of(promotion.from())));
        if (request.caller().limit().isEmpty() || !source.isDeployed(name)) {
            return;
        }
        List<DeploymentGeneration> history = source.history(name);
        boolean isCovered = request.caller().covers(history.get(0).selector())
                && promotion.version().stream()
                        .map(digits -> digits.strip().toLowerCase(Locale.ROOT))
                        .allMatch(digits -> history.stream()
                                .filter(generation -> generation.version().startsWith(digits))
                                .anyMatch(generation -> request.caller().covers(generation.selector())));
        if (!isCovered) {
            throw new ForbiddenException(
                    "the grant '" + request.caller().grant().name()
                            + "' includes no such version of " + name + " in " + promotion.from()
                            + "; to promote from other members, it must list both environments in --environments");
        }
    }

    private Route json(Object report) {
        return complete(Responses.json(StatusCodes.OK, report));
    }
}

package dev.banyan.server.admin.routes;

import static dev.banyan.server.admin.routes.DeploymentRoutes.ENVIRONMENT;
import static dev.banyan.server.admin.routes.DeploymentRoutes.GENERATION;
import static dev.banyan.server.admin.routes.Responses.ok;
import static org.apache.pekko.http.javadsl.server.Directives.onSuccess;

import dev.banyan.overlay.DeploymentGeneration;
import dev.banyan.overlay.DeploymentStatus;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.deploy.ClientDeployments;
import dev.banyan.overlay.deploy.Requester;
import dev.banyan.server.access.Caller;
import dev.banyan.server.access.ForbiddenException;
import dev.banyan.server.access.Permissions;
import dev.banyan.server.access.Verb;
import dev.banyan.server.admin.json.DeploymentEnvironments;
import dev.banyan.server.admin.request.PromoteRequest;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import org.apache.pekko.http.javadsl.server.Route;

/** Handles the requests about deployments on the remote port. The caller's grant must cover a deployment's name, environment and selector. */
final class RemoteDeployments {
    private RemoteDeployments() {}

    static boolean isVisibleTo(Caller caller, DeploymentStatus status) {
        return caller.can(Verb.READ, status.plainName())
                && caller.hasEnvironment(status.environment())
                && caller.coversSelector(status.generation().selector());
    }

    static Route actions(RemoteRequest request) {
        ClientDeployments view = view(request, true);
        Caller caller = request.caller();
        view.history(request.name()).stream()
                .limit(1)
                .forEach(head -> caller.requireCovered(request.name(), head.selector()));
        Requester requester = new Requester(caller.subject(), caller.job(), "", caller.grantSelector());
        return onSuccess(view.onBehalfOf(requester).actions(request.name()), Responses::ok);
    }

    static Route status(RemoteRequest request) {
        String name = request.name();
        Caller caller = request.caller();
        // A generation in the query identifies its environment, even a removed one, so do not let view() choose.
        ClientDeployments view = request.query().text(GENERATION).isPresent()
                ? DeploymentRoutes.deploymentsFor(request)
                : view(request, true);
        return onSuccess(
                DeploymentRoutes.requestedStatus(view, request).thenCompose(found -> {
                    caller.requireEnvironment(found.environment());
                    caller.requireCovered(name, found.generation().selector());
                    return DeploymentRoutes.detailedReport(view, found);
                }),
                Responses::ok);
    }

    static Route history(RemoteRequest request) {
        ClientDeployments view = view(request, true);
        return DeploymentRoutes.history(view, request.name(), authorizeAndListHistory(request, view));
    }

    private static List<DeploymentGeneration> authorizeAndListHistory(RemoteRequest request, ClientDeployments view) {
        String name = request.name();
        List<DeploymentGeneration> history = view.history(name);
        if (view.isDeployed(name) && !history.isEmpty()) {
            request.caller().requireCovered(name, history.getFirst().selector());
        }
        return history.stream()
                .filter(generation -> request.caller().coversSelector(generation.selector()))
                .toList();
    }

    static Route environments(RemoteRequest request) {
        String name = request.name();
        List<String> granted = grantedEnvironments(request);
        boolean isDeployed = granted.stream()
                .anyMatch(environment ->
                        request.backend().deployments().environment(environment).isDeployed(name));
        return ok(new DeploymentEnvironments(name, isDeployed, granted));
    }

    private static List<String> grantedEnvironments(RemoteRequest request) {
        return request.backend().deployments().environments(request.name()).stream()
                .filter(request.caller()::hasEnvironment)
                .toList();
    }

    /**
     * Chooses the environment: the URL's, or else the only one of the deployment that the grant includes. If there is
     * none, uses the default one. If there are several, throws, unless the request is a read and one of them is the
     * default. A grant for all environments leaves the choice to {@link ClientDeployments}.
     */
    private static ClientDeployments view(RemoteRequest request, boolean isRead) {
        if (request.query().text(ENVIRONMENT).isPresent() || request.caller().hasAllEnvironments()) {
            return DeploymentRoutes.deploymentsFor(request);
        }
        List<String> granted = grantedEnvironments(request);
        if (granted.size() == 1) {
            return request.backend().deployments().environment(granted.getFirst());
        }
        if (granted.isEmpty() || (isRead && granted.contains(Permissions.DEFAULT_ENVIRONMENT))) {
            request.caller().requireEnvironment("");
            return request.backend().deployments().environment(Permissions.DEFAULT_ENVIRONMENT);
        }
        throw new OverlayException(request.name() + " is deployed in environments (" + String.join(", ", granted)
                + "); name one with --environment");
    }

    static ClientDeployments verificationView(RemoteRequest request) {
        ClientDeployments view = view(request, true);
        authorizeAndListHistory(request, view);
        return view;
    }

    static ClientDeployments promotionView(RemoteRequest request) {
        return DeploymentRoutes.deploymentsFor(request).onBehalfOf(request.requester(UnaryOperator.identity()));
    }

    /** Returns the API for a command on an existing deployment. The command itself checks the deployment's selector against the grant. */
    static ClientDeployments commandView(RemoteRequest request) {
        return view(request, false).onBehalfOf(request.requester(UnaryOperator.identity()));
    }

    static Route execute(RemoteRequest request, ClientDeployments view, DeploymentRoutes.Command command) {
        return RemoteWork.start(request, () -> command.start(view, request));
    }

    /** Requires the grant to include the source environment of a promotion, and any images that the promotion names. */
    static void requirePromotionSource(RemoteRequest request) {
        PromoteRequest promotion = request.body(PromoteRequest.class);
        request.caller().requireEnvironment(promotion.from());
        request.caller().requireImages(promotion.options());
        // A grant that lists its environments may promote between them even if it excludes the source's members.
        if (request.caller().hasAllEnvironments()) {
            requireCoveredSource(request, promotion);
        }
    }

    private static void requireCoveredSource(RemoteRequest request, PromoteRequest promotion) {
        String name = request.name();
        ClientDeployments source = DeploymentRoutes.deploymentsFor(request, promotion.from());
        if (request.caller().grantSelector().isEmpty() || !source.isDeployed(name)) {
            return;
        }
        List<DeploymentGeneration> history = source.history(name);
        boolean isCovered = request.caller().coversSelector(history.getFirst().selector())
                && promotion.version().stream()
                        .map(versionPrefix -> versionPrefix.strip().toLowerCase(Locale.ROOT))
                        .allMatch(versionPrefix -> history.stream()
                                .filter(generation -> generation.version().startsWith(versionPrefix))
                                .anyMatch(generation -> request.caller().coversSelector(generation.selector())));
        if (!isCovered) {
            throw new ForbiddenException(
                    "the grant '" + request.caller().grant().name()
                            + "' includes no such version of " + name + " in " + promotion.from()
                            + "; to promote from other members, it must list both environments in --environments");
        }
    }
}

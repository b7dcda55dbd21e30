package dev.banyan.server.admin.routes;

import static dev.banyan.server.access.Verb.DEPLOY;
import static dev.banyan.server.access.Verb.PUSH;
import static dev.banyan.server.access.Verb.READ;
import static dev.banyan.server.access.Verb.REMOVE;
import static dev.banyan.server.access.Verb.ROLLBACK;
import static dev.banyan.server.access.Verb.SEND;
import static dev.banyan.server.access.http.Rule.ENVIRONMENT;

import dev.banyan.server.access.Caller;
import dev.banyan.server.access.Verb;
import dev.banyan.server.access.http.RemoteRequest;
import dev.banyan.server.access.http.RemoteRoute;
import dev.banyan.server.access.http.Rule;
import dev.banyan.server.admin.AdminBackend;
import dev.banyan.server.admin.AdminSettings;
import dev.banyan.server.admin.json.MemberLine;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.server.Route;

/**
 * All routes of the remote port, each with its rule. The first match serves a request. No route may take a path on the
 * node or a URL for the node to fetch.
 */
final class RemoteTable {
    private static final String DEPLOYMENT = "/v1/deployments/{name}";
    private static final String TRANSFER = "/v1/transfers/{source}/{incarnation}/{number}";

    private final List<RemoteRoute> routes = new ArrayList<>();

    RemoteTable(
            ActorSystem<?> system,
            AdminSettings settings,
            RemoteGateway remote,
            AdminBackend backend,
            OpenStreams streams) {
        DeferredResponses deferred = new DeferredResponses(settings, streams);
        long uploadBytesMax = remote.settings().uploadBytesMax();
        routes.addAll(logins(new RemoteLogins(remote)));
        routes.add(members(new StateRoutes(settings, backend, streams)));
        DeploymentRoutes deployments = new DeploymentRoutes(backend, deferred, streams);
        routes.addAll(deployments(new RemoteDeployments(backend, deployments)));
        routes.addAll(
                images(new RemoteImages(backend, new ImageRoutes(system, backend, deferred, streams), uploadBytesMax)));
        RemoteTransfers transfers =
                new RemoteTransfers(backend, new SendRoutes(backend, streams), remote.transfers(), uploadBytesMax);
        routes.addAll(transfers(transfers));
        routes.addAll(new UploadRoutes(system, remote.uploads(), deferred).routes());
        routes.addAll(new UploadCommandRoutes(remote.uploads(), deployments, transfers).routes());
        routes.addAll(remote.features().apply(system));
    }

    private static List<RemoteRoute> logins(RemoteLogins logins) {
        return List.of(
                get("/v1/access", Rule.can(READ), logins::access),
                post("/v1/sessions", Rule.open(), logins::openSession).audited("login"),
                post("/v1/console", Rule.can(READ), logins::newCode),
                post("/console/session", Rule.open(), logins::openConsole).audited("console login"),
                get("/console/session", Rule.can(READ), logins::consoleSession),
                post("/console/session/end", Rule.can(READ), logins::endConsole),
                get("/console", Rule.open(), request -> logins.file("index.html")),
                get("/console/{file}", Rule.open(), request -> logins.file(request.variable("file"))));
    }

    private static RemoteRoute members(StateRoutes state) {
        return get("/v1/members", Rule.can(READ), request -> state.members(line -> isWithin(request.caller(), line)));
    }

    /** A member whose labels have not arrived would match every negated condition. */
    private static boolean isWithin(Caller caller, MemberLine member) {
        return caller.limit().isEmpty() || (member.labelsKnown() && caller.reaches(member.labels()));
    }

    private static List<RemoteRoute> deployments(RemoteDeployments deployments) {
        Rule promotion = Rule.deployment(DEPLOY).inEnvironment().and(deployments::requireSource);
        return List.of(
                get("/v1/deployments", Rule.can(READ).inNamedEnvironment(), deployments::list)
                        .withParameters(ENVIRONMENT),
                get(DEPLOYMENT, Rule.deployment(READ), deployments::status)
                        .withParameters(ENVIRONMENT, DeploymentRoutes.GENERATION),
                get(DEPLOYMENT + "/history", Rule.deployment(READ), deployments::history)
                        .withParameters(ENVIRONMENT),
                get(DEPLOYMENT + "/environments", Rule.deployment(READ), deployments::environments),
                command("verify", Rule.deployment(READ), deployments::verify),
                command("promote", promotion, deployments::promote),
                command("resume", DEPLOY, deployments),
                command("repair", DEPLOY, deployments),
                command("pause", ROLLBACK, deployments),
                command("rollback", ROLLBACK, deployments),
                command("remove", REMOVE, deployments));
    }

    private static RemoteRoute command(String command, Verb verb, RemoteDeployments deployments) {
        return command(command, Rule.deployment(verb), request -> deployments.command(request, command));
    }

    private static RemoteRoute command(String command, Rule rule, Function<RemoteRequest, Route> handler) {
        return post(DEPLOYMENT + "/" + command, rule, handler)
                .withParameters(ENVIRONMENT)
                .audited(command);
    }

    private static List<RemoteRoute> images(RemoteImages images) {
        return List.of(
                get("/v1/images", Rule.can(READ), images::list),
                get("/v1/images/pushes/{push}", Rule.can(READ).and(images::requireOwnPush), images::status)
                        .withParameters("by"),
                get("/v1/images/push", Rule.can(PUSH).and(RemoteImages::requireTags), images::push)
                        .withParameters(ImageRoutes.PARAMETERS.toArray(String[]::new))
                        .audited("push"),
                post("/v1/images/remove", Rule.can(REMOVE).and(images::requireRemovable), images::remove)
                        .audited("remove image"));
    }

    private static List<RemoteRoute> transfers(RemoteTransfers transfers) {
        Function<RemoteRequest, String> name = request -> SendRoutes.name(request.parameters());
        Rule own = Rule.can(SEND, ROLLBACK).and(transfers::requireOwn);
        return List.of(
                get("/v1/send", Rule.named(SEND, name), transfers::send)
                        .withParameters(SendRoutes.PARAMETERS.toArray(String[]::new))
                        .audited("send"),
                get("/v1/transfers", Rule.can(READ), transfers::list),
                get(TRANSFER, own, transfers::status),
                get(TRANSFER + "/links", own, transfers::links),
                post(TRANSFER + "/cancel", own, transfers::cancel).audited("cancel"),
                get("/v1/releases", Rule.named(READ, name), transfers::releases).withParameters(SendRoutes.NAME),
                post("/v1/releases/{name}/rollback", Rule.named(ROLLBACK), transfers::rollback)
                        .audited("rollback"));
    }

    private static RemoteRoute get(String path, Rule rule, Function<RemoteRequest, Route> handler) {
        return RemoteRoute.of(HttpMethods.GET, path, rule, handler);
    }

    private static RemoteRoute post(String path, Rule rule, Function<RemoteRequest, Route> handler) {
        return RemoteRoute.of(HttpMethods.POST, path, rule, handler);
    }

    List<RemoteRoute> routes() {
        return List.copyOf(routes);
    }
}

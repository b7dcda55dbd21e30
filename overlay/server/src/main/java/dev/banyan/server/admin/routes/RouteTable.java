package dev.banyan.server.admin.routes;

import static dev.banyan.server.access.Verb.DEPLOY;
import static dev.banyan.server.access.Verb.PUSH;
import static dev.banyan.server.access.Verb.READ;
import static dev.banyan.server.access.Verb.REMOVE;
import static dev.banyan.server.access.Verb.ROLLBACK;
import static dev.banyan.server.access.Verb.SEND;
import static dev.banyan.server.admin.routes.ApiRoute.LocalRule.ADMIN_TOKEN;
import static dev.banyan.server.admin.routes.ApiRoute.LocalRule.BEARER_TOKEN;
import static dev.banyan.server.admin.routes.ApiRoute.LocalRule.NO_TOKEN;
import static dev.banyan.server.admin.routes.ApiRoute.LocalRule.PROBE;
import static dev.banyan.server.admin.routes.ApiRoute.LocalRule.READ_TOKEN;
import static dev.banyan.server.admin.routes.ApiRoute.LocalRule.TOPIC_TOKEN;
import static dev.banyan.server.admin.routes.DeploymentRoutes.ENVIRONMENT;
import static dev.banyan.server.admin.routes.DeploymentRoutes.GENERATION;
import static dev.banyan.server.admin.routes.RemoteRule.can;
import static dev.banyan.server.admin.routes.RemoteRule.deployment;
import static dev.banyan.server.admin.routes.RemoteRule.named;
import static dev.banyan.server.admin.routes.RemoteRule.open;
import static dev.banyan.server.admin.routes.Responses.okWhenDone;
import static org.apache.pekko.http.javadsl.model.HttpMethods.DELETE;
import static org.apache.pekko.http.javadsl.model.HttpMethods.GET;
import static org.apache.pekko.http.javadsl.model.HttpMethods.PATCH;
import static org.apache.pekko.http.javadsl.model.HttpMethods.POST;
import static org.apache.pekko.http.javadsl.model.HttpMethods.PUT;
import static org.apache.pekko.http.javadsl.server.Directives.reject;

import dev.banyan.overlay.deploy.ClientDeployments;
import dev.banyan.server.access.Verb;
import dev.banyan.server.admin.registry.BlobRequests;
import dev.banyan.server.admin.registry.ImageRequests;
import dev.banyan.server.admin.registry.ManifestPush;
import dev.banyan.server.admin.registry.PushRegistry;
import dev.banyan.server.admin.request.RequestValues;
import dev.banyan.server.admin.routes.ApiRoute.LocalRule;
import dev.banyan.server.mirror.pushed.PushedName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpMethod;

/**
 * All routes of the admin port and the remote port. A request is served by the first route that matches it.
 *
 * <p>A new route also needs a row in the manual's admin API reference and, if it has a remote rule, a sample in {@code
 * RemoteSamples}; tests check both.
 */
final class RouteTable {
    private static final String DEPLOYMENT = "/v1/deployments/{name}";
    private static final String TRANSFER = "/v1/transfers/{source}/{incarnation}/{number}";
    private static final String UNKNOWN_COMMAND = DEPLOYMENT + "/{unknown}";

    /** Filled while the class is initialized, and constant afterwards. */
    private static final List<ApiRoute> ROUTES = new ArrayList<>();

    static {
        addNodeRoutes();
        addLoginRoutes();
        addStateAndQueryRoutes();
        addTopicRoutes();
        addTransferRoutes();
        addStorageRoutes();
        addDeploymentRoutes();
        addImageRoutes();
        addUploadRoutes();
        addRegistryRoutes();
    }

    private RouteTable() {}

    private static void addNodeRoutes() {
        get("/health")
                .local(
                        PROBE,
                        request -> NodeRoutes.healthResponse(request.backend().health()));
        get("/live")
                .local(
                        PROBE,
                        request -> NodeRoutes.healthResponse(request.backend().liveness()));
        get("/metrics").local(READ_TOKEN, NodeRoutes::metrics);
        get("/v1/status")
                .local(READ_TOKEN, request -> okWhenDone(request.backend().status()));
        get("/v1/tree")
                .local(READ_TOKEN, request -> okWhenDone(request.backend().tree()));
        get("/v1/journal").accepts("limit").local(READ_TOKEN, NodeRoutes::journal);
        get("/v1/members").local(READ_TOKEN, NodeRoutes::members).remote(can(READ), NodeRoutes::members);
        get("/v1/members/{name}/why").local(READ_TOKEN, NodeRoutes::explainPosition);
        get("/v1/limits").local(READ_TOKEN, NodeRoutes::limits);
        post("/v1/limits").local(ADMIN_TOKEN, NodeRoutes::changeLimits);
        get("/v1/revocations").local(READ_TOKEN, NodeRoutes::revocations);
        post("/v1/revocations").local(ADMIN_TOKEN, NodeRoutes::revoke);
        post("/v1/reload").local(ADMIN_TOKEN, NodeRoutes::reload);
        post("/v1/leave").local(ADMIN_TOKEN, NodeRoutes::leave);
    }

    /** The console's files and its login need no token: the files reveal nothing about the node, and a login requires a code. */
    private static void addLoginRoutes() {
        get("/v1/access").remote(can(READ), RemoteLogins::describeAccess);
        post("/v1/sessions").remote(open(), RemoteLogins::openOidcSession).audited("login");
        post("/v1/console").local(BEARER_TOKEN, ConsoleRoutes::newCode).remote(can(READ), RemoteLogins::newLoginCode);
        get("/console").local(NO_TOKEN, ConsoleRoutes::indexPage).remote(open(), RemoteLogins::indexPage);
        get("/console/session")
                .local(NO_TOKEN, ConsoleRoutes::sessionStatus)
                .remote(can(READ), RemoteLogins::describeConsoleSession);
        post("/console/session")
                .local(NO_TOKEN, ConsoleRoutes::logIn)
                .remote(open(), RemoteLogins::openConsole)
                .audited("console login");
        post("/console/session/end").local(NO_TOKEN, ConsoleRoutes::logOut).remote(can(READ), RemoteLogins::endConsole);
        get("/console/{file}").local(NO_TOKEN, ConsoleRoutes::file).remote(open(), ConsoleRoutes::file);
    }

    private static void addStateAndQueryRoutes() {
        get("/v1/state").local(READ_TOKEN, StateRoutes::tables);
        get("/v1/state/{table}").local(READ_TOKEN, StateRoutes::values);
        get("/v1/state/{table}/changes").local(READ_TOKEN, StateRoutes::changes);
        post("/v1/state/{table}").local(ADMIN_TOKEN, StateRoutes::put);
        post("/v1/state/{table}/remove").local(ADMIN_TOKEN, StateRoutes::remove);
        get("/v1/questions/{topic}")
                .accepts(QuestionRoutes.FROM)
                .local(
                        ADMIN_TOKEN,
                        request ->
                                request.port().questions.registerResponder(request.variable("topic"), request.query()));
        post("/v1/questions/{topic}")
                .local(ADMIN_TOKEN, request -> request.port().questions.ask(request));
        post("/v1/answers")
                .local(ADMIN_TOKEN, request -> request.port().questions.answer(request));
    }

    private static void addTopicRoutes() {
        get("/v1/topics").local(READ_TOKEN, TopicRoutes::list);
        get("/v1/topics/{topic}/messages")
                .accepts(SubscribeRoutes.PARAMETERS)
                .local(TOPIC_TOKEN, request -> request.port().subscribing.streamMessages(request));
        post("/v1/topics/{topic}/messages")
                .accepts(PublishTarget.PARAMETERS)
                .streamed()
                .local(TOPIC_TOKEN, request -> request.port().publishing.post(request, false));
        post("/v1/topics/{topic}/batch")
                .accepts(PublishTarget.PARAMETERS)
                .streamed()
                .local(TOPIC_TOKEN, request -> request.port().publishing.post(request, true));
        post("/v1/topics/{topic}/ack")
                .accepts(SubscribeRoutes.DURABLE)
                .local(TOPIC_TOKEN, request -> request.port().subscribing.acknowledge(request));
        get("/v1/topics/{topic}/publish")
                .accepts(PublishTarget.PARAMETERS)
                .local(ADMIN_TOKEN, request -> request.port().publishing.publishOverSocket(request));
        get("/v1/durable").local(READ_TOKEN, TopicRoutes::listDurable);
        get("/v1/durable/purges").local(READ_TOKEN, TopicRoutes::listPurges);
        post("/v1/durable/purges").local(ADMIN_TOKEN, TopicRoutes::purge);
        post("/v1/durable/{name}/delete").local(ADMIN_TOKEN, TopicRoutes::deleteDurableName);
        post("/v1/durable/backup").local(ADMIN_TOKEN, StorageRoutes::backUp);
    }

    private static void addTransferRoutes() {
        RemoteRule ownTransfer = can(SEND, ROLLBACK).and(RemoteTransfers::requireOwnTransfer);
        post("/v1/send")
                .local(ADMIN_TOKEN, SendRoutes::sendLocalFile)
                .remote(can(SEND), UploadCommandRoutes::send)
                .audited("send");
        route(PUT, "/v1/send").accepts(SendRoutes.PARAMETERS).streamed().local(ADMIN_TOKEN, SendRoutes::sendBody);
        get("/v1/send")
                .accepts(SendRoutes.PARAMETERS)
                .local(ADMIN_TOKEN, SendRoutes::sendFromSocket)
                .remote(named(SEND, SendRoutes::name), RemoteTransfers::send)
                .audited("send");
        get("/v1/transfers").local(READ_TOKEN, TransferRoutes::list).remote(can(READ), RemoteTransfers::list);
        get(TRANSFER).local(READ_TOKEN, TransferRoutes::progress).remote(ownTransfer, RemoteTransfers::status);
        get(TRANSFER + "/members").local(READ_TOKEN, TransferRoutes::members);
        get(TRANSFER + "/links").local(READ_TOKEN, TransferRoutes::links).remote(ownTransfer, RemoteTransfers::links);
        get(TRANSFER + "/bottleneck").local(READ_TOKEN, TransferRoutes::bottleneck);
        post(TRANSFER + "/limit").local(ADMIN_TOKEN, TransferRoutes::setLimit);
        post(TRANSFER + "/cancel")
                .local(ADMIN_TOKEN, TransferRoutes::cancel)
                .remote(ownTransfer, RemoteTransfers::cancel)
                .audited("cancel");
        get("/v1/releases")
                .accepts(SendRoutes.NAME)
                .local(READ_TOKEN, TransferRoutes::releases)
                .remote(named(READ, SendRoutes::name), RemoteTransfers::releases);
        post("/v1/releases/{name}/rollback")
                .local(ADMIN_TOKEN, TransferRoutes::rollback)
                .remote(named(ROLLBACK), RemoteTransfers::rollback)
                .audited("rollback");
        post("/v1/fetch").local(ADMIN_TOKEN, FetchRoutes::streamContent);
        post("/v1/preload").local(ADMIN_TOKEN, FetchRoutes::preload);
    }

    private static void addStorageRoutes() {
        get("/v1/storage").accepts("all", RequestValues.WHERE).local(READ_TOKEN, StorageRoutes::usage);
        post("/v1/storage/prune").local(ADMIN_TOKEN, StorageRoutes::prune);
        get("/v1/pins").accepts("prefix").local(READ_TOKEN, StorageRoutes::pins);
        post("/v1/pins").bodyLimit(StorageRoutes.PIN_REQUEST_BYTES_MAX).local(ADMIN_TOKEN, StorageRoutes::pin);
        post("/v1/pins/remove").local(ADMIN_TOKEN, StorageRoutes::unpin);
    }

    private static void addDeploymentRoutes() {
        RemoteRule mayDeploy = named(DEPLOY, UploadCommandRoutes::deploymentName)
                .inEnvironmentOrDefault()
                .and(UploadCommandRoutes::requireImageAccess);
        RemoteRule mayPromote =
                deployment(DEPLOY).inEnvironmentOrDefault().and(RemoteDeployments::requirePromotionSource);
        get("/v1/deployments")
                .accepts(ENVIRONMENT)
                .local(READ_TOKEN, DeploymentRoutes::list)
                .remote(can(READ).inEnvironmentIfGiven(), DeploymentRoutes::list);
        get(DEPLOYMENT)
                .accepts(GENERATION, ENVIRONMENT)
                .local(READ_TOKEN, DeploymentRoutes::status)
                .remote(deployment(READ), RemoteDeployments::status);
        get(DEPLOYMENT + "/history")
                .accepts(ENVIRONMENT)
                .local(READ_TOKEN, DeploymentRoutes::history)
                .remote(deployment(READ), RemoteDeployments::history);
        get(DEPLOYMENT + "/actions")
                .accepts(ENVIRONMENT)
                .local(READ_TOKEN, DeploymentRoutes::actions)
                .remote(deployment(READ), RemoteDeployments::actions);
        get(DEPLOYMENT + "/environments")
                .local(READ_TOKEN, DeploymentRoutes::environments)
                .remote(deployment(READ), RemoteDeployments::environments);
        post("/v1/deploy")
                .accepts(ENVIRONMENT)
                .local(ADMIN_TOKEN, DeploymentRoutes::deploy)
                .remote(mayDeploy, UploadCommandRoutes::deploy)
                .audited("deploy");
        addDeploymentCommand("promote", DeploymentRoutes::promote, mayPromote, RemoteDeployments::promotionView);
        addDeploymentCommand("pause", DeploymentRoutes::pause, deployment(ROLLBACK), RemoteDeployments::commandView);
        addDeploymentCommand("resume", DeploymentRoutes::resume, deployment(DEPLOY), RemoteDeployments::commandView);
        addDeploymentCommand(
                "rollback", DeploymentRoutes::rollback, deployment(ROLLBACK), RemoteDeployments::commandView);
        addDeploymentCommand("verify", DeploymentRoutes::verify, deployment(READ), RemoteDeployments::verificationView);
        addDeploymentCommand("repair", DeploymentRoutes::repair, deployment(DEPLOY), RemoteDeployments::commandView);
        addDeploymentCommand("remove", DeploymentRoutes::remove, deployment(REMOVE), RemoteDeployments::commandView);
        post(UNKNOWN_COMMAND).accepts(ENVIRONMENT).local(ADMIN_TOKEN, _ -> reject());
    }

    /** @param remoteView returns the API that runs a remote command, for an environment of the caller's grant */
    private static void addDeploymentCommand(
            String name,
            DeploymentRoutes.Command command,
            RemoteRule rule,
            Function<RemoteRequest, ClientDeployments> remoteView) {
        DeploymentRoutes.Command conditional = (deployments, request) -> command.start(
                request.query()
                        .parsed(
                                DeploymentRoutes.EXPECT,
                                "the ID of a generation, or the 'expect' of its actions",
                                text -> Optional.of(text).filter(given -> !given.isEmpty()))
                        .map(deployments::expecting)
                        .orElse(deployments),
                request);
        post(DEPLOYMENT + "/" + name)
                .accepts(ENVIRONMENT, DeploymentRoutes.EXPECT)
                .local(ADMIN_TOKEN, request -> DeploymentRoutes.execute(request, conditional))
                .remote(rule, request -> RemoteDeployments.execute(request, remoteView.apply(request), conditional))
                .audited(name);
    }

    private static void addImageRoutes() {
        get("/v1/images").local(READ_TOKEN, ImageRoutes::list).remote(can(READ), ImageRoutes::list);
        get("/v1/images/pushes/{push}")
                .accepts("by")
                .local(READ_TOKEN, request -> okWhenDone(ImageRoutes.status(request)))
                .remote(can(READ).and(RemoteImages::requireVisiblePush), RemoteImages::status);
        route(PUT, "/v1/images/push")
                .accepts(ImageRoutes.PARAMETERS)
                .streamed()
                .local(ADMIN_TOKEN, ImageRoutes::pushBody);
        get("/v1/images/push")
                .accepts(ImageRoutes.PARAMETERS)
                .local(ADMIN_TOKEN, ImageRoutes::pushSocket)
                .remote(can(PUSH).and(RemoteImages::requirePushableTags), RemoteImages::push)
                .audited("push");
        post("/v1/images/push").remote(can(PUSH), UploadCommandRoutes::push).audited("push");
        post("/v1/images/remove")
                .local(ADMIN_TOKEN, request -> ImageRoutes.remove(request, "", _ -> {}))
                .remote(can(REMOVE).and(RemoteImages::requireRemovable), RemoteImages::remove)
                .audited("remove image");
    }

    private static void addUploadRoutes() {
        RemoteRule mayUpload = can(DEPLOY, SEND, PUSH);
        post("/v1/uploads").accepts(ENVIRONMENT).streamed().remote(mayUpload, UploadRoutes::begin);
        route(PUT, "/v1/uploads/{id}/chunks").streamed().remote(mayUpload, UploadRoutes::append);
        route(DELETE, "/v1/uploads/{id}").remote(mayUpload, UploadRoutes::remove);
    }

    /** The OCI distribution API. A repository name may contain {@code blobs} or {@code manifests}, so routes are matched by the end of the path. */
    private static void addRegistryRoutes() {
        get("/v2/").acceptsAnyParameter().remote(can(READ), _ -> PushRegistry.ping());
        get("/v2").acceptsAnyParameter().remote(can(READ), _ -> PushRegistry.ping());
        addRegistryRoute(POST, "blobs/uploads/", PUSH, BlobRequests::startUpload);
        addRegistryRoute(POST, "blobs/uploads", PUSH, BlobRequests::startUpload);
        addRegistryRoute(GET, "blobs/uploads/{reference}", PUSH, BlobRequests::uploadStatus);
        addRegistryRoute(PATCH, "blobs/uploads/{reference}", PUSH, BlobRequests::appendChunk);
        addRegistryRoute(PUT, "blobs/uploads/{reference}", PUSH, BlobRequests::completeUpload);
        addRegistryRoute(DELETE, "blobs/uploads/{reference}", PUSH, BlobRequests::cancelUpload);
        addRegistryRoute(GET, "blobs/{reference}", READ, BlobRequests::pull);
        addRegistryRoute(DELETE, "blobs/{reference}", REMOVE, BlobRequests::delete)
                .audited("remove");
        addRegistryRoute(GET, "manifests/{reference}", READ, ImageRequests::pull);
        addRegistryRoute(PUT, "manifests/{reference}", PUSH, ManifestPush::handle)
                .audited("push");
        addRegistryRoute(DELETE, "manifests/{reference}", REMOVE, ImageRequests::delete)
                .audited("remove");
        addRegistryRoute(GET, "tags/{reference}", READ, ImageRequests::listTags);
        addRegistryRoute(GET, "referrers/{reference}", READ, ImageRequests::listReferrers);
    }

    private static ApiRoute addRegistryRoute(
            HttpMethod method, String pathEnd, Verb verb, PushRegistry.Handler handler) {
        RemoteRule rule = named(verb, request -> PushedName.repositoryOf(request.name()));
        return route(method, "/v2/{name...}/" + pathEnd)
                .acceptsAnyParameter()
                .streamed()
                .remote(rule, request -> {
                    String reference = request.pathVariables.getOrDefault("reference", "");
                    return request.gateway()
                            .registry()
                            .serve(handler, request.http, request.caller(), request.name(), reference);
                });
    }

    private static ApiRoute get(String path) {
        return route(GET, path);
    }

    private static ApiRoute post(String path) {
        return route(POST, path);
    }

    /** Creates a route and adds it to the table; the caller then attaches its handlers. */
    private static ApiRoute route(HttpMethod method, String path) {
        ApiRoute route = new ApiRoute(method, path);
        ROUTES.add(route);
        return route;
    }

    /** Returns the routes of the admin port that have one of these rules. */
    static Stream<ApiRoute> local(LocalRule... rules) {
        List<LocalRule> wanted = List.of(rules);
        return ROUTES.stream()
                .filter(route -> route.local.isPresent()
                        && wanted.contains(route.local.get().rule()));
    }

    static Stream<ApiRoute> remote() {
        return ROUTES.stream().filter(route -> route.remote.isPresent());
    }

    /** Returns the admin port's paths as the manual lists them: ordered by rule, without internal console paths. */
    static List<String> documentedPaths(HttpMethod method, LocalRule... rules) {
        return Stream.of(rules)
                .flatMap(RouteTable::local)
                .filter(route -> route.method.equals(method))
                .filter(route -> !route.path.startsWith("/console/") && !route.path.equals(UNKNOWN_COMMAND))
                .map(ApiRoute::documentedPath)
                .toList();
    }
}

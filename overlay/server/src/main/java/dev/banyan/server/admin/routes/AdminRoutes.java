package dev.banyan.server.admin.routes;

import static org.apache.pekko.http.javadsl.server.PathMatchers.segment;
import static org.apache.pekko.http.javadsl.server.PathMatchers.segments;

import dev.banyan.overlay.Deployments;
import dev.banyan.overlay.NodeLimits;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.group.status.NodeStatus;
import dev.banyan.overlay.net.admission.PortGate;
import dev.banyan.server.admin.AdminBackend;
import dev.banyan.server.admin.AdminSettings;
import dev.banyan.server.admin.AdminToken;
import dev.banyan.server.admin.console.ConsoleSessions;
import dev.banyan.server.admin.console.ConsoleSessions.Scope;
import dev.banyan.server.admin.json.Health;
import dev.banyan.server.admin.json.LimitsReport;
import dev.banyan.server.admin.json.ReleasesReport;
import dev.banyan.server.admin.json.SendReport;
import dev.banyan.server.admin.request.BadRequestException;
import dev.banyan.server.admin.request.LimitsRequest;
import dev.banyan.server.admin.request.ReleaseRollbackRequest;
import dev.banyan.server.admin.request.RequestReader;
import dev.banyan.server.admin.request.RevokeRequest;
import dev.banyan.server.admin.request.SendRequest;
import dev.banyan.server.admin.request.TransferLimitRequest;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.http.javadsl.model.AttributeKeys;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.Authorization;
import org.apache.pekko.http.javadsl.model.headers.HttpCredentials;
import org.apache.pekko.http.javadsl.server.AllDirectives;
import org.apache.pekko.http.javadsl.server.Route;
import org.jspecify.annotations.Nullable;

/** Routes the requests of the admin API and checks their authorization. */
final class AdminRoutes extends AllDirectives implements PortRoutes {
    private static final String LIMIT = "limit";
    private static final int LIMIT_DEFAULT = 100;
    private static final int LIMIT_MAX = 1000;

    private final ActorSystem<?> system;
    private final AdminSettings settings;
    private final AdminToken token;
    private final AdminBackend backend;
    private final HostRule hosts;
    private final PortGate gate;
    private final OpenStreams streams;
    private final BrowserAccess browsers;
    private final PublishRoutes publishing;
    private final SubscribeRoutes subscribing;
    private final SendRoutes sending;
    private final DeferredResponses deferred;
    private final FetchRoutes fetching;
    private final StateRoutes state;
    private final DeploymentRoutes deployments;
    private final ImageRoutes images;
    private final StorageRoutes storage;
    private final QuestionRoutes questions;
    private final DurableRoutes durable;
    private final ConsoleRoutes console;
    private final ErrorResponses errors;

    AdminRoutes(
            ActorSystem<?> system,
            AdminSettings settings,
            AdminToken token,
            ConsoleSessions sessions,
            TopicGateway topics,
            AdminBackend backend,
            HostRule hosts,
            PortGate gate) {
        this.system = system;
        this.settings = settings;
        this.token = token;
        this.backend = backend;
        this.hosts = hosts;
        this.gate = gate;
        this.streams = new OpenStreams(system, settings);
        this.browsers = new BrowserAccess(topics.tokens);
        this.publishing = new PublishRoutes(system, settings, backend.topics(), streams, topics);
        this.subscribing = new SubscribeRoutes(system, settings, backend.topics(), streams, topics);
        this.sending = new SendRoutes(backend, streams);
        this.deferred = new DeferredResponses(settings, streams);
        this.fetching = new FetchRoutes(system, deferred, backend, streams);
        this.state = new StateRoutes(settings, backend, streams);
        this.deployments = new DeploymentRoutes(backend, deferred, streams);
        this.images = new ImageRoutes(system, backend, deferred, streams);
        this.storage = new StorageRoutes(backend, deferred, streams);
        this.questions = new QuestionRoutes(system, settings, backend, streams);
        this.durable = new DurableRoutes(backend.topics());
        this.console = new ConsoleRoutes(sessions);
        this.errors = new ErrorResponses(settings);
    }

    @Override
    public Route sealed() {
        Route guarded = extractRequest(request -> {
            peer(request).ifPresent(gate::requested);
            Optional<TopicAccess> application = browsers.application(request);
            if (application.isPresent()) {
                peer(request).ifPresent(peer -> {
                    admitRestricted(peer);
                    gate.revocable(peer, application.get()::isRevoked);
                });
                return mapRequest(
                        BrowserAccess::withoutUrlToken,
                        () -> concat(
                                topics(request, application.get()), health(), complete(ErrorResponses.topicsOnly())));
            }
            Optional<HttpResponse> toBrowser = BrowserAccess.hasUrlToken(request)
                    ? Optional.of(BrowserAccess.invalidUrlToken())
                    : browsers.preflight(request);
            if (toBrowser.isPresent()) {
                return complete(toBrowser.get());
            }
            // A page that has rebound its name to this address cannot know a token.
            if (hosts.allows(request.getUri().host()) || bearerScope(request).isPresent()) {
                return concat(health(), console(), authorized(request));
            }
            Route refused = complete(ErrorResponses.foreignHost(request));
            return hosts.isOpenToNetwork() ? concat(health(), refused) : refused;
        });
        return withRequestTimeoutResponse(
                request -> finished(request, ErrorResponses.timeout(request, settings)),
                () -> guarded.seal(errors.ofRejections(), errors.ofExceptions()));
    }

    @Override
    public HttpResponse finished(HttpRequest request, HttpResponse response) {
        return browsers.shared(request, Reconnection.retriable(request, response));
    }

    @Override
    public CompletableFuture<Void> webSocketsClosed() {
        return streams.webSocketsClosed();
    }

    @Override
    public CompletableFuture<Done> streamsDrained(Duration timeout) {
        return streams.drained(timeout).thenCombine(subscribing.drained(timeout), (first, second) -> first);
    }

    private Route health() {
        return concat(probe("health", backend::health), probe("live", backend::liveness));
    }

    private Route probe(String name, Supplier<CompletionStage<Health>> check) {
        return path(
                name,
                () -> get(() -> withoutParameters(() -> completeWithFuture(respond(
                        check.get(),
                        health -> Responses.json(
                                health.ok() ? StatusCodes.OK : StatusCodes.SERVICE_UNAVAILABLE, health))))));
    }

    /** Needs no token: the files reveal nothing about the node, and a session requires a login code. */
    private Route console() {
        return concat(
                path("console", () -> get(() -> withoutParameters(console::page))),
                path(
                        segment("console").slash("session"),
                        () -> concat(
                                get(() -> withoutParameters(console::session)),
                                post(() -> withoutParameters(() -> body(console::open))))),
                path(
                        segment("console").slash("session").slash("end"),
                        () -> post(() -> withoutParameters(() -> body(bytes -> {
                            RequestReader.requireEmpty(bytes);
                            return console.end();
                        })))),
                path(
                        segment("console").slash(segment()),
                        name -> get(() -> withoutParameters(() -> console.file(name)))));
    }

    private Route consoleCode(Scope tokenScope) {
        return path(
                segment("v1").slash("console"),
                () -> post(() -> withoutParameters(() -> body(bytes -> console.newCode(tokenScope, bytes)))));
    }

    private Route reports() {
        return concat(
                path(segment("v1").slash("status"), () -> get(() -> withoutParameters(() -> report(backend.status())))),
                path("metrics", () -> get(() -> withoutParameters(() -> metrics(backend.status())))),
                path(segment("v1").slash("limits"), () -> get(() -> withoutParameters(() -> limits(backend.limits())))),
                path(
                        segment("v1").slash("revocations"),
                        () -> get(() -> withoutParameters(() -> list("revocations", backend.revocations())))),
                path(segment("v1").slash("tree"), () -> get(() -> withoutParameters(() -> report(backend.tree())))),
                path(
                        segment("v1").slash("topics"),
                        () -> get(() -> withoutParameters(
                                () -> report(backend.topics().list().thenApply(topics -> Map.of("topics", topics)))))),
                path(
                        segment("v1").slash("journal"),
                        () -> get(() -> parameters(
                                List.of(LIMIT),
                                values -> list("entries", backend.journal(limit(values.get(LIMIT))))))));
    }

    private Route transfers() {
        return concat(
                path(
                        segment("v1").slash("transfers"),
                        () -> get(() -> withoutParameters(
                                () -> list("transfers", backend.transfers().reports())))),
                path(
                        segment("v1").slash("transfers").slash(segments(3)),
                        parts -> get(() -> withoutParameters(() -> progress(TransferPath.id(parts))))),
                path(
                        segment("v1").slash("transfers").slash(segments(3)).slash("members"),
                        parts -> get(() -> withoutParameters(() -> members(TransferPath.id(parts))))),
                path(
                        segment("v1").slash("transfers").slash(segments(3)).slash("links"),
                        parts -> get(() ->
                                withoutParameters(() -> survey(TransferPath.id(parts), backend.transfers()::links)))),
                path(
                        segment("v1").slash("transfers").slash(segments(3)).slash("bottleneck"),
                        parts -> get(() -> withoutParameters(
                                () -> survey(TransferPath.id(parts), backend.transfers()::bottleneck)))));
    }

    private Route values() {
        return concat(
                path(
                        segment("v1").slash("releases"),
                        () -> get(() -> parameters(
                                List.of(SendRoutes.NAME),
                                values -> report(backend.transfers()
                                        .releases(Optional.ofNullable(values.get(SendRoutes.NAME))
                                                .map(names -> names.get(0)))
                                        .thenApply(ReleasesReport::of))))),
                path(
                        segment("v1").slash("storage"),
                        () -> get(() -> parameters(StorageRoutes.PARAMETERS, storage::usage))),
                path(
                        segment("v1").slash("pins"),
                        () -> get(() -> parameters(List.of(StorageRoutes.PREFIX), storage::pins))),
                path(segment("v1").slash("durable"), () -> get(() -> withoutParameters(durable::report))),
                path(
                        segment("v1").slash("durable").slash("purges"),
                        () -> get(() -> withoutParameters(durable::purges))),
                path(segment("v1").slash("members"), () -> get(() -> withoutParameters(state::members))),
                path(
                        segment("v1").slash("members").slash(segment()).slash("why"),
                        member -> get(() -> withoutParameters(() -> why(member)))),
                path(segment("v1").slash("state"), () -> get(() -> withoutParameters(state::tables))),
                path(
                        segment("v1").slash("state").slash(segment()),
                        table -> get(() -> withoutParameters(() -> state.values(table)))),
                path(
                        segment("v1").slash("state").slash(segment()).slash("changes"),
                        table -> get(() -> withoutParameters(() -> state.changes(table)))));
    }

    private Route deployments() {
        return concat(
                path(
                        segment("v1").slash("images"),
                        () -> get(() -> withoutParameters(
                                () -> list("images", backend.images().list())))),
                path(
                        segment("v1").slash("images").slash("pushes").slash(segment()),
                        push -> get(() -> parameters(List.of("by"), values -> report(images.status(push, values))))),
                path(
                        segment("v1").slash("deployments"),
                        () -> get(() -> inEnvironment(view -> report(deployments.list(view))))),
                path(
                        segment("v1").slash("deployments").slash(segment()),
                        name -> get(() -> parameters(
                                List.of(DeploymentRoutes.GENERATION, DeploymentRoutes.ENVIRONMENT),
                                values -> report(deployments.status(name, values))))),
                path(
                        segment("v1").slash("deployments").slash(segment()).slash("history"),
                        name -> get(() -> inEnvironment(view -> deployments.history(view, name)))),
                path(
                        segment("v1").slash("deployments").slash(segment()).slash("environments"),
                        name -> get(() -> withoutParameters(() -> deployments.environments(name)))));
    }

    private Route deploymentCommands() {
        return concat(
                path(
                        segment("v1").slash("images").slash("push"),
                        () -> concat(
                                put(() -> parameters(ImageRoutes.PARAMETERS, images::pushBody)),
                                get(() -> parameters(ImageRoutes.PARAMETERS, images::push)))),
                path(
                        segment("v1").slash("images").slash("remove"),
                        () -> post(() -> withoutParameters(() -> body(images::remove)))),
                path(
                        segment("v1").slash("deploy"),
                        () -> post(() -> inEnvironment(view -> body(bytes -> deployments.deploy(view, bytes))))),
                path(
                        segment("v1").slash("deployments").slash(segment()).slash(segment()),
                        (name, verb) -> post(() ->
                                inEnvironment(view -> body(bytes -> deployments.command(view, name, verb, bytes))))));
    }

    private Route inEnvironment(Function<Deployments, Route> route) {
        return parameters(List.of(DeploymentRoutes.ENVIRONMENT), values -> route.apply(deployments.view(values)));
    }

    private Route stateAndQueries() {
        return concat(
                path(
                        segment("v1").slash("questions").slash(segment()),
                        topic -> concat(
                                get(() -> parameters(
                                        List.of(QuestionRoutes.FROM),
                                        values -> questions.questions(topic, new QueryParameters(values)))),
                                post(() -> withoutParameters(() -> body(bytes -> questions.ask(topic, bytes)))))),
                path(
                        segment("v1").slash("answers"),
                        () -> post(() -> withoutParameters(() -> body(questions::answer)))),
                path(
                        segment("v1").slash("state").slash(segment()),
                        table -> post(() -> withoutParameters(() -> body(bytes -> state.put(table, bytes))))),
                path(
                        segment("v1").slash("state").slash(segment()).slash("remove"),
                        table -> post(() -> withoutParameters(() -> body(bytes -> state.remove(table, bytes))))));
    }

    /** The routes that a topic token can use. */
    private Route topics(HttpRequest request, TopicAccess access) {
        return pathPrefix(
                segment("v1").slash("topics").slash(segment()),
                topic -> concat(
                        path(
                                "messages",
                                () -> concat(
                                        get(() -> parameters(
                                                SubscribeRoutes.PARAMETERS,
                                                values -> subscribing.messages(
                                                        request, access, topic, new QueryParameters(values)))),
                                        postMessages(request, access, topic, false))),
                        path("batch", () -> postMessages(request, access, topic, true)),
                        path(
                                "ack",
                                () -> post(() -> parameters(
                                        List.of(SubscribeRoutes.DURABLE),
                                        values -> body(bytes -> subscribing.acknowledge(
                                                access, topic, new QueryParameters(values), bytes)))))));
    }

    private Route postMessages(HttpRequest request, TopicAccess access, String topic, boolean batch) {
        return post(() -> parameters(
                PublishTarget.PARAMETERS,
                values ->
                        publishing.post(request, access, PublishTarget.of(topic, new QueryParameters(values)), batch)));
    }

    private Route publisherSocket() {
        return path(
                segment("v1").slash("topics").slash(segment()).slash("publish"),
                topic -> get(() -> parameters(
                        PublishTarget.PARAMETERS,
                        values -> publishing.socket(PublishTarget.of(topic, new QueryParameters(values))))));
    }

    private Route commands() {
        return concat(
                path(
                        segment("v1").slash("send"),
                        () -> concat(
                                post(() -> withoutParameters(() -> body(this::send))),
                                put(() -> parameters(SendRoutes.PARAMETERS, sending::body)),
                                get(() -> parameters(SendRoutes.PARAMETERS, sending::content)))),
                path(
                        segment("v1").slash("releases").slash(segment()).slash("rollback"),
                        name -> post(() -> withoutParameters(() -> body(bytes -> rollback(name, bytes))))),
                path(segment("v1").slash("fetch"), () -> post(() -> withoutParameters(() -> body(fetching::content)))),
                path(
                        segment("v1").slash("preload"),
                        () -> post(() -> withoutParameters(() -> body(fetching::preload)))),
                path(
                        segment("v1").slash("transfers").slash(segments(3)).slash(LIMIT),
                        parts -> post(() ->
                                withoutParameters(() -> body(bytes -> limit(TransferPath.id(parts), bytes))))),
                path(
                        segment("v1").slash("transfers").slash(segments(3)).slash("cancel"),
                        parts -> post(() ->
                                withoutParameters(() -> body(bytes -> cancel(TransferPath.id(parts), bytes))))),
                path(
                        segment("v1").slash("limits"),
                        () -> post(() -> withoutParameters(() -> body(this::changeLimits)))),
                path(segment("v1").slash("revocations"), () -> post(() -> withoutParameters(() -> body(this::revoke)))),
                path(
                        segment("v1").slash("durable").slash(segment()).slash("delete"),
                        name -> post(() -> withoutParameters(() -> body(bytes -> durable.delete(name, bytes))))),
                path(
                        segment("v1").slash("durable").slash("purges"),
                        () -> post(() -> withoutParameters(() -> body(durable::purge)))),
                path(
                        segment("v1").slash("durable").slash("backup"),
                        () -> post(() -> withoutParameters(() -> body(storage::backUp)))),
                path(
                        segment("v1").slash("storage").slash("prune"),
                        () -> post(() -> withoutParameters(() -> body(storage::prune)))),
                path(
                        segment("v1").slash("pins"),
                        () -> post(() -> withSizeLimit(
                                StorageRoutes.PIN_BYTES_MAX, () -> withoutParameters(() -> body(storage::pin))))),
                path(
                        segment("v1").slash("pins").slash("remove"),
                        () -> post(() -> withoutParameters(() -> body(storage::unpin)))),
                path(segment("v1").slash("reload"), () -> post(() -> withoutParameters(() -> body(this::reload)))),
                path(segment("v1").slash("leave"), () -> post(() -> withoutParameters(() -> body(this::leave)))));
    }

    /** Any send can wait for the node to attach. Scanning a large directory takes longer, so its response is deferred. */
    private Route send(byte[] body) {
        SendRequest request = RequestReader.read(body, SendRequest.class);
        Path file = request.path();
        SendOptions options = request.options();
        Supplier<CompletionStage<SendReport>> begin = () -> CompletableFuture.supplyAsync(
                () -> backend.transfers().send(file, request.name(), options),
                system.dispatchers().lookup(DispatcherSelector.blocking()));
        if (!Files.isDirectory(file)) {
            return completeWithFuture(begin.get().thenApply(begun -> Responses.json(StatusCodes.ACCEPTED, begun)));
        }
        return streams.ifBelowLimit(() ->
                withoutRequestTimeout(() -> completeWithFuture(deferred.of(begin.get(), ErrorResponses::ofFailure))));
    }

    private Route rollback(String name, byte[] body) {
        ReleaseRollbackRequest request = RequestReader.read(body, ReleaseRollbackRequest.class);
        return completeWithFuture(respond(
                backend.transfers().rollback(name, request.version(), request.options()),
                begun -> Responses.json(StatusCodes.ACCEPTED, begun)));
    }

    private Route limits(NodeLimits limits) {
        return complete(Responses.json(StatusCodes.OK, LimitsReport.of(limits, backend.crossSiteLimit())));
    }

    private Route changeLimits(byte[] body) {
        LimitsRequest request = RequestReader.read(body, LimitsRequest.class);
        UnaryOperator<NodeLimits> change = request.nodeChange();
        request.crossSiteBitsPerSecond().ifPresent(backend::crossSiteLimit);
        return limits(backend.limits(change));
    }

    private Route limit(String transferId, byte[] body) {
        return transfer(
                transferId,
                id -> backend.transfers()
                        .limit(
                                id,
                                RequestReader.read(body, TransferLimitRequest.class)
                                        .bitsPerSecond()));
    }

    private Route revoke(byte[] body) {
        return report(
                backend.revoke(RequestReader.read(body, RevokeRequest.class).record()));
    }

    private <T> Route survey(String id, Function<String, CompletionStage<T>> ask) {
        return backend.transfers().members(id).isEmpty() ? members(id) : report(ask.apply(id));
    }

    private Route cancel(String id, byte[] body) {
        RequestReader.requireEmpty(body);
        return transfer(id, backend.transfers()::cancel);
    }

    private Route progress(String id) {
        return optionalHeaderValueByName(
                PreferredWait.HEADER,
                preferences -> withoutRequestTimeout(() -> onSuccess(
                        backend.transfers()
                                .ended(id, preferences.map(PreferredWait::of).orElse(Duration.ZERO)),
                        ended -> transfer(id, backend.transfers()::sent))));
    }

    private Route transfer(String id, Function<String, Optional<SendReport>> report) {
        return complete(
                report.apply(id)
                        .map(found -> Responses.json(StatusCodes.OK, found))
                        .orElseGet(
                                () -> Responses.error(
                                        StatusCodes.NOT_FOUND,
                                        "transfer " + id
                                                + " was not started on this node, or has expired; GET /v1/transfers lists the known transfers")));
    }

    private Route members(String id) {
        return complete(backend.transfers()
                .members(id)
                .map(found -> Responses.json(StatusCodes.OK, found))
                .orElseGet(() -> Responses.error(
                        StatusCodes.NOT_FOUND,
                        "unknown transfer " + id + "; GET /v1/transfers lists the known transfers")));
    }

    private Route reload(byte[] body) {
        RequestReader.requireEmpty(body);
        return report(backend.reload());
    }

    private Route why(String member) {
        return backend.why(member)
                .map(this::report)
                .orElseGet(() -> complete(Responses.error(
                        StatusCodes.NOT_FOUND,
                        "unknown member " + BadRequestException.quoted(member)
                                + "; 'banyan member list' or GET /v1/members lists the members")));
    }

    private Route leave(byte[] body) {
        RequestReader.requireEmpty(body);
        backend.leave();
        return complete(Responses.json(StatusCodes.ACCEPTED, Map.of()));
    }

    private Route list(String name, List<?> entries) {
        return complete(Responses.json(StatusCodes.OK, Map.of(name, entries)));
    }

    private Route report(CompletionStage<?> report) {
        return completeWithFuture(respond(report, value -> Responses.json(StatusCodes.OK, value)));
    }

    private Route metrics(CompletionStage<NodeStatus> status) {
        backend.topics().measureLags();
        return completeWithFuture(respond(
                status,
                value -> Responses.of(StatusCodes.OK, PrometheusMetrics.CONTENT_TYPE, PrometheusMetrics.of(value))));
    }

    private static int limit(@Nullable List<String> values) {
        if (values == null) {
            return LIMIT_DEFAULT;
        }
        String text = values.get(0);
        boolean number = text.matches("[0-9]{1,4}");
        int limit = number ? Integer.parseInt(text) : 0;
        if (limit < 1 || limit > LIMIT_MAX) {
            throw new BadRequestException("the parameter 'limit' must be a number between 1 and " + LIMIT_MAX + ", was "
                    + BadRequestException.quoted(text));
        }
        return limit;
    }

    private <T> CompletionStage<HttpResponse> respond(CompletionStage<T> stage, Function<T, HttpResponse> form) {
        return stage.handleAsync(
                (value, failure) -> failure == null ? form.apply(value) : ErrorResponses.ofFailure(failure),
                system.executionContext());
    }

    private Route authorized(HttpRequest request) {
        if (request.getHeader(Authorization.class).isEmpty()) {
            return console.authorized(scope -> pathsOf(scope, request), () -> complete(ErrorResponses.unauthorized()));
        }
        return bearerScope(request)
                .map(scope -> concat(consoleCode(scope), pathsOf(scope, request)))
                .orElseGet(() -> complete(ErrorResponses.unauthorized()));
    }

    /** Returns the scope of the bearer token in the request; empty if it has no valid one. */
    private Optional<Scope> bearerScope(HttpRequest request) {
        return bearer(request)
                .flatMap(presented -> token.matches(presented)
                        ? Optional.of(Scope.ALL)
                        : settings.readToken()
                                .filter(read -> read.matches(presented))
                                .map(read -> Scope.READING));
    }

    static Optional<String> bearer(HttpRequest request) {
        return request.getHeader(Authorization.class)
                .map(Authorization::credentials)
                .filter(credentials -> credentials.scheme().equalsIgnoreCase("Bearer"))
                .map(HttpCredentials::token);
    }

    private Route pathsOf(Scope scope, HttpRequest request) {
        peer(request).ifPresent(scope == Scope.ALL ? gate::authenticated : this::admitRestricted);
        return scope == Scope.ALL
                ? concat(
                        reports(),
                        transfers(),
                        values(),
                        deployments(),
                        topics(request, TopicAccess.ADMIN),
                        publisherSocket(),
                        stateAndQueries(),
                        commands(),
                        deploymentCommands())
                : concat(reports(), transfers(), values(), deployments(), complete(ErrorResponses.readOnly()));
    }

    /** Clients with restricted tokens must not occupy the connections that the administrator and health probes need. */
    private void admitRestricted(InetSocketAddress peer) {
        gate.authenticatedWithin(peer, HttpSettings.restrictedConnectionsMax(settings));
    }

    static Optional<InetSocketAddress> peer(HttpRequest request) {
        return request.getAttribute(AttributeKeys.remoteAddress)
                .flatMap(remote -> remote.getAddress().map(host -> new InetSocketAddress(host, remote.getPort())));
    }

    /** Reads the body into memory. Pekko enforces the size limit of {@link HttpSettings}. */
    private Route body(Function<byte[], Route> inner) {
        return extractRequestEntity(entity -> onSuccess(
                entity.toStrict(settings.requestTimeout().toMillis(), Long.MAX_VALUE, system),
                strict -> inner.apply(strict.getData().toArray())));
    }

    private Route withoutParameters(Supplier<Route> inner) {
        return parameters(List.of(), none -> inner.get());
    }

    private Route parameters(List<String> known, Function<Map<String, List<String>>, Route> inner) {
        return parameterMultiMap(given -> {
            requireKnown(given, known);
            return inner.apply(given);
        });
    }

    /** Rejects unknown and repeated parameters, so that a misspelt one is not ignored. */
    static void requireKnown(Map<String, List<String>> given, List<String> known) {
        given.forEach((name, values) -> {
            if (!known.contains(name)) {
                throw new BadRequestException("unknown parameter " + BadRequestException.quoted(name)
                        + (known.isEmpty() ? "; this path accepts no parameters" : "; this path accepts " + known));
            }
            if (values.size() > 1) {
                throw new BadRequestException("the parameter '" + name + "' is given " + values.size() + " times");
            }
        });
    }
}

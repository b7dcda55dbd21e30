package dev.banyan.server.admin.routes;

import static org.apache.pekko.http.javadsl.server.PathMatchers.segment;
import static org.apache.pekko.http.javadsl.server.PathMatchers.segments;

import dev.banyan.overlay.NodeLimits;
import dev.banyan.overlay.admission.PortGate;
import dev.banyan.overlay.status.NodeStatus;
import dev.banyan.server.admin.AdminBackend;
import dev.banyan.server.admin.AdminSettings;
import dev.banyan.server.admin.AdminToken;
import dev.banyan.server.admin.console.ConsoleSessions;
import dev.banyan.server.admin.console.ConsoleSessions.Scope;
import dev.banyan.server.admin.json.ReleasesReport;
import dev.banyan.server.admin.json.SendReport;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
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

/** The paths of the admin interface, and who may ask for what. */
final class AdminRoutes extends AllDirectives {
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
    private final TopicRoutes topics;
    private final SendRoutes sending;
    private final DeferredResponses late;
    private final FetchRoutes fetching;
    private final StateRoutes state;
    private final QuestionRoutes questions;
    private final ConsoleRoutes console;
    private final ErrorResponses refusals;

    AdminRoutes(
            ActorSystem<?> system,
            AdminSettings settings,
            AdminToken token,
            ConsoleSessions sessions,
            AdminBackend backend,
            HostRule hosts) {
        this.system = system;
        this.settings = settings;
        this.token = token;
        this.backend = backend;
        this.hosts = hosts;
        this.gate = PortGate.forHttp("admin port", HttpSettings.idleTimeout(settings));
        this.streams = new OpenStreams(system, settings);
        this.topics = new TopicRoutes(system, settings, backend, streams);
        this.sending = new SendRoutes(backend, streams);
        this.late = new DeferredResponses(settings, streams);
        this.fetching = new FetchRoutes(system, late, backend, streams);
        this.state = new StateRoutes(settings, backend, streams);
        this.questions = new QuestionRoutes(system, settings, backend, streams);
        this.console = new ConsoleRoutes(sessions);
        this.refusals = new ErrorResponses(settings);
    }

    /** Answers every request, whatever happens meanwhile. */
    Route sealed() {
        Route guarded = extractRequest(request -> {
            peer(request).ifPresent(gate::requested);
            // A page that has rebound its name to this address cannot know a token.
            if (hosts.allows(request.getUri().host()) || bearerScope(request).isPresent()) {
                return concat(health(), console(), authorized(request));
            }
            Route refused = complete(ErrorResponses.foreign(request));
            return hosts.isOpenToNetwork() ? concat(health(), refused) : refused;
        });
        return withRequestTimeoutResponse(
                request -> ErrorResponses.late(request, settings),
                () -> guarded.seal(refusals.ofRejections(), refusals.ofExceptions()));
    }

    /** The gate to which the routes report requests; a socket option for their server. */
    PortGate gate() {
        return gate;
    }

    /** As {@link OpenStreams#speakersGone}. */
    CompletableFuture<Void> speakersGone() {
        return streams.speakersGone();
    }

    private Route health() {
        return path(
                "health",
                () -> get(() -> bare(() -> completeWithFuture(answer(
                        backend.health(),
                        health -> Responses.json(
                                health.ok() ? StatusCodes.OK : StatusCodes.SERVICE_UNAVAILABLE, health))))));
    }

    /** Open to anybody: the files tell nothing of the node, and what opens a session is the code. */
    private Route console() {
        return concat(
                path("console", () -> get(() -> bare(console::page))),
                path(
                        segment("console").slash("session"),
                        () -> concat(get(() -> bare(console::session)), post(() -> bare(() -> body(console::open))))),
                path(
                        segment("console").slash("session").slash("end"),
                        () -> post(() -> bare(() -> body(bytes -> {
                            RequestBody.empty(bytes);
                            return console.end();
                        })))),
                path(segment("console").slash(segment()), name -> get(() -> bare(() -> console.file(name)))));
    }

    private Route consoleCode(Scope most) {
        return path(
                segment("v1").slash("console"),
                () -> post(() -> bare(() -> body(bytes -> console.newCode(most, bytes)))));
    }

    private Route reports() {
        return concat(
                path(segment("v1").slash("status"), () -> get(() -> bare(() -> report(backend.status())))),
                path("metrics", () -> get(() -> bare(() -> metrics(backend.status())))),
                path(segment("v1").slash("limits"), () -> get(() -> bare(() -> limits(backend.limits())))),
                path(segment("v1").slash("tree"), () -> get(() -> bare(() -> report(backend.tree())))),
                path(
                        segment("v1").slash("topics"),
                        () -> get(() ->
                                bare(() -> report(backend.topics().thenApply(topics -> Map.of("topics", topics)))))),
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
                        () -> get(() -> bare(() -> list("transfers", backend.transfers())))),
                path(
                        segment("v1").slash("transfers").slash(segments(3)),
                        parts -> get(() -> bare(() -> transfer(TransferPath.id(parts), backend::sent)))),
                path(
                        segment("v1").slash("transfers").slash(segments(3)).slash("members"),
                        parts -> get(() -> bare(() -> members(TransferPath.id(parts))))));
    }

    private Route values() {
        return concat(
                path(
                        segment("v1").slash("releases"),
                        () -> get(() -> parameters(
                                List.of(SendRoutes.NAME),
                                values -> report(backend.releases(Optional.ofNullable(values.get(SendRoutes.NAME))
                                                .map(names -> names.get(0)))
                                        .thenApply(ReleasesReport::of))))),
                path(segment("v1").slash("members"), () -> get(() -> bare(state::members))),
                path(
                        segment("v1").slash("members").slash(segment()).slash("why"),
                        member -> get(() -> bare(() -> why(member)))),
                path(segment("v1").slash("state"), () -> get(() -> bare(state::tables))),
                path(
                        segment("v1").slash("state").slash(segment()),
                        table -> get(() -> bare(() -> state.values(table)))),
                path(
                        segment("v1").slash("state").slash(segment()).slash("changes"),
                        table -> get(() -> bare(() -> state.changes(table)))));
    }

    private Route writing() {
        return concat(
                path(
                        segment("v1").slash("questions").slash(segment()),
                        topic -> concat(
                                get(() -> bare(() -> questions.questions(topic))),
                                post(() -> bare(() -> body(bytes -> questions.ask(topic, bytes)))))),
                path(segment("v1").slash("answers"), () -> post(() -> bare(() -> body(questions::answer)))),
                path(
                        segment("v1").slash("state").slash(segment()),
                        table -> post(() -> bare(() -> body(bytes -> state.put(table, bytes))))),
                path(
                        segment("v1").slash("state").slash(segment()).slash("remove"),
                        table -> post(() -> bare(() -> body(bytes -> state.remove(table, bytes))))));
    }

    private Route topics() {
        return concat(
                path(
                        segment("v1").slash("topics").slash(segment()).slash("messages"),
                        topic -> get(() -> parameters(
                                List.of(TopicRoutes.FROM, TopicRoutes.SLOW),
                                values -> topics.messages(topic, values)))),
                path(
                        segment("v1").slash("topics").slash(segment()).slash("publish"),
                        topic -> get(() -> parameters(
                                List.of(TopicRoutes.ACK, TopicRoutes.TO, RequestBody.WHERE),
                                values -> topics.publish(topic, values)))));
    }

    private Route orders() {
        return concat(
                path(
                        segment("v1").slash("send"),
                        () -> concat(
                                post(() -> bare(() -> body(bytes -> send(RequestBody.order(bytes))))),
                                get(() -> parameters(
                                        List.of(SendRoutes.NAME, SendRoutes.LIMIT, SendRoutes.TO, RequestBody.WHERE),
                                        sending::content)))),
                path(
                        segment("v1").slash("releases").slash(segment()).slash("rollback"),
                        name -> post(() -> bare(() -> body(bytes -> rollback(name, RequestBody.rollback(bytes)))))),
                path(
                        segment("v1").slash("fetch"),
                        () -> post(() -> bare(() -> body(bytes -> fetching.content(RequestBody.fetchOrder(bytes)))))),
                path(
                        segment("v1").slash("preload"),
                        () -> post(() -> bare(() -> body(bytes -> fetching.preload(RequestBody.preloadOrder(bytes)))))),
                path(
                        segment("v1").slash("transfers").slash(segments(3)).slash(LIMIT),
                        parts -> post(() -> bare(() -> body(bytes ->
                                transfer(TransferPath.id(parts), id -> backend.limit(id, RequestBody.limit(bytes))))))),
                path(
                        segment("v1").slash("transfers").slash(segments(3)).slash("cancel"),
                        parts -> post(() -> bare(() -> body(bytes -> cancel(TransferPath.id(parts), bytes))))),
                path(
                        segment("v1").slash("limits"),
                        () -> post(() ->
                                bare(() -> body(bytes -> limits(backend.limits(RequestBody.limitsChange(bytes))))))),
                path(segment("v1").slash("reload"), () -> post(() -> bare(() -> body(this::reload)))),
                path(segment("v1").slash("leave"), () -> post(() -> bare(() -> body(this::leave)))));
    }

    /** All names of a directory are read first, which takes a while if there are many. */
    private Route send(RequestBody.SendOrder order) {
        if (!Files.isDirectory(order.file())) {
            return complete(
                    Responses.json(StatusCodes.ACCEPTED, backend.send(order.file(), order.name(), order.options())));
        }
        return streams.ifRoom(() -> withoutRequestTimeout(() -> completeWithFuture(late.of(
                CompletableFuture.supplyAsync(
                        () -> backend.send(order.file(), order.name(), order.options()),
                        system.dispatchers().lookup(DispatcherSelector.blocking())),
                ErrorResponses::unanswered))));
    }

    private Route rollback(String name, RequestBody.RollbackOrder order) {
        return completeWithFuture(answer(
                backend.rollback(name, order.version(), order.options()),
                begun -> Responses.json(StatusCodes.ACCEPTED, begun)));
    }

    private Route limits(NodeLimits limits) {
        return complete(Responses.json(StatusCodes.OK, limits));
    }

    private Route cancel(String id, byte[] body) {
        RequestBody.empty(body);
        return transfer(id, backend::cancel);
    }

    private Route transfer(String id, Function<String, Optional<SendReport>> report) {
        return complete(report.apply(id)
                .map(found -> Responses.json(StatusCodes.OK, found))
                .orElseGet(() -> Responses.error(
                        StatusCodes.NOT_FOUND,
                        "this node began no transfer " + id
                                + ", or does not remember it; GET /v1/transfers lists those it knows")));
    }

    private Route members(String id) {
        return complete(backend.members(id)
                .map(found -> Responses.json(StatusCodes.OK, found))
                .orElseGet(() -> Responses.error(
                        StatusCodes.NOT_FOUND,
                        "this node knows no transfer " + id + "; GET /v1/transfers lists those it knows")));
    }

    private Route reload(byte[] body) {
        RequestBody.empty(body);
        return report(backend.reload());
    }

    private Route why(String member) {
        return backend.why(member)
                .map(this::report)
                .orElseGet(() -> complete(Responses.error(
                        StatusCodes.NOT_FOUND,
                        "this node's group has no member " + BadRequestException.quoted(member)
                                + " that it knows; 'banyan members' or GET /v1/members lists them")));
    }

    private Route leave(byte[] body) {
        RequestBody.empty(body);
        backend.leave();
        return complete(Responses.json(StatusCodes.ACCEPTED, Map.of()));
    }

    private Route list(String name, List<?> entries) {
        return complete(Responses.json(StatusCodes.OK, Map.of(name, entries)));
    }

    private Route report(CompletionStage<?> report) {
        return completeWithFuture(answer(report, value -> Responses.json(StatusCodes.OK, value)));
    }

    private Route metrics(CompletionStage<NodeStatus> status) {
        return completeWithFuture(answer(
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

    private <T> CompletionStage<HttpResponse> answer(CompletionStage<T> stage, Function<T, HttpResponse> form) {
        return stage.handleAsync(
                (value, failure) -> failure == null ? form.apply(value) : ErrorResponses.unanswered(failure),
                system.executionContext());
    }

    private Route authorized(HttpRequest request) {
        if (request.getHeader(Authorization.class).isEmpty()) {
            return console.authorized(scope -> pathsOf(scope, request), () -> complete(ErrorResponses.unknown()));
        }
        return bearerScope(request)
                .map(scope -> concat(consoleCode(scope), pathsOf(scope, request)))
                .orElseGet(() -> complete(ErrorResponses.unknown()));
    }

    /** Returns the scope of the bearer token in the request; empty if it has no valid one. */
    private Optional<Scope> bearerScope(HttpRequest request) {
        return request.getHeader(Authorization.class)
                .map(Authorization::credentials)
                .filter(credentials -> credentials.scheme().equalsIgnoreCase("Bearer"))
                .map(HttpCredentials::token)
                .flatMap(shown -> token.matches(shown)
                        ? Optional.of(Scope.ALL)
                        : settings.readToken()
                                .filter(read -> read.matches(shown))
                                .map(read -> Scope.READING));
    }

    private Route pathsOf(Scope scope, HttpRequest request) {
        peer(request).ifPresent(gate::authenticated);
        return scope == Scope.ALL
                ? concat(reports(), transfers(), values(), topics(), writing(), orders())
                : concat(reports(), transfers(), values(), complete(ErrorResponses.readOnly()));
    }

    private static Optional<InetSocketAddress> peer(HttpRequest request) {
        return request.getAttribute(AttributeKeys.remoteAddress)
                .flatMap(remote -> remote.getAddress().map(host -> new InetSocketAddress(host, remote.getPort())));
    }

    /** Whole and in memory: Pekko ends an entity that is longer than the limit of {@link HttpSettings}. */
    private Route body(Function<byte[], Route> inner) {
        return extractRequestEntity(entity -> onSuccess(
                entity.toStrict(settings.requestTimeout().toMillis(), Long.MAX_VALUE, system),
                strict -> inner.apply(strict.getData().toArray())));
    }

    private Route bare(Supplier<Route> inner) {
        return parameters(List.of(), none -> inner.get());
    }

    /** Refuses parameters that are not known or come twice, so that a misspelt one is not ignored. */
    private Route parameters(List<String> known, Function<Map<String, List<String>>, Route> inner) {
        return parameterMultiMap(given -> {
            given.forEach((name, values) -> {
                if (!known.contains(name)) {
                    throw new BadRequestException("unknown parameter " + BadRequestException.quoted(name)
                            + (known.isEmpty() ? "; this path takes none" : "; this path takes " + known));
                }
                if (values.size() > 1) {
                    throw new BadRequestException("the parameter '" + name + "' is given " + values.size() + " times");
                }
            });
            return inner.apply(given);
        });
    }
}

package dev.banyan.server.admin.routes;

import dev.banyan.overlay.base.storage.NoSpaceException;
import dev.banyan.overlay.net.admission.PortGate;
import dev.banyan.server.access.Caller;
import dev.banyan.server.access.PlainText;
import dev.banyan.server.access.UnauthenticatedException;
import dev.banyan.server.access.Verb;
import dev.banyan.server.access.http.RemoteRoute;
import dev.banyan.server.access.http.Rule;
import dev.banyan.server.admin.AdminBackend;
import dev.banyan.server.admin.AdminSettings;
import dev.banyan.server.admin.request.BadRequestException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpMethod;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCode;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.Allow;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.server.AllDirectives;
import org.apache.pekko.http.javadsl.server.ExceptionHandler;
import org.apache.pekko.http.javadsl.server.RejectionHandler;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Tcp;
import org.apache.pekko.util.ByteString;

/** Serves the {@link RemoteTable}: authenticates a request, checks its rule, calls its handler, and audits the result. */
final class RemoteRoutes extends AllDirectives implements PortRoutes {
    /** Authenticated connections. Further ones are treated like unauthenticated ones, and may be closed to make room. */
    static final int CONNECTIONS_MAX = 256;

    /** The commands and WebSocket uploads that one grant may have in progress. */
    static final int OPERATIONS_PER_GRANT_MAX = 16;

    private static final int STREAMS_MAX = 64;
    private static final String REGISTRY = "/v2/";
    private static final List<HttpMethod> METHODS = List.of(
            HttpMethods.GET,
            HttpMethods.HEAD,
            HttpMethods.POST,
            HttpMethods.PUT,
            HttpMethods.PATCH,
            HttpMethods.DELETE);

    private final ActorSystem<?> system;
    private final AdminSettings settings;
    private final RemoteGateway remote;
    private final PortGate gate;
    private final OpenStreams streams;
    private final RemoteConnections connections;
    private final List<RemoteRoute> table;
    private final RemoteRoute unknown;
    private final ExceptionHandler exceptions;
    private final RejectionHandler rejections =
            RejectionHandler.defaultHandler().mapRejectionResponse(Responses::asJson);

    private record UnknownPath(String error, List<String> routes) {}

    RemoteRoutes(
            ActorSystem<?> system, AdminSettings settings, RemoteGateway remote, AdminBackend backend, PortGate gate) {
        this.system = system;
        this.settings = settings;
        this.remote = remote;
        this.gate = gate;
        this.streams = new OpenStreams(system, settings, STREAMS_MAX, "remote operations is reached; retry later");
        this.connections = new RemoteConnections(system, remote.authenticator());
        this.table = new RemoteTable(system, settings, remote, backend, streams).routes();
        this.unknown = RemoteRoute.of(
                        HttpMethods.GET, "(unknown path)", Rule.can(Verb.READ), request -> notFound(request.http()))
                .withAnyParameters()
                .streamed();
        this.exceptions = new ErrorResponses(settings).ofExceptions();
    }

    @Override
    public Route sealed() {
        return withRequestTimeoutResponse(
                request -> ErrorResponses.timeout(request, settings),
                () -> extractRequest(this::serve).seal(rejections, exceptions));
    }

    private Route serve(HttpRequest http) {
        AdminRoutes.peer(http).ifPresent(gate::requested);
        RemoteExchange exchange = exchange(http);
        ExceptionHandler refusals = ExceptionHandler.newBuilder()
                .matchAny(failure -> refuse(exchange, ErrorResponses.cause(failure)))
                .build();
        return mapResponse(
                response -> withoutOtherNames(http, exchange.responded(response)),
                () -> handleExceptions(refusals, () -> extractRequest(same -> admit(exchange)))
                        .seal(rejections, exceptions));
    }

    /** Any report can quote a member whose disk is full. The registry serves content unchanged, and cleans its own errors. */
    private static HttpResponse withoutOtherNames(HttpRequest http, HttpResponse response) {
        if (isRegistry(http) || !response.entity().getContentType().equals(ContentTypes.APPLICATION_JSON)) {
            return response;
        }
        // A deferred response has its whole report in one part.
        return response.entity() instanceof HttpEntity.Strict strict
                ? response.withEntity(ContentTypes.APPLICATION_JSON, withoutUsage(strict.getData()))
                : response.transformEntityDataBytes(Flow.<ByteString>create().map(RemoteRoutes::withoutUsage));
    }

    private static ByteString withoutUsage(ByteString json) {
        return ByteString.fromString(NoSpaceException.withoutUsage(json.utf8String()));
    }

    private RemoteExchange exchange(HttpRequest http) {
        String path = http.getUri().getPathString();
        for (RemoteRoute route : table) {
            Optional<Map<String, String>> variables =
                    route.serves(http.method()) ? route.match(path) : Optional.empty();
            if (variables.isPresent()) {
                return new RemoteExchange(http, route, variables.get(), remote);
            }
        }
        return new RemoteExchange(http, unknown, Map.of(), remote);
    }

    private Route admit(RemoteExchange exchange) {
        RemoteRoute route = exchange.route();
        if (!route.rule().isOpen()) {
            authenticate(exchange);
        }
        route.parameters().ifPresent(known -> AdminRoutes.requireKnown(exchange.parameters(), known));
        if (route.isStreamed()) {
            route.rule().check(exchange);
            return withoutSizeLimit(
                    () -> withoutRequestTimeout(() -> route.handler().apply(exchange)));
        }
        return onSuccess(
                exchange.http().entity().toStrict(settings.requestTimeout().toMillis(), Long.MAX_VALUE, system),
                strict -> {
                    exchange.received(strict.getData().toArray());
                    route.rule().check(exchange);
                    return hasRoom(exchange)
                            ? route.handler().apply(exchange)
                            : complete(Responses.error(
                                    StatusCodes.TOO_MANY_REQUESTS,
                                    "the grant has " + OPERATIONS_PER_GRANT_MAX
                                            + " operations in progress, which is the limit; retry later"));
                });
    }

    /** The audited routes are those that start an operation. The registry's are streamed, and have their own limit. */
    private boolean hasRoom(RemoteExchange exchange) {
        RemoteRoute route = exchange.route();
        return route.rule().isOpen()
                || route.action().isEmpty()
                || remote.operations().hasRoom(exchange.caller().grant().name(), 1);
    }

    private void authenticate(RemoteExchange exchange) {
        HttpRequest http = exchange.http();
        Caller caller = token(http)
                .map(remote.authenticator()::authenticate)
                .or(() -> remote.consoles().caller(http).map(remote.authenticator()::confirm))
                .orElseThrow(() -> new UnauthenticatedException(
                        null,
                        isRegistry(http)
                                ? "log in with any user name, and a token from 'banyan access create' as the password"
                                : "missing token; send the header 'Authorization: Bearer TOKEN' with a token from"
                                        + " 'banyan access create'"));
        String job = http.getHeader("Banyan-Job").map(HttpHeader::value).orElse("");
        exchange.loggedIn(caller.withStatedJob(PlainText.of(job)));
        AdminRoutes.peer(http).ifPresent(peer -> {
            gate.authenticatedWithin(peer, CONNECTIONS_MAX);
            connections.authenticated(peer, caller);
        });
    }

    private static Optional<String> token(HttpRequest http) {
        String[] parts = http.getHeader("Authorization")
                .map(HttpHeader::value)
                .orElse("")
                .split(" +", 2);
        if (parts.length == 2 && parts[0].equalsIgnoreCase("Bearer")) {
            return Optional.of(parts[1]);
        }
        // Browsers repeat Basic credentials by themselves, also in requests that another site has caused.
        if (parts.length == 2
                && parts[0].equalsIgnoreCase("Basic")
                && isRegistry(http)
                && http.getHeader("Origin").isEmpty()) {
            try {
                String login = new String(Base64.getDecoder().decode(parts[1]), StandardCharsets.UTF_8);
                return Optional.of(login.substring(login.indexOf(':') + 1)).filter(password -> !password.isEmpty());
            } catch (IllegalArgumentException e) {
                return Optional.empty();
            }
        }
        return Optional.empty();
    }

    private Route refuse(RemoteExchange exchange, Throwable cause) {
        exchange.failed(cause);
        HttpRequest http = exchange.http();
        String message = String.valueOf(cause.getMessage());
        if (cause instanceof UnauthenticatedException) {
            return complete(error(http, StatusCodes.UNAUTHORIZED, "UNAUTHORIZED", message)
                    .addHeader(RawHeader.create(
                            "WWW-Authenticate", isRegistry(http) ? "Basic realm=\"banyan\"" : "Bearer")));
        }
        return ErrorResponses.isForbidden(cause)
                ? complete(error(http, StatusCodes.FORBIDDEN, "DENIED", message))
                : failWith(cause);
    }

    private Route notFound(HttpRequest http) {
        String message = "the remote port does not serve " + http.method().value() + " "
                + BadRequestException.quoted(http.getUri().path());
        List<HttpMethod> allowed = METHODS.stream()
                .filter(method -> table.stream()
                        .anyMatch(route -> route.serves(method)
                                && route.match(http.getUri().getPathString()).isPresent()))
                .toList();
        StatusCode status = allowed.isEmpty() ? StatusCodes.NOT_FOUND : StatusCodes.METHOD_NOT_ALLOWED;
        HttpResponse response = isRegistry(http)
                ? error(http, status, "UNSUPPORTED", message)
                : Responses.json(
                        status,
                        new UnknownPath(
                                message + "; run this on the node itself, or upgrade the node",
                                table.stream().map(RemoteRoute::toString).toList()));
        return complete(
                allowed.isEmpty() ? response : response.addHeader(Allow.create(allowed.toArray(HttpMethod[]::new))));
    }

    /** @param code of the OCI distribution specification, whose error format registry clients expect */
    private static HttpResponse error(HttpRequest http, StatusCode status, String code, String message) {
        return isRegistry(http)
                ? Responses.json(status, Map.of("errors", List.of(Map.of("code", code, "message", message))))
                        .addHeader(RawHeader.create("Docker-Distribution-API-Version", "registry/2.0"))
                : Responses.error(status, message);
    }

    private static boolean isRegistry(HttpRequest http) {
        return (http.getUri().getPathString() + "/").startsWith(REGISTRY);
    }

    @Override
    public Flow<ByteString, ByteString, NotUsed> supervised(Tcp.IncomingConnection connection) {
        return connections.supervised(connection);
    }

    @Override
    public CompletableFuture<Void> webSocketsClosed() {
        return streams.webSocketsClosed();
    }

    @Override
    public CompletableFuture<Done> streamsDrained(Duration timeout) {
        return streams.drained(timeout);
    }
}

package dev.banyan.server.admin.routes;

import static org.apache.pekko.http.javadsl.model.HttpMethods.DELETE;
import static org.apache.pekko.http.javadsl.model.HttpMethods.GET;
import static org.apache.pekko.http.javadsl.model.HttpMethods.HEAD;
import static org.apache.pekko.http.javadsl.model.HttpMethods.PATCH;
import static org.apache.pekko.http.javadsl.model.HttpMethods.POST;
import static org.apache.pekko.http.javadsl.model.HttpMethods.PUT;

import dev.banyan.overlay.base.storage.NoSpaceException;
import dev.banyan.overlay.net.admission.PortGate;
import dev.banyan.server.access.Caller;
import dev.banyan.server.access.GrantShares;
import dev.banyan.server.access.PlainText;
import dev.banyan.server.access.UnauthenticatedException;
import dev.banyan.server.access.Verb;
import dev.banyan.server.admin.AdminSettings;
import dev.banyan.server.admin.backend.AdminBackend;
import dev.banyan.server.admin.request.BadRequestException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpMethod;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCode;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.Allow;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.server.ExceptionHandler;
import org.apache.pekko.http.javadsl.server.RejectionHandler;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Tcp;
import org.apache.pekko.util.ByteString;

/** Serves the remote port: authenticates a request, checks its {@link RemoteRule}, calls its handler, and audits the result. */
final class RemoteRoutes extends PortRoutes {
    /** The limit on authenticated connections. Further connections count as unauthenticated, and may be closed to make room. */
    static final int CONNECTIONS_MAX = 256;

    /** The limit on the commands and WebSocket uploads that one grant (a client's access entry) has in progress. */
    static final int OPERATIONS_PER_GRANT_MAX = 16;

    private static final int STREAMS_MAX = 64;
    private static final String REGISTRY_PREFIX = "/v2/";
    private static final List<HttpMethod> METHODS = List.of(GET, HEAD, POST, PUT, PATCH, DELETE);
    private static final ApiRoute UNKNOWN_ROUTE = new ApiRoute(GET, "(unknown path)")
            .acceptsAnyParameter()
            .streamed()
            .remote(RemoteRule.can(Verb.READ), request -> request.port().notServed(request.http));

    final RemoteGateway gateway;
    final RemoteConsoles consoleSessions = new RemoteConsoles();
    final TransferOwners transferOwners = new TransferOwners();
    final RequestKeys idempotencyKeys = new RequestKeys();

    /** Counts and limits the running commands and WebSocket uploads of each access grant. */
    final GrantShares operations = new GrantShares(OPERATIONS_PER_GRANT_MAX, Long.MAX_VALUE);

    final GrantShares uploadMemoryShares =
            new GrantShares(UploadRoutes.BUFFERED_BYTES_MAX / 2, UploadRoutes.BUFFERED_BYTES_MAX);

    private final RemoteConnections connections;
    private final ExceptionHandler exceptions;
    private final RejectionHandler rejections =
            RejectionHandler.defaultHandler().mapRejectionResponse(Responses::asJson);

    private record UnknownPath(String error, List<String> routes) {}

    RemoteRoutes(
            ActorSystem<?> system, AdminSettings settings, RemoteGateway gateway, AdminBackend backend, PortGate gate) {
        super(
                system,
                settings,
                backend,
                gate,
                new OpenStreams(system, settings, STREAMS_MAX, "remote operations is reached; retry later"));
        this.gateway = gateway;
        this.connections = new RemoteConnections(system, gateway.authenticator());
        this.exceptions = ErrorResponses.exceptionHandler(settings);
    }

    @Override
    Route sealedRoute() {
        return withRequestTimeoutResponse(
                request -> ErrorResponses.timeout(request, settings),
                () -> extractRequest(this::serve).seal(rejections, exceptions));
    }

    private Route serve(HttpRequest http) {
        peer(http).ifPresent(gate::onRequest);
        Optional<HttpResponse> redirect = ConsoleRoutes.redirectFromRoot(http);
        if (redirect.isPresent()) {
            return complete(redirect.get());
        }
        RemoteRequest request = match(http);
        ExceptionHandler failureHandler = ExceptionHandler.newBuilder()
                .matchAny(failure -> auditAndHandleFailure(request, ErrorResponses.unwrap(failure)))
                .build();
        return mapResponse(
                response -> redactDiskFullErrors(http, request.auditResponse(response)),
                () -> handleExceptions(failureHandler, () -> extractRequest(_ -> authorizeAndHandle(request)))
                        .seal(rejections, exceptions));
    }

    /** Hides the names of stored content in disk-full errors in JSON responses. The image registry hides its own. */
    private static HttpResponse redactDiskFullErrors(HttpRequest http, HttpResponse response) {
        if (isRegistry(http) || !response.entity().getContentType().equals(ContentTypes.APPLICATION_JSON)) {
            return response;
        }
        // A streamed (deferred) response sends its JSON in one chunk, so no error text spans two chunks.
        return response.entity() instanceof HttpEntity.Strict strict
                ? response.withEntity(ContentTypes.APPLICATION_JSON, withoutUsage(strict.getData()))
                : response.transformEntityDataBytes(Flow.<ByteString>create().map(RemoteRoutes::withoutUsage));
    }

    private static ByteString withoutUsage(ByteString json) {
        return ByteString.fromString(NoSpaceException.withoutUsage(json.utf8String()));
    }

    private RemoteRequest match(HttpRequest http) {
        String path = http.getUri().getPathString();
        return RouteTable.remote()
                .filter(route -> route.serves(http.method()))
                .flatMap(route ->
                        route.match(path).stream().map(variables -> new RemoteRequest(this, http, route, variables)))
                .findFirst()
                .orElseGet(() -> new RemoteRequest(this, http, UNKNOWN_ROUTE, Map.of()));
    }

    private Route authorizeAndHandle(RemoteRequest request) {
        ApiRoute.Remote remote = request.route.remote.orElseThrow();
        if (!remote.rule().isOpen()) {
            authenticate(request);
        }
        request.checkQueryParameters();
        if (request.route.isBodyStreamed) {
            remote.rule().condition().accept(request);
            return withoutSizeLimit(
                    () -> withoutRequestTimeout(() -> remote.handler().apply(request)));
        }
        return request.readBodyThen(() -> {
            remote.rule().condition().accept(request);
            return remote.rule().isOpen() || isBelowOperationLimit(request)
                    ? remote.handler().apply(request)
                    : complete(Responses.error(
                            StatusCodes.TOO_MANY_REQUESTS,
                            "the grant has " + OPERATIONS_PER_GRANT_MAX
                                    + " operations in progress, which is the limit; retry later"));
        });
    }

    /** Whether the grant may start another operation. Only audited routes start one; the registry's streamed routes have their own limit. */
    private boolean isBelowOperationLimit(RemoteRequest request) {
        return request.route.auditAction.isEmpty()
                || operations.hasRoom(request.caller().grant().name(), 1);
    }

    private void authenticate(RemoteRequest request) {
        HttpRequest http = request.http;
        Caller caller = token(http)
                .map(gateway.authenticator()::authenticate)
                .or(() -> consoleSessions.caller(http).map(gateway.authenticator()::revalidate))
                .orElseThrow(() -> new UnauthenticatedException(
                        null,
                        isRegistry(http)
                                ? "log in with any user name, and a token from 'banyan access create' as the password"
                                : "missing token; send the header 'Authorization: Bearer TOKEN' with a token from"
                                        + " 'banyan access create'"));
        String job = request.header("Banyan-Job").orElse("");
        request.setCaller(caller.withReportedJob(PlainText.of(job)));
        peer(http).ifPresent(peer -> {
            gate.markAuthenticatedUpToQuota(peer, CONNECTIONS_MAX);
            connections.onAuthenticated(peer, caller);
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
        // Accept Basic credentials only on registry paths and without an Origin header, because browsers resend them
        // automatically, even in requests that another site has caused.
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

    private Route auditAndHandleFailure(RemoteRequest request, Throwable cause) {
        request.auditFailure(cause);
        HttpRequest http = request.http;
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

    private Route notServed(HttpRequest http) {
        String message = "the remote port does not serve " + http.method().value() + " "
                + BadRequestException.quoted(http.getUri().path());
        List<HttpMethod> allowed = METHODS.stream()
                .filter(method -> RouteTable.remote()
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
                                RouteTable.remote().map(ApiRoute::toString).toList()));
        return complete(
                allowed.isEmpty() ? response : response.addHeader(Allow.create(allowed.toArray(HttpMethod[]::new))));
    }

    /** @param code an error code of the OCI distribution specification; sent only to registry clients */
    private static HttpResponse error(HttpRequest http, StatusCode status, String code, String message) {
        return isRegistry(http)
                ? Responses.json(status, Map.of("errors", List.of(Map.of("code", code, "message", message))))
                        .addHeader(RawHeader.create("Docker-Distribution-API-Version", "registry/2.0"))
                : Responses.error(status, message);
    }

    private static boolean isRegistry(HttpRequest http) {
        return (http.getUri().getPathString() + "/").startsWith(REGISTRY_PREFIX);
    }

    @Override
    Flow<ByteString, ByteString, NotUsed> connectionFlow(Tcp.IncomingConnection connection) {
        return connections.abortableFlow(connection);
    }
}

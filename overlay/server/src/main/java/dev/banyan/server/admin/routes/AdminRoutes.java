package dev.banyan.server.admin.routes;

import static dev.banyan.server.admin.routes.ApiRoute.LocalRule.ADMIN_TOKEN;
import static dev.banyan.server.admin.routes.ApiRoute.LocalRule.BEARER_TOKEN;
import static dev.banyan.server.admin.routes.ApiRoute.LocalRule.NO_TOKEN;
import static dev.banyan.server.admin.routes.ApiRoute.LocalRule.PROBE;
import static dev.banyan.server.admin.routes.ApiRoute.LocalRule.READ_TOKEN;
import static dev.banyan.server.admin.routes.ApiRoute.LocalRule.TOPIC_TOKEN;

import dev.banyan.overlay.net.admission.PortGate;
import dev.banyan.server.admin.AdminSettings;
import dev.banyan.server.admin.AdminToken;
import dev.banyan.server.admin.backend.AdminBackend;
import dev.banyan.server.admin.console.ConsoleSessions;
import dev.banyan.server.admin.console.ConsoleSessions.Scope;
import dev.banyan.server.admin.routes.ApiRoute.LocalRule;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.Authorization;
import org.apache.pekko.http.javadsl.model.headers.HttpCredentials;
import org.apache.pekko.http.javadsl.server.Route;

/** Serves the admin port: authenticates a client, and offers it the routes whose access rule it satisfies. */
final class AdminRoutes extends PortRoutes {
    final ConsoleSessions sessions = new ConsoleSessions();
    final PublishRoutes publishing;
    final SubscribeRoutes subscribing;
    final QuestionRoutes questions;
    final WaitingFetches fetches = new WaitingFetches();

    private final AdminToken token;
    private final HostRule hosts;
    private final BrowserAccess browsers;

    AdminRoutes(
            ActorSystem<?> system,
            AdminSettings settings,
            AdminToken token,
            TopicTokens topicTokens,
            Optional<Path> stateDirectory,
            AdminBackend backend,
            HostRule hosts,
            PortGate gate) {
        super(system, settings, backend, gate, new OpenStreams(system, settings));
        this.publishing = new PublishRoutes(system, settings, backend.topics(), streams, stateDirectory);
        this.subscribing = new SubscribeRoutes(system, settings, backend.topics(), streams);
        this.questions = new QuestionRoutes(system, settings, backend, streams);
        this.token = token;
        this.hosts = hosts;
        this.browsers = new BrowserAccess(topicTokens);
    }

    @Override
    Route sealedRoute() {
        Route sealed = extractRequest(this::serve)
                .seal(ErrorResponses.rejectionHandler(), ErrorResponses.exceptionHandler(settings));
        return withRequestTimeoutResponse(
                request -> adaptResponse(request, ErrorResponses.timeout(request, settings)), () -> sealed);
    }

    private Route serve(HttpRequest http) {
        peer(http).ifPresent(gate::onRequest);
        Optional<TopicAccess> topicAccess = browsers.topicAccess(http);
        if (topicAccess.isPresent()) {
            peer(http).ifPresent(peer -> {
                admitRestricted(peer);
                gate.setRevocationCheck(peer, topicAccess.get()::isRevoked);
            });
            HttpRequest cleaned = BrowserAccess.withoutUrlToken(http);
            return mapRequest(
                    _ -> cleaned,
                    () -> routesAllowedBy(cleaned, topicAccess, TOPIC_TOKEN, PROBE)
                            .orElse(complete(ErrorResponses.topicsOnly())));
        }
        Optional<HttpResponse> browserResponse = BrowserAccess.hasUrlToken(http)
                ? Optional.of(BrowserAccess.invalidUrlToken())
                : browsers.preflight(http).or(() -> ConsoleRoutes.redirectFromRoot(http));
        if (browserResponse.isPresent()) {
            return complete(browserResponse.get());
        }
        // A request with a valid token may use any host name, because the host check guards against DNS rebinding, and
        // a web page that attempts it cannot know a token.
        if (hosts.allows(http.getUri().host()) || bearerScope(http).isPresent()) {
            return routesAllowedBy(http, Optional.empty(), PROBE, NO_TOKEN).orElse(routesForCredentials(http));
        }
        Route refused = complete(ErrorResponses.hostNotAllowed(http));
        return hosts.isOpenToNetwork()
                ? routesAllowedBy(http, Optional.empty(), PROBE).orElse(refused)
                : refused;
    }

    private Route routesForCredentials(HttpRequest http) {
        if (http.getHeader(Authorization.class).isEmpty()) {
            return ConsoleRoutes.withSession(sessions, (scope, _) -> admitAndRoute(scope, http));
        }
        return bearerScope(http)
                .map(scope ->
                        routesAllowedBy(http, Optional.empty(), BEARER_TOKEN).orElse(admitAndRoute(scope, http)))
                .orElseGet(() -> complete(ErrorResponses.unauthorized()));
    }

    private Route admitAndRoute(Scope scope, HttpRequest http) {
        peer(http).ifPresent(scope == Scope.ALL ? gate::markAuthenticated : this::admitRestricted);
        return scope == Scope.ALL
                ? routesAllowedBy(http, Optional.of(TopicAccess.ADMIN), READ_TOKEN, TOPIC_TOKEN, ADMIN_TOKEN)
                : routesAllowedBy(http, Optional.empty(), READ_TOKEN).orElse(complete(ErrorResponses.readOnly()));
    }

    /** Serves the request with the first matching route whose rule is in {@code satisfied}, or else rejects it. */
    private Route routesAllowedBy(HttpRequest http, Optional<TopicAccess> topicAccess, LocalRule... satisfied) {
        String path = http.getUri().getPathString();
        return RouteTable.local(satisfied)
                .flatMap(route -> route.match(path).stream()
                        .map(variables -> new LocalRequest(this, http, route, variables, topicAccess)))
                .map(request -> method(request.route.method, () -> handle(request)))
                .reduce(reject(), Route::orElse);
    }

    private static Route handle(LocalRequest request) {
        ApiRoute route = request.route;
        request.checkQueryParameters();
        Supplier<Route> handler = () -> route.local.orElseThrow().handler().apply(request);
        return route.isBodyStreamed || route.method.equals(HttpMethods.GET)
                ? handler.get()
                : request.readBodyThen(handler);
    }

    /** Returns the scope of the bearer token in the request; empty if it has no valid one. */
    Optional<Scope> bearerScope(HttpRequest request) {
        return bearerToken(request)
                .flatMap(presented -> token.matches(presented)
                        ? Optional.of(Scope.ALL)
                        : settings.readToken()
                                .filter(read -> read.matches(presented))
                                .map(_ -> Scope.READING));
    }

    static Optional<String> bearerToken(HttpRequest request) {
        return request.getHeader(Authorization.class)
                .map(Authorization::credentials)
                .filter(credentials -> credentials.scheme().equalsIgnoreCase("Bearer"))
                .map(HttpCredentials::token);
    }

    /**
     * Marks a connection that uses a read-only or topic token as authenticated, unless the quota of such connections is
     * used up. The quota leaves room for the administrator and probes.
     */
    private void admitRestricted(InetSocketAddress peer) {
        gate.markAuthenticatedUpToQuota(peer, HttpSettings.restrictedConnectionsMax(settings));
    }

    @Override
    HttpResponse adaptResponse(HttpRequest request, HttpResponse response) {
        return browsers.withCorsHeaders(request, Reconnection.asRetriableEvent(request, response));
    }

    @Override
    CompletableFuture<Done> streamsDrained(Duration timeout) {
        return streams.drained(timeout).thenCombine(subscribing.drained(timeout), (first, _) -> first);
    }
}

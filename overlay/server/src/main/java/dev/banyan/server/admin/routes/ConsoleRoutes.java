package dev.banyan.server.admin.routes;

import static dev.banyan.server.admin.routes.Responses.notFound;
import static dev.banyan.server.admin.routes.Responses.ok;
import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.apache.pekko.http.javadsl.server.Directives.extractRequest;
import static org.apache.pekko.http.javadsl.server.Directives.optionalCookie;

import dev.banyan.server.admin.console.ConsoleFiles;
import dev.banyan.server.admin.console.ConsoleSessions;
import dev.banyan.server.admin.console.ConsoleSessions.Credentials;
import dev.banyan.server.admin.console.ConsoleSessions.Scope;
import dev.banyan.server.admin.console.SessionKey;
import dev.banyan.server.admin.json.ConsoleCode;
import dev.banyan.server.admin.request.LoginBodies.ConsoleCodeRequest;
import dev.banyan.server.admin.request.LoginBodies.ConsoleLoginRequest;
import dev.banyan.tree.config.Durations;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.HttpCookie;
import org.apache.pekko.http.javadsl.model.headers.Location;
import org.apache.pekko.http.javadsl.model.headers.SameSite;
import org.apache.pekko.http.javadsl.model.headers.SetCookie;
import org.apache.pekko.http.javadsl.server.Route;

/** Serves the files of the web console, and handles its login codes and sessions on the admin port. */
final class ConsoleRoutes {
    static final ConsoleFiles FILES = new ConsoleFiles();

    /** The response to a successful login. The browser must send {@code key} with each request, in addition to the cookie. */
    record SessionStarted(boolean readOnly, String key) {}

    private ConsoleRoutes() {}

    static Route indexPage(LocalRequest request) {
        return FILES.lacksLibraries() ? librariesMissing() : FILES.file("index.html");
    }

    /** Returns a redirect to the console if a browser requests the path {@code /}. */
    static Optional<HttpResponse> redirectFromRoot(HttpRequest request) {
        return request.getHeader("Accept")
                .filter(accept -> accept.value().startsWith("text/html")
                        && request.getUri().getPathString().equals("/"))
                .map(_ -> HttpResponse.create().withStatus(StatusCodes.FOUND).addHeader(Location.create("/console")));
    }

    static Route file(ApiRequest request) {
        return FILES.file(request.variable("file"));
    }

    /** Creates a login code with at most the rights of the token that requested it. */
    static Route newCode(LocalRequest request) {
        Scope scope = request.body(ConsoleCodeRequest.class).readOnly().orElse(false)
                ? Scope.READING
                : request.port().bearerScope(request.http).orElseThrow();
        if (FILES.lacksLibraries()) {
            return librariesMissing();
        }
        String path = "/console#" + request.port().sessions.newCode(scope);
        return ok(new ConsoleCode(path, ConsoleSessions.CODE_LIFETIME.toSeconds(), scope == Scope.READING));
    }

    /** Exchanges a login code for a session. */
    static Route logIn(LocalRequest request) {
        ConsoleSessions sessions = request.port().sessions;
        Optional<ConsoleSessions.NewSession> opened =
                sessions.open(request.body(ConsoleLoginRequest.class).code());
        if (opened.isEmpty()) {
            return complete(Responses.error(
                    StatusCodes.UNAUTHORIZED,
                    "this login URL was already used or is older than "
                            + Durations.format(ConsoleSessions.CODE_LIFETIME)
                            + "; run 'banyan console' for a new one"));
        }
        Credentials credentials = opened.get().credentials();
        HttpCookie cookie = HttpCookie.create(sessions.cookieName(), credentials.cookie())
                .withPath("/")
                .withMaxAge(ConsoleSessions.SESSION_LIFETIME.toSeconds())
                .withHttpOnly(true)
                .withSameSite(SameSite.Strict);
        SessionStarted started = new SessionStarted(opened.get().scope() == Scope.READING, credentials.key());
        return complete(Responses.json(StatusCodes.OK, started).addHeader(SetCookie.create(cookie)));
    }

    /** Reports whether the session is valid, and whether it is read-only. */
    static Route sessionStatus(LocalRequest request) {
        return withSession(request.port().sessions, (scope, _) -> ok(Map.of("readOnly", scope == Scope.READING)));
    }

    static Route logOut(LocalRequest request) {
        request.requireEmptyBody();
        return withSession(request.port().sessions, (_, credentials) -> {
            request.port().sessions.end(credentials);
            return ok(Map.of());
        });
    }

    /** Calls the handler if the request has the cookie and the key of a session. Otherwise responds with status 401. */
    static Route withSession(ConsoleSessions sessions, BiFunction<Scope, Credentials, Route> handler) {
        return extractRequest(request -> optionalCookie(
                sessions.cookieName(),
                cookie -> cookie.flatMap(pair -> SessionKey.key(request).map(key -> new Credentials(pair.value(), key)))
                        .flatMap(credentials ->
                                sessions.scope(credentials).map(scope -> handler.apply(scope, credentials)))
                        .orElseGet(() -> complete(ErrorResponses.unauthorized()))));
    }

    private static Route librariesMissing() {
        return notFound(
                "the console's libraries are missing; add org.webjars.npm:d3-hierarchy and org.webjars.npm:uplot to the node's class"
                        + " path");
    }
}

package dev.banyan.server.admin.routes;

import dev.banyan.server.admin.console.ConsoleFiles;
import dev.banyan.server.admin.console.ConsoleSessions;
import dev.banyan.server.admin.console.ConsoleSessions.Proof;
import dev.banyan.server.admin.console.ConsoleSessions.Scope;
import dev.banyan.server.admin.console.SessionKey;
import dev.banyan.server.admin.json.ConsoleCode;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.HttpCookie;
import org.apache.pekko.http.javadsl.model.headers.SameSite;
import org.apache.pekko.http.javadsl.model.headers.SetCookie;
import org.apache.pekko.http.javadsl.server.AllDirectives;
import org.apache.pekko.http.javadsl.server.Route;

/** The console over HTTP: its page, the codes that open it, and the cookie and key that then stand for a token. */
final class ConsoleRoutes extends AllDirectives {
    private static final String READ_ONLY = "readOnly";

    private final ConsoleFiles files = new ConsoleFiles();
    private final ConsoleSessions sessions;

    /** The node answers the page with this when a session begins. */
    record Begun(boolean readOnly, String key) {}

    ConsoleRoutes(ConsoleSessions sessions) {
        this.sessions = sessions;
    }

    Route page() {
        return files.lacksLibraries() ? complete(incomplete()) : files.file("index.html");
    }

    Route file(String name) {
        return files.file(name);
    }

    /** Makes a code for whoever has shown a token. @param most what the token opens */
    Route newCode(Scope most, byte[] body) {
        Scope scope = RequestBody.readOnly(body) ? Scope.READING : most;
        return complete(
                files.lacksLibraries()
                        ? incomplete()
                        : Responses.json(
                                StatusCodes.OK,
                                new ConsoleCode(
                                        "/console#" + sessions.newCode(scope),
                                        ConsoleSessions.CODE_LIFETIME.toSeconds(),
                                        scope == Scope.READING)));
    }

    /** Begins a session with a code. */
    Route open(byte[] body) {
        Optional<ConsoleSessions.Opened> opened = sessions.open(RequestBody.code(body));
        if (opened.isEmpty()) {
            return complete(Responses.error(
                    StatusCodes.UNAUTHORIZED,
                    "this address was used already, or is older than "
                            + ConsoleSessions.CODE_LIFETIME.toMinutes()
                            + " minutes; 'banyan console' prints a new one"));
        }
        Proof proof = opened.get().proof();
        HttpCookie cookie = HttpCookie.create(sessions.cookieName(), proof.cookie())
                .withPath("/")
                .withMaxAge(ConsoleSessions.SESSION_LIFETIME.toSeconds())
                .withHttpOnly(true)
                .withSameSite(SameSite.Strict);
        Begun begun = new Begun(opened.get().scope() == Scope.READING, proof.key());
        return complete(Responses.json(StatusCodes.OK, begun).addHeader(SetCookie.create(cookie)));
    }

    /** Tells the page whether there is a session, and for what. */
    Route session() {
        return authorized(scope -> complete(about(scope)), () -> complete(ErrorResponses.unknown()));
    }

    /** Ends the session of the request. */
    Route end() {
        return authorized(
                scope -> proof(shown -> {
                    shown.ifPresent(sessions::end);
                    return complete(Responses.json(StatusCodes.OK, Map.of()));
                }),
                () -> complete(ErrorResponses.unknown()));
    }

    /**
     * For requests of the console's own page that have cookie and key of a session.
     *
     * @param known gets what the session may do
     */
    Route authorized(Function<Scope, Route> known, Supplier<Route> unknown) {
        return proof(shown -> shown.flatMap(sessions::scope).map(known).orElseGet(unknown));
    }

    private Route proof(Function<Optional<Proof>, Route> inner) {
        return extractRequest(request -> optionalCookie(
                sessions.cookieName(),
                cookie -> inner.apply(cookie.flatMap(
                        pair -> SessionKey.key(request).map(key -> new Proof(pair.value(), key))))));
    }

    private static HttpResponse about(Scope scope) {
        return Responses.json(StatusCodes.OK, Map.of(READ_ONLY, scope == Scope.READING));
    }

    private static HttpResponse incomplete() {
        return Responses.error(
                StatusCodes.NOT_FOUND,
                "the console lacks its libraries; add org.webjars.npm:d3-hierarchy and org.webjars.npm:uplot to the node's class"
                        + " path");
    }
}

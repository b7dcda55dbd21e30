package dev.banyan.server.admin.routes;

import dev.banyan.server.admin.console.ConsoleFiles;
import dev.banyan.server.admin.console.ConsoleSessions;
import dev.banyan.server.admin.console.ConsoleSessions.Proof;
import dev.banyan.server.admin.console.ConsoleSessions.Scope;
import dev.banyan.server.admin.console.SessionKey;
import dev.banyan.server.admin.json.ConsoleCode;
import dev.banyan.server.admin.request.ConsoleCodeRequest;
import dev.banyan.server.admin.request.ConsoleLoginRequest;
import dev.banyan.server.admin.request.RequestReader;
import dev.banyan.tree.config.Durations;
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

/** Serves the console's files, login codes and sessions. */
final class ConsoleRoutes extends AllDirectives {
    private static final String READ_ONLY = "readOnly";

    private final ConsoleFiles files = new ConsoleFiles();
    private final ConsoleSessions sessions;

    /** The response to a successful login. */
    record SessionStarted(boolean readOnly, String key) {}

    ConsoleRoutes(ConsoleSessions sessions) {
        this.sessions = sessions;
    }

    Route page() {
        return files.lacksLibraries() ? complete(librariesMissing()) : files.file("index.html");
    }

    Route file(String name) {
        return files.file(name);
    }

    /** Creates a login code with at most the rights of the token that requested it. */
    Route newCode(Scope tokenScope, byte[] body) {
        ConsoleCodeRequest request = RequestReader.read(body, ConsoleCodeRequest.class);
        Scope scope = request.readOnly().orElse(false) ? Scope.READING : tokenScope;
        return complete(
                files.lacksLibraries()
                        ? librariesMissing()
                        : Responses.json(
                                StatusCodes.OK,
                                new ConsoleCode(
                                        "/console#" + sessions.newCode(scope),
                                        ConsoleSessions.CODE_LIFETIME.toSeconds(),
                                        scope == Scope.READING)));
    }

    /** Exchanges a login code for a session. */
    Route open(byte[] body) {
        Optional<ConsoleSessions.Opened> opened = sessions.open(
                RequestReader.read(body, ConsoleLoginRequest.class).code());
        if (opened.isEmpty()) {
            return complete(Responses.error(
                    StatusCodes.UNAUTHORIZED,
                    "this login URL was already used or is older than " + Durations.text(ConsoleSessions.CODE_LIFETIME)
                            + "; run 'banyan console' for a new one"));
        }
        Proof proof = opened.get().proof();
        HttpCookie cookie = HttpCookie.create(sessions.cookieName(), proof.cookie())
                .withPath("/")
                .withMaxAge(ConsoleSessions.SESSION_LIFETIME.toSeconds())
                .withHttpOnly(true)
                .withSameSite(SameSite.Strict);
        SessionStarted started = new SessionStarted(opened.get().scope() == Scope.READING, proof.key());
        return complete(Responses.json(StatusCodes.OK, started).addHeader(SetCookie.create(cookie)));
    }

    /** Reports whether the session is valid, and whether it is read-only. */
    Route session() {
        return authorized(scope -> complete(about(scope)), () -> complete(ErrorResponses.unauthorized()));
    }

    /** Ends the session of the request. */
    Route end() {
        return authorized(
                scope -> proof(presented -> {
                    presented.ifPresent(sessions::end);
                    return complete(Responses.json(StatusCodes.OK, Map.of()));
                }),
                () -> complete(ErrorResponses.unauthorized()));
    }

    /** Calls {@code known} with the session's scope if the request has a valid cookie and key, else {@code unknown}. */
    Route authorized(Function<Scope, Route> known, Supplier<Route> unknown) {
        return proof(presented -> presented.flatMap(sessions::scope).map(known).orElseGet(unknown));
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

    private static HttpResponse librariesMissing() {
        return Responses.error(
                StatusCodes.NOT_FOUND,
                "the console's libraries are missing; add org.webjars.npm:d3-hierarchy and org.webjars.npm:uplot to the node's class"
                        + " path");
    }
}

package dev.banyan.server.admin.routes;

import dev.banyan.server.access.Caller;
import dev.banyan.server.admin.console.ConsoleSessions;
import dev.banyan.server.admin.console.ConsoleSessions.Credentials;
import dev.banyan.server.admin.console.ConsoleSessions.Scope;
import dev.banyan.server.admin.console.SessionKey;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.headers.Cookie;
import org.apache.pekko.http.javadsl.model.headers.HttpCookie;
import org.apache.pekko.http.javadsl.model.headers.SameSite;

/** The web console's sessions on the remote port. Each caller has its own table, so that its logins cannot evict those of others. Thread-safe. */
final class RemoteConsoles {
    private static final int CALLERS_MAX = 256;

    /** Browsers accept a {@code __Host-} cookie only over TLS, and not from another host of the domain. */
    private final String cookieName = "__Host-" + new ConsoleSessions().cookieName();

    /** Ordered by each caller's latest request for a login code, oldest first. */
    private final Map<Caller, ConsoleSessions> byCaller = new LinkedHashMap<>();

    /** A new session. Its requests must carry both the cookie and the session key. */
    record Login(Caller caller, HttpCookie cookie, String key) {}

    synchronized String newLoginCode(Caller caller) {
        ConsoleSessions sessions = Optional.ofNullable(byCaller.remove(caller)).orElseGet(ConsoleSessions::new);
        byCaller.put(caller, sessions);
        if (byCaller.size() > CALLERS_MAX) {
            evict();
        }
        return sessions.newCode(Scope.ALL);
    }

    /**
     * Evicts, from the access grant with the most callers, the caller that least recently requested a login code. A
     * client that creates many callers, by varying the {@code Banyan-Job} header, thus evicts those of its own grant.
     */
    private void evict() {
        Map<String, List<Caller>> byGrant = byCaller.keySet().stream()
                .collect(Collectors.groupingBy(
                        caller -> caller.grant().name(), LinkedHashMap::new, Collectors.toList()));
        byCaller.remove(Collections.max(byGrant.values(), Comparator.comparingInt(List::size))
                .getFirst());
    }

    /** Exchanges a login code for a session; returns empty if the code is unknown, used or too old. */
    synchronized Optional<Login> open(String code) {
        for (Map.Entry<Caller, ConsoleSessions> entry : byCaller.entrySet()) {
            Optional<Credentials> credentials =
                    entry.getValue().open(code).map(ConsoleSessions.NewSession::credentials);
            if (credentials.isPresent()) {
                HttpCookie cookie = HttpCookie.create(
                                cookieName, credentials.get().cookie())
                        .withPath("/")
                        .withMaxAge(ConsoleSessions.SESSION_LIFETIME.toSeconds())
                        .withSecure(true)
                        .withHttpOnly(true)
                        .withSameSite(SameSite.Strict);
                return Optional.of(
                        new Login(entry.getKey(), cookie, credentials.get().key()));
            }
        }
        return Optional.empty();
    }

    /** Returns the caller whose session cookie and key the request carries. Its grant may have been removed since. */
    synchronized Optional<Caller> caller(HttpRequest request) {
        return credentialsOf(request)
                .flatMap(credentials -> byCaller.entrySet().stream()
                        .filter(entry -> entry.getValue().scope(credentials).isPresent())
                        .map(Map.Entry::getKey)
                        .findFirst());
    }

    synchronized void end(HttpRequest request) {
        credentialsOf(request)
                .ifPresent(credentials -> byCaller.values().forEach(sessions -> sessions.end(credentials)));
    }

    private Optional<Credentials> credentialsOf(HttpRequest request) {
        return SessionKey.key(request)
                .flatMap(key -> request.getHeader(Cookie.class).stream()
                        .flatMap(header ->
                                StreamSupport.stream(header.getCookies().spliterator(), false))
                        .filter(cookie -> cookie.name().equals(cookieName))
                        .map(cookie -> new Credentials(cookie.value(), key))
                        .findFirst());
    }
}

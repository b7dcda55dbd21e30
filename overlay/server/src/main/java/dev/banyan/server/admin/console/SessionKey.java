package dev.banyan.server.admin.console;

import java.util.Optional;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/**
 * Extracts the session key, which distinguishes the console's own requests from others that carry its cookie. Browsers
 * treat all ports of a host as one site, so another local server can receive the cookie and its pages can send it. The
 * console keeps the key in the browser's local storage, which pages from other ports cannot read.
 */
public final class SessionKey {
    /** A page cannot set headers on a WebSocket, so it offers two subprotocols instead: this constant and the session key. */
    public static final String PROTOCOL = "banyan-console";

    private static final String HEADER = "Banyan-Console";

    private SessionKey() {}

    /** Returns the key; empty if the request has none or comes from another origin. */
    public static Optional<String> key(HttpRequest request) {
        if (!header(request, "Origin")
                .map(origin -> isSameOrigin(origin, request))
                .orElse(true)) {
            return Optional.empty();
        }
        return header(request, HEADER)
                .or(() -> header(request, "Sec-WebSocket-Protocol")
                        .filter(offered -> offered.startsWith(PROTOCOL + ","))
                        .map(offered -> offered.substring(PROTOCOL.length() + 1).strip()));
    }

    private static boolean isSameOrigin(String origin, HttpRequest request) {
        // Accept either scheme, because a proxy may have terminated TLS.
        return header(request, "Host")
                .filter(host -> origin.equalsIgnoreCase("http://" + host) || origin.equalsIgnoreCase("https://" + host))
                .isPresent();
    }

    private static Optional<String> header(HttpRequest request, String name) {
        return request.getHeader(name).map(HttpHeader::value);
    }
}

package dev.banyan.server.admin.console;

import java.util.Optional;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/**
 * Tells requests of the console's own page from those that others make with the operator's cookie. For a browser all ports of a host are one site:
 * a page of another server on this machine can send the cookie, and that server gets it. So the page also shows a key, which the browser keeps for
 * the node's port alone.
 */
public final class SessionKey {
    /** A page cannot give a WebSocket headers, so it offers two subprotocols: this one and its key. */
    public static final String PROTOCOL = "banyan-console";

    private static final String HEADER = "Banyan-Console";

    private SessionKey() {}

    /** The key that the request shows; empty if it shows none, or comes from a page that this interface has not served. */
    public static Optional<String> key(HttpRequest request) {
        if (!header(request, "Origin").map(origin -> isOwn(origin, request)).orElse(true)) {
            return Optional.empty();
        }
        return header(request, HEADER)
                .or(() -> header(request, "Sec-WebSocket-Protocol")
                        .filter(offered -> offered.startsWith(PROTOCOL + ","))
                        .map(offered -> offered.substring(PROTOCOL.length() + 1).strip()));
    }

    private static boolean isOwn(String origin, HttpRequest request) {
        // A proxy may have taken TLS off.
        return header(request, "Host")
                .filter(host -> origin.equalsIgnoreCase("http://" + host) || origin.equalsIgnoreCase("https://" + host))
                .isPresent();
    }

    private static Optional<String> header(HttpRequest request, String name) {
        return request.getHeader(name).map(HttpHeader::value);
    }
}

package dev.banyan.server.mirror.common;

import dev.banyan.server.http.HttpExchange;
import java.util.Optional;
import java.util.regex.Pattern;

/** Checks of the addresses and senders of requests to a mirror, which serves only the clients on its own machine. */
public final class Loopback {
    private static final Pattern AUTHORITY = Pattern.compile("(?i)(localhost|127(\\.\\d{1,3}){3}|\\[::1])(:\\d+)?");

    private Loopback() {}

    /** Whether the {@code Host} header is a loopback address. Requiring this prevents DNS rebinding. */
    public static boolean hasLoopbackHost(HttpExchange exchange) {
        return isLoopbackAuthority(exchange.header("Host").orElse(""));
    }

    /** Whether {@code authority} is localhost or 127.0.0.1, followed by this port. */
    public static boolean isLocalPort(int port, String authority) {
        return authority.equals("localhost:" + port) || authority.equals("127.0.0.1:" + port);
    }

    /** Whether a host, with or without a port, is a loopback address. */
    public static boolean isLoopbackAuthority(String authority) {
        return AUTHORITY.matcher(authority).matches();
    }

    /** Whether a Banyan node sent the request, which means that a node's own download has looped back to a mirror. */
    public static boolean isFromNode(HttpExchange exchange) {
        return exchange.header("User-Agent").equals(Optional.of("banyan"));
    }
}

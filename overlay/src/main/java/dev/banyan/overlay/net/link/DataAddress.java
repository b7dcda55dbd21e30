package dev.banyan.overlay.net.link;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/**
 * Parses {@code host:port}, with an IPv6 address in brackets and a port of 1 to 65535. Neither method resolves a host name, and both
 * throw an {@link IllegalArgumentException} that quotes malformed input.
 */
public final class DataAddress {
    private static final int PORT_MAX = 65_535;
    private static final int PORT_DIGITS = 5;

    private DataAddress() {}

    /** Returns an unresolved address unless the host is an IP literal; {@link LinkService#dial} resolves it. */
    public static InetSocketAddress parse(String text) {
        String host = hostOf(text);
        int port = portOf(text);
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
        return literal == null ? InetSocketAddress.createUnresolved(host, port) : new InetSocketAddress(literal, port);
    }

    /** Returns the canonical form, for comparisons. */
    public static String normalized(String text) {
        return Hosts.withPort(hostOf(text), portOf(text));
    }

    private static String hostOf(String text) {
        String host = text.substring(0, Math.max(0, text.lastIndexOf(':')));
        if (host.contains(":") && !host.startsWith("[")) {
            throw new IllegalArgumentException("not host:port, an IPv6 address must be in brackets: '" + text + "'");
        }
        try {
            return Hosts.parse(host);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("not host:port: '" + text + "'", e);
        }
    }

    private static int portOf(String text) {
        String digits = text.substring(text.lastIndexOf(':') + 1);
        boolean isNumber = !digits.isEmpty()
                && digits.length() <= PORT_DIGITS
                && digits.chars().allMatch(c -> c >= '0' && c <= '9');
        int port = isNumber ? Integer.parseInt(digits) : 0;
        if (port < 1 || port > PORT_MAX) {
            throw new IllegalArgumentException("not host:port: '" + text + "'");
        }
        return port;
    }
}

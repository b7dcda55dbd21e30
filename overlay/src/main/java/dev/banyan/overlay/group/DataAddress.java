package dev.banyan.overlay.group;

import dev.banyan.overlay.net.link.Hosts;
import dev.banyan.overlay.net.link.LinkService;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/** Text form of where a node listens: {@code host:port}, with an IPv6 address in brackets. */
public final class DataAddress {
    private static final int PORT_MAX = 65_535;
    private static final int PORT_DIGITS = 5;

    private DataAddress() {}

    /**
     * Where that is. Looks up no host name: {@link LinkService#dial} does.
     *
     * @throws IllegalArgumentException naming the text, if it is not {@code host:port} with a port of 1 to 65535
     */
    public static InetSocketAddress parse(String text) {
        String host = hostOf(text);
        int port = portOf(text);
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
        return literal == null ? InetSocketAddress.createUnresolved(host, port) : new InetSocketAddress(literal, port);
    }

    /**
     * The one way in which such a text is compared; looks up nothing.
     *
     * @throws IllegalArgumentException naming the text, if it is not {@code host:port} with a port of 1 to 65535
     */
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

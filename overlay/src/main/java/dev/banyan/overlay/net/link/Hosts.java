package dev.banyan.overlay.net.link;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Optional;
import java.util.regex.Pattern;

/** Parses and formats host names, IPv4 addresses, and IPv6 addresses with or without brackets. Resolves no names. */
public final class Hosts {
    /** The syntax of a host name. As in the host of a {@link java.net.URI}, underscores are not allowed. */
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9.-]{1,255}");

    private static final Pattern ALL_ZEROS = Pattern.compile("0+(\\.0+)*");

    private Hosts() {}

    /**
     * Returns the canonical form of a host, for comparisons. An IPv6 address loses its brackets and is shortened; any
     * other host is unchanged.
     *
     * @throws IllegalArgumentException if the text is neither an IP address nor a syntactically valid host name, or is
     *     an IPv6 address with a zone ID
     */
    public static String parse(String text) {
        boolean inBrackets = text.startsWith("[") && text.endsWith("]");
        String bare = inBrackets ? text.substring(1, text.length() - 1) : text;
        InetAddress ipv6 = NetUtil.isValidIpV6Address(bare) ? NetUtil.createInetAddressFromIpAddressString(bare) : null;
        if (ipv6 != null && !bare.contains("%")) {
            return NetUtil.toAddressString(ipv6);
        }
        if (inBrackets || !NAME.matcher(text).matches()) {
            throw new IllegalArgumentException("invalid host '" + text + "'");
        }
        return text;
    }

    /** Returns {@code host:port}, with an IPv6 address in brackets. */
    public static String withPort(String host, int port) {
        return inUri(host) + ":" + port;
    }

    /** Returns the host as written in a URI, with an IPv6 address in brackets. */
    public static String inUri(String host) {
        return host.contains(":") ? "[" + host + "]" : host;
    }

    /** Whether the host is a wildcard address, which stands for all addresses of a machine and cannot be dialled. */
    public static boolean isWildcard(String host) {
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
        return literal == null ? ALL_ZEROS.matcher(host).matches() : literal.isAnyLocalAddress();
    }

    /** Whether the host is an IP address that is not assigned to any active local interface. False for wildcard and loopback addresses. */
    public static boolean isUnassignedAddress(String host) {
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
        if (literal == null || literal.isAnyLocalAddress() || literal.isLoopbackAddress()) {
            return false;
        }
        try {
            NetworkInterface owner = NetworkInterface.getByInetAddress(literal);
            return owner == null || !owner.isUp();
        } catch (SocketException e) {
            return false;
        }
    }

    /** Returns advice for the operator if a node cannot listen because its address {@linkplain #isUnassignedAddress is not assigned}. */
    public static Optional<String> unassignedAddressAdvice(String host) {
        return Optional.of(host)
                .filter(Hosts::isUnassignedAddress)
                .map(
                        absent -> "this machine does not have the address " + absent
                                + "; wait for its network, change the address in the configuration, or repeat 'banyan join' or 'banyan init' with --address");
    }

    /** Returns advice for the operator if a node lacks the permission to listen on a port below 1024. */
    static Optional<String> privilegeAdvice(int port, Throwable failure) {
        return String.valueOf(failure.getMessage()).contains("Permission denied")
                ? Optional.of(
                        "port " + port
                                + " needs the capability CAP_NET_BIND_SERVICE; for a service, add it to CapabilityBoundingSet and AmbientCapabilities with 'systemctl edit banyan'")
                : Optional.empty();
    }
}

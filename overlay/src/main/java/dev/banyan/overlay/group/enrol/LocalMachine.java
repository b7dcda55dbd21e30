package dev.banyan.overlay.group.enrol;

import dev.banyan.overlay.base.platform.ProcFiles;
import dev.banyan.overlay.net.link.DataAddress;
import dev.banyan.overlay.net.proxy.HttpProxy;
import dev.banyan.overlay.net.proxy.ProxySettings;
import dev.banyan.tree.config.Names;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.SocketException;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Chooses a name and an address for a node on this machine. */
public final class LocalMachine {
    private static final String LOOPBACK = "127.0.0.1";

    /** Reserved for documentation (RFC 5737 and 3849), so they are reached by the default route. No packet is sent to them. */
    private static final List<String> DEFAULT_ROUTE_PROBES = List.of("192.0.2.1:9", "[2001:db8::1]:9");

    private static final int NAME_CHARS_MAX = 64;

    private LocalMachine() {}

    /** The host name in lower case, adjusted to be a valid node name. If the host name is missing or {@code localhost}, the name is derived from the address. */
    public static String defaultNodeName(String address) {
        String host = hostName().strip().toLowerCase(Locale.ROOT);
        if (host.isEmpty() || host.startsWith("localhost") || host.equals("(none)")) {
            return sanitizedName("node-" + address);
        }
        return Names.NODE.matcher(host).matches() ? host : sanitizedName(host);
    }

    /** Makes a valid node name of any text. Hyphens replace punctuation, and only the end of a long text is kept. */
    public static String sanitizedName(String text) {
        String label = text.replaceAll("[^A-Za-z0-9_]+", "-");
        label = label.substring(Math.max(0, label.length() - NAME_CHARS_MAX)).replaceAll("^[-_]+|-+$", "");
        return label.isEmpty() ? "node" : label;
    }

    private static String hostName() {
        try {
            Optional<String> kernel = ProcFiles.read("sys/kernel/hostname");
            // Prefer /proc, because getLocalHost fails, after a delay, if the name does not resolve.
            return kernel.isPresent()
                    ? kernel.get()
                    : InetAddress.getLocalHost().getHostName();
        } catch (IOException e) {
            return "";
        }
    }

    /**
     * The local address on the route to the first routable peer, or to its proxy. Falls back to the default route's address,
     * then to any interface's, then to loopback.
     */
    public static String addressToward(List<String> peers, ProxySettings proxySettings) {
        return routedAddress(peers, proxySettings)
                .or(() -> anyInterfaceAddress().map(NetUtil::toAddressString))
                .orElse(LOOPBACK);
    }

    /** As {@link #addressToward}, but empty if there is no route, for example before the network is up. */
    static Optional<String> routedAddress(List<String> peers, ProxySettings proxySettings) {
        return Stream.concat(
                        peers.stream().map(peer -> sourceAddress(DataAddress.parse(peer), proxySettings)),
                        DEFAULT_ROUTE_PROBES.stream().map(peer -> sourceAddress(DataAddress.parse(peer))))
                .flatMap(Optional::stream)
                .findFirst()
                .map(NetUtil::toAddressString);
    }

    /**
     * Uses the route to the peer's proxy, if any. If the proxy is on loopback or has no route, uses the route to the
     * peer, but returns empty for a peer given by host name, because resolving that name is left to the proxy.
     */
    private static Optional<InetAddress> sourceAddress(InetSocketAddress peer, ProxySettings proxySettings) {
        Optional<HttpProxy> proxy = proxySettings.proxyFor(peer);
        return proxy.flatMap(via -> sourceAddress(via.address()))
                .filter(own -> !own.isLoopbackAddress())
                .or(() -> proxy.isPresent() && peer.isUnresolved() ? Optional.empty() : sourceAddress(peer));
    }

    /** The local address on the direct route to the peer; empty if there is no usable one. Sends no packet to it. */
    private static Optional<InetAddress> sourceAddress(InetSocketAddress peer) {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(new InetSocketAddress(InetAddress.getByName(peer.getHostString()), peer.getPort()));
            return Optional.of(socket.getLocalAddress())
                    .filter(own -> !own.isAnyLocalAddress() && !own.isLinkLocalAddress());
        } catch (IOException | UncheckedIOException e) {
            return Optional.empty();
        }
    }

    private static Optional<InetAddress> anyInterfaceAddress() {
        try {
            return NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .filter(address -> !address.isLoopbackAddress() && !address.isLinkLocalAddress())
                    .min(Comparator.comparingInt(address -> address.getAddress().length));
        } catch (SocketException e) {
            return Optional.empty();
        }
    }

    /**
     * Returns the host to bind for an advertised address. A local address is bound itself, so that nodes at other
     * addresses can use the same port. Otherwise, as behind NAT or for a host name, the result is the wildcard address.
     */
    public static String listenHost(String advertised) {
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(advertised);
        if (literal == null) {
            return advertised.equalsIgnoreCase("localhost") ? advertised : "0.0.0.0";
        }
        if (literal.isLoopbackAddress() || canBind(literal)) {
            return advertised;
        }
        return literal instanceof Inet4Address ? "0.0.0.0" : "::";
    }

    /** Whether this is a loopback address that the system lacks. Linux has all of 127.0.0.0/8, but macOS only 127.0.0.1. */
    public static boolean isUnavailableLoopback(String host) {
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
        return literal != null && literal.isLoopbackAddress() && !canBind(literal);
    }

    private static boolean canBind(InetAddress address) {
        try (ServerSocket probe = new ServerSocket()) {
            probe.bind(new InetSocketAddress(address, 0));
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}

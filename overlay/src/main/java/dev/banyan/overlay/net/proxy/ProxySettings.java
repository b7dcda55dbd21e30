package dev.banyan.overlay.net.proxy;

import dev.banyan.overlay.net.url.HttpUrl;
import dev.banyan.tree.config.Section;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The proxy for connections to other nodes and to the certificate issuer: {@code banyan.link.proxy} and
 * {@code banyan.link.no-proxy}.
 *
 * @param proxy empty if all connections are direct
 * @param noProxy the targets that bypass the proxy, in addition to this machine's subnets
 */
public record ProxySettings(Optional<HttpProxy> proxy, HostPatterns noProxy) {
    /** No proxy. */
    public static final ProxySettings DIRECT = new ProxySettings(Optional.empty(), new HostPatterns(List.of()));

    private static final String NONE = "none";

    /** Reads and checks the section {@code banyan.link}. Ignores environment variables. */
    public static ProxySettings from(Section link) {
        String url = link.has("proxy") && !isConfigured(link) ? NONE : link.text("proxy", NONE);
        List<String> noProxy = link.texts("no-proxy", List.of());
        try {
            return of(url, noProxy);
        } catch (IllegalArgumentException e) {
            throw link.invalid("proxy", String.valueOf(e.getMessage()));
        }
    }

    /** Whether the section {@code banyan.link} sets {@code proxy}, either to a URL or to {@code none}. */
    public static boolean isConfigured(Section link) {
        return link.has("proxy") && !link.optionalText("proxy").isBlank();
    }

    /**
     * Parses a proxy URL, or {@code none}.
     *
     * @throws IllegalArgumentException as {@link HttpProxy#parse}
     */
    public static ProxySettings of(String url, List<String> noProxy) {
        return url.strip().equals(NONE)
                ? DIRECT
                : new ProxySettings(Optional.of(HttpProxy.parse(url)), new HostPatterns(noProxy));
    }

    /** The proxy for a target; empty for a direct connection. Performs no DNS lookup. Thread-safe. */
    public Optional<HttpProxy> proxyFor(InetSocketAddress target) {
        return proxy.isEmpty() ? proxy : proxyFor(target, target.isUnresolved() ? List.of() : localSubnets());
    }

    /** @param subnets CIDR blocks that bypass the proxy, so that machines on the same LAN can relay to each other */
    Optional<HttpProxy> proxyFor(InetSocketAddress target, List<String> subnets) {
        HttpUrl url = url(target);
        return noProxy.matches(url) || new HostPatterns(subnets).matches(url) ? Optional.empty() : proxy;
    }

    static HttpUrl url(InetSocketAddress target) {
        String host = ConnectExchange.host(target).toLowerCase(Locale.ROOT);
        return new HttpUrl("http", "", host, target.getPort(), "/", Optional.empty());
    }

    /** Returns this machine's subnets as CIDR blocks. Not cached, because a machine may move to another network. */
    private static List<String> localSubnets() {
        List<String> subnets = new ArrayList<>();
        try {
            for (NetworkInterface device : Collections.list(NetworkInterface.getNetworkInterfaces())) {
                if (device.isUp() && !device.isLoopback()) {
                    device.getInterfaceAddresses().stream()
                            .filter(own -> own.getNetworkPrefixLength() > 0)
                            .forEach(own -> subnets.add(
                                    own.getAddress().getHostAddress().replaceFirst("%.*", "") + "/"
                                            + own.getNetworkPrefixLength()));
                }
            }
            return subnets;
        } catch (SocketException e) {
            // An interface has just disappeared. The next connection lists the interfaces again.
            return subnets;
        }
    }
}

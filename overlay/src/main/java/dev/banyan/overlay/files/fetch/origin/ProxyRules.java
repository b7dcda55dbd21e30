package dev.banyan.overlay.files.fetch.origin;

import dev.banyan.overlay.net.proxy.HostPatterns;
import dev.banyan.overlay.net.proxy.ProxyUrls;
import dev.banyan.overlay.net.url.HttpUrl;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Chooses the proxy for a URL: by the settings, else by the environment as curl does, else by the JVM's proxy properties. Immutable. */
public final class ProxyRules {
    /** The value of {@code banyan.origin.proxy} that disables all proxies. */
    static final String NONE = "none";

    private final String configuredProxy;
    private final HostPatterns noProxyHosts;
    private final Map<String, String> environment;

    /**
     * @param configuredProxy a proxy URL, {@link #NONE}, or empty to use the environment
     * @param noProxyHosts hosts that are reached directly, in addition to those of {@code no_proxy}
     */
    ProxyRules(String configuredProxy, List<String> noProxyHosts, Map<String, String> environment) {
        this.configuredProxy = configuredProxy;
        this.environment = Map.copyOf(environment);
        this.noProxyHosts = new HostPatterns(Stream.concat(noProxyHosts.stream(), variable("no_proxy").stream())
                .toList());
    }

    /**
     * The proxy for a URL; empty for a direct connection.
     *
     * @throws OriginException if the environment names an unusable proxy
     */
    Optional<HttpUrl> proxyFor(HttpUrl url) throws OriginException {
        if (configuredProxy.equals(NONE) || noProxyHosts.matches(url)) {
            return Optional.empty();
        }
        if (!configuredProxy.isEmpty()) {
            return Optional.of(ProxyUrls.parse(configuredProxy));
        }
        if (isLoopback(url)) {
            // As in Go and Java: a machine-wide proxy cannot reach this machine's loopback.
            return Optional.empty();
        }
        String name = url.scheme() + "_proxy";
        // Use all_proxy only if it names an HTTP proxy: it usually names a SOCKS proxy meant for other programs.
        Optional<String> proxy = variable(name).or(() -> variable("all_proxy").filter(all -> all.startsWith("http")));
        try {
            return proxy.map(ProxyUrls::parse).or(() -> jvmProxyFor(url));
        } catch (IllegalArgumentException e) {
            throw OriginException.permanent(
                    "the environment variable " + (variable(name).isPresent() ? name : "all_proxy")
                            + " does not name an HTTP or SOCKS5 proxy: " + e.getMessage()
                            + "; correct it, or set banyan.origin.proxy",
                    e);
        }
    }

    private Optional<String> variable(String name) {
        return ProxyUrls.variable(environment, name);
    }

    private static Optional<HttpUrl> jvmProxyFor(HttpUrl url) {
        ProxySelector selector = ProxySelector.getDefault();
        if (selector == null) {
            return Optional.empty();
        }
        return selector.select(URI.create(url.server())).stream()
                .findFirst()
                .filter(proxy -> proxy.type() == Proxy.Type.HTTP)
                .map(proxy -> (InetSocketAddress) proxy.address())
                .map(address -> {
                    String host = address.getHostString();
                    return ProxyUrls.parse((host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort());
                });
    }

    static boolean isLoopback(HttpUrl url) {
        return new HostPatterns(List.of("localhost", "127.0.0.0/8", "::1")).matches(url);
    }
}

package dev.banyan.overlay.fetch.origin;

import dev.banyan.overlay.fetch.origin.core.HttpUrl;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Chooses the proxy for a URL: by the settings, else by the environment as curl does, else by the JVM's proxy properties. Immutable. */
public final class ProxyRules {
    /** The value of {@code banyan.origin.proxy} that disables all proxies. */
    static final String NONE = "none";

    private static final int SOCKS_PORT = 1080;

    private final String configured;
    private final HostPatterns excluded;
    private final Map<String, String> environment;

    /**
     * @param configured a proxy URL, {@link #NONE}, or empty to use the environment
     * @param excluded hosts that are reached directly, in addition to those of {@code no_proxy}
     */
    ProxyRules(String configured, List<String> excluded, Map<String, String> environment) {
        this.configured = configured;
        this.environment = Map.copyOf(environment);
        this.excluded = new HostPatterns(
                Stream.concat(excluded.stream(), variable("no_proxy").stream()).toList());
    }

    /**
     * Parses the address of a proxy; without a scheme it is an HTTP proxy.
     *
     * @throws IllegalArgumentException if it is not an HTTP, HTTPS or SOCKS5 proxy; the message contains no password
     */
    static HttpUrl parse(String proxy) {
        String url = proxy.contains("://") ? proxy : "http://" + proxy;
        int start = url.indexOf("://") + "://".length();
        int end = Math.max(start, url.lastIndexOf('@'));
        // A proxy URL has no path, so these characters can only belong to a password.
        String login = url.substring(start, end)
                .replace("/", "%2F")
                .replace("?", "%3F")
                .replace("#", "%23");
        if (url.substring(0, start).matches("(?i)socks5h?://")) {
            HttpUrl server = HttpUrl.parse("http://" + login + url.substring(end));
            int port = url.substring(end).matches(".*:\\d+/?") ? server.port() : SOCKS_PORT;
            return new HttpUrl(SocksSocket.SCHEME, server.userInfo(), server.host(), port, "/", Optional.empty());
        }
        return HttpUrl.parse(url.substring(0, start) + login + url.substring(end));
    }

    /**
     * The proxy for a URL; empty for a direct connection.
     *
     * @throws OriginException if the environment names an unusable proxy
     */
    Optional<HttpUrl> proxyFor(HttpUrl url) throws OriginException {
        if (configured.equals(NONE) || excluded.matches(url)) {
            return Optional.empty();
        }
        if (!configured.isEmpty()) {
            return Optional.of(parse(configured));
        }
        if (isLoopback(url)) {
            // As in Go and Java: a machine-wide proxy cannot reach this machine's loopback.
            return Optional.empty();
        }
        String name = url.scheme() + "_proxy";
        // all_proxy usually names a SOCKS proxy that is meant for other programs.
        Optional<String> proxy = variable(name).or(() -> variable("all_proxy").filter(all -> all.startsWith("http")));
        try {
            return proxy.map(ProxyRules::parse).or(() -> ofJvm(url));
        } catch (IllegalArgumentException e) {
            throw new OriginException(
                    OriginException.Kind.PERMANENT,
                    "the environment variable " + name + " does not name an HTTP or SOCKS5 proxy: " + e.getMessage()
                            + "; correct it, or set banyan.origin.proxy",
                    e);
        }
    }

    private Optional<String> variable(String name) {
        return Stream.of(name, name.toUpperCase(Locale.ROOT))
                .map(spelling -> environment.getOrDefault(spelling, "").strip())
                .filter(value -> !value.isEmpty())
                .findFirst();
    }

    private static Optional<HttpUrl> ofJvm(HttpUrl url) {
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
                    return parse((host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort());
                });
    }

    /** Whether the URL names this machine's loopback interface. */
    static boolean isLoopback(HttpUrl url) {
        return new HostPatterns(List.of("localhost", "127.0.0.0/8", "::1")).matches(url);
    }
}

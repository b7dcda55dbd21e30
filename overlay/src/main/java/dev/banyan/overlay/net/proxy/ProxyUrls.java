package dev.banyan.overlay.net.proxy;

import dev.banyan.overlay.net.url.HttpUrl;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the addresses of proxies as curl does. */
public final class ProxyUrls {
    /** The scheme of a parsed SOCKS5 proxy. */
    public static final String SOCKS_SCHEME = "socks5";

    private static final int SOCKS_PORT = 1080;

    private ProxyUrls() {}

    /**
     * Parses the address of a proxy; without a scheme it is an HTTP proxy.
     *
     * @throws IllegalArgumentException if it is not an HTTP, HTTPS or SOCKS5 proxy; the message contains no password
     */
    public static HttpUrl parse(String proxy) {
        String url = proxy.contains("://") ? proxy : "http://" + proxy;
        int start = url.indexOf("://") + "://".length();
        int end = Math.max(start, url.lastIndexOf('@'));
        // A proxy URL has no path, so before the last '@' these characters can only belong to the login.
        String login = url.substring(start, end)
                .replace("/", "%2F")
                .replace("?", "%3F")
                .replace("#", "%23");
        if (url.substring(0, start).matches("(?i)socks5h?://")) {
            HttpUrl server = HttpUrl.parse("http://" + login + url.substring(end));
            int port = url.substring(end).matches(".*:\\d+/?") ? server.port() : SOCKS_PORT;
            return new HttpUrl(SOCKS_SCHEME, server.userInfo(), server.host(), port, "/", Optional.empty());
        }
        return HttpUrl.parse(url.substring(0, start) + login + url.substring(end));
    }

    /** Returns the environment variable with this lower-case name or, if that is unset or blank, with the upper-case name. */
    public static Optional<String> variable(Map<String, String> environment, String name) {
        return Stream.of(name, name.toUpperCase(Locale.ROOT))
                .map(spelling -> environment.getOrDefault(spelling, "").strip())
                .filter(value -> !value.isEmpty())
                .findFirst();
    }
}

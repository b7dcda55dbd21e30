package dev.banyan.overlay.net.proxy;

import dev.banyan.overlay.net.url.HttpUrl;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/**
 * An HTTP proxy that opens tunnels with CONNECT.
 *
 * @param url has the scheme {@code http}, and may have a user and password
 */
public record HttpProxy(HttpUrl url) {
    /**
     * Parses {@code [http://][USER:PASSWORD@]HOST[:PORT]}. The default port is 80.
     *
     * @throws IllegalArgumentException if the text is invalid. The message ("must be ...") is meant to follow the name of
     *     a setting, option or variable. It does not quote the text, which may contain a password
     */
    public static HttpProxy parse(String text) {
        if (text.strip().matches("(?is)(https|socks\\w*)://.*")) {
            throw new IllegalArgumentException(
                    "must be an http:// proxy; HTTPS and SOCKS proxies are not supported for links");
        }
        try {
            return new HttpProxy(ProxyUrls.parse(text.strip()));
        } catch (IllegalArgumentException e) {
            // The cause is omitted because it may quote the URL, and in a malformed URL any part may be the password.
            throw new IllegalArgumentException(
                    "must be a proxy URL such as \"http://proxy:3128\" or \"http://USER:PASSWORD@proxy:3128\"");
        }
    }

    /** The proxy's address. A host name is not resolved. */
    public InetSocketAddress address() {
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(url.bareHost());
        return literal == null
                ? InetSocketAddress.createUnresolved(url.host(), url.port())
                : new InetSocketAddress(literal, url.port());
    }

    /** The URL including the password, in a form that {@link #parse} accepts. */
    public String urlWithPassword() {
        return "http://" + (url.userInfo().isEmpty() ? "" : url.userInfo() + "@") + url.host() + ":" + url.port();
    }

    /** The URL without the user and password. */
    @Override
    public String toString() {
        return "http://" + url.host() + ":" + url.port();
    }
}

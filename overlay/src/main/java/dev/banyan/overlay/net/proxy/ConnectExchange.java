package dev.banyan.overlay.net.proxy;

import dev.banyan.tree.config.Durations;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Encodes one CONNECT request to an HTTP proxy and parses the response (RFC 9110, 9.3.6). Error messages quote nothing
 * of the response but its status code. Performs no I/O; not thread-safe.
 */
public final class ConnectExchange {
    /** The maximum total size of the response headers, including those of interim responses. */
    static final int RESPONSE_BYTES_MAX = 16 << 10;

    private static final String VERSION_PREFIX = "HTTP/1.";
    private static final Pattern STATUS_LINE = Pattern.compile("HTTP/1\\.\\d +([1-5]\\d\\d)(?: .*)?", Pattern.DOTALL);

    private final HttpProxy proxy;
    private final InetSocketAddress target;
    private final StringBuilder line = new StringBuilder();

    /** The HTTP status code; 0 until the status line is complete. */
    private int status;

    private int responseBytes;

    /** @param target if it is unresolved, the proxy resolves it */
    public ConnectExchange(HttpProxy proxy, InetSocketAddress target) {
        this.proxy = proxy;
        this.target = target;
    }

    /** The host as written in a URL. */
    static String host(InetSocketAddress address) {
        String host = address.isUnresolved() ? address.getHostString() : NetUtil.toAddressString(address.getAddress());
        return host.contains(":") ? "[" + host + "]" : host;
    }

    /** The target as {@code host:port}. */
    public String authority() {
        return host(target) + ":" + target.getPort();
    }

    /** The proxy to which the request is sent. */
    public HttpProxy proxy() {
        return proxy;
    }

    /** Encodes the request. The result contains the proxy's user name and password, if any. */
    public byte[] request() {
        String authorizationHeader = proxy.url()
                .credentials()
                .map(text -> Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8)))
                .map(encoded -> "Proxy-Authorization: Basic " + encoded + "\r\n")
                .orElse("");
        return ("CONNECT " + authority() + " HTTP/1.1\r\nHost: " + authority() + "\r\n" + authorizationHeader + "\r\n")
                .getBytes(StandardCharsets.US_ASCII);
    }

    /** The number of bytes that {@link #consume} has consumed. */
    public int responseBytes() {
        return responseBytes;
    }

    /**
     * Consumes the next byte of the response.
     *
     * @return whether the tunnel is open, so that all further bytes are the target's
     * @throws ProxyException if the proxy refuses, or its response is malformed or too long
     */
    public boolean consume(byte next) throws ProxyException {
        if (++responseBytes > RESPONSE_BYTES_MAX) {
            throw malformed("sent more than " + RESPONSE_BYTES_MAX + " bytes of response headers");
        }
        if (next != '\n') {
            line.append((char) Byte.toUnsignedInt(next));
            if (status == 0
                    && line.length() <= VERSION_PREFIX.length()
                    && !VERSION_PREFIX.startsWith(line.toString())) {
                throw malformed("does not respond in HTTP");
            }
            return false;
        }
        String text = line.toString().stripTrailing();
        line.setLength(0);
        if (status == 0) {
            status = parseStatusOrThrow(text);
        } else if (text.isEmpty() && status < 200) {
            status = 0;
        } else {
            return text.isEmpty();
        }
        return false;
    }

    private int parseStatusOrThrow(String statusLine) throws ProxyException {
        Matcher parts = STATUS_LINE.matcher(statusLine);
        if (!parts.matches()) {
            throw malformed("does not respond in HTTP");
        }
        int code = Integer.parseInt(parts.group(1));
        if (code >= 300) {
            throw refusal(code);
        }
        return code;
    }

    private ProxyException refusal(int code) {
        String statusSuffix = " (HTTP " + code + "); ";
        // Some proxies reject a wrong password with 401.
        if (code == 407 || code == 401) {
            return new ProxyException(
                    proxy,
                    proxy.url().credentials().isEmpty()
                            ? "requires authentication" + statusSuffix + "add USER:PASSWORD@ to its URL"
                            : "rejected the user and password" + statusSuffix
                                    + "correct them in its URL, and check that it allows Basic authentication",
                    true);
        }
        if (code >= 500 || code == 408 || code == 429) {
            return new ProxyException(
                    proxy,
                    "cannot reach " + authority() + statusSuffix
                            + "check that the node is running, and that the proxy can resolve and reach it",
                    false);
        }
        return new ProxyException(
                proxy,
                "refused a tunnel to " + authority() + statusSuffix
                        + "allow CONNECT to this host and port there, or run that node on port 443",
                true);
    }

    private ProxyException malformed(String problem) {
        return new ProxyException(proxy, problem + "; check that this is the port of an HTTP proxy", false);
    }

    /** Returns the exception for a response that is not complete within the timeout. */
    public ProxyException timedOut(Duration timeout) {
        return new ProxyException(
                proxy,
                "opened no tunnel to " + authority() + " within " + Durations.format(timeout)
                        + "; check that it can reach that address",
                false);
    }

    /** Returns the exception for a connection that ends before the response is complete. */
    public ProxyException closed() {
        return new ProxyException(
                proxy,
                "closed the connection without a tunnel to " + authority()
                        + "; check that it is an HTTP proxy and admits this machine",
                false);
    }
}

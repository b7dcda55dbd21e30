package dev.banyan.overlay.net.url;

import java.net.IDN;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An HTTP or HTTPS URL, parsed as leniently as curl and browsers do. {@link #toString} omits the parts that can hold secrets.
 *
 * @param scheme {@code http} or {@code https}; for a proxy, also {@code socks5}
 * @param userInfo percent-encoded; empty if there is none
 * @param host lower-case ASCII; an IPv6 address has brackets
 * @param port 1 to 65535; the scheme's default if the URL omits the port
 * @param path percent-encoded; starts with a slash
 * @param query percent-encoded, without the question mark
 */
public record HttpUrl(String scheme, String userInfo, String host, int port, String path, Optional<String> query) {
    private static final int HTTP_PORT = 80;
    private static final int HTTPS_PORT = 443;
    private static final int PORT_MAX = 65_535;

    /** Splits a URI reference into its components; from RFC 3986, appendix B. */
    private static final Pattern REFERENCE = Pattern.compile(
            "(?:(?<scheme>[A-Za-z][A-Za-z0-9+.-]*):)?(?://(?<authority>[^/?#]*))?(?<path>[^?#]*)(?:\\?(?<query>[^#]*))?(?:#.*)?",
            Pattern.DOTALL);

    private static final Pattern AUTHORITY =
            Pattern.compile("(?:(?<user>.*)@)?(?<host>\\[[0-9A-Fa-f:.]+]|[^:@\\[\\]]+)(?::(?<port>\\d{0,5}))?");
    private static final Pattern HOST_NAME = Pattern.compile("[a-z0-9_][a-z0-9_.-]*");

    /**
     * Parses a URL as a user types it: spaces and other characters that a URL cannot hold are percent-encoded.
     *
     * @throws IllegalArgumentException if it is not an HTTP URL; the message contains no password and no query
     */
    public static HttpUrl parse(String text) {
        Matcher parts = split(text.strip());
        String scheme = String.valueOf(parts.group("scheme")).toLowerCase(Locale.ROOT);
        String authority = parts.group("authority");
        if ((!scheme.equals("http") && !scheme.equals("https")) || authority == null || authority.isEmpty()) {
            throw invalid(text, "it must start with http:// or https:// and a host");
        }
        Matcher server = AUTHORITY.matcher(authority);
        Optional<String> host = server.matches() ? host(server.group("host")) : Optional.empty();
        if (host.isEmpty()) {
            throw invalid(text, "the host or port is malformed; percent-encode any '/', '?' or '#' in a password");
        }
        String digits = server.group("port");
        int port = digits == null || digits.isEmpty() ? defaultPort(scheme) : Integer.parseInt(digits);
        if (port < 1 || port > PORT_MAX) {
            throw invalid(text, "the port must be 1 to " + PORT_MAX);
        }
        String user = server.group("user");
        String path = parts.group("path");
        return ofUnencodedTarget(
                scheme,
                user == null ? "" : PercentEncoding.encode(user, "@[]"),
                host.get(),
                port,
                path.isEmpty() ? "/" : path,
                Optional.ofNullable(parts.group("query")));
    }

    /** As {@link #parse}, but faster if the text names the same server as this URL, because the host is not validated again. */
    public HttpUrl parseLikelySameServer(String text) {
        String server = server();
        if (!text.startsWith(server) || !text.startsWith("/", server.length())) {
            return parse(text);
        }
        String target = text.strip().substring(server.length()).split("#", 2)[0];
        String[] parts = target.split("\\?", 2);
        return ofUnencodedTarget(
                scheme, "", host, port, parts[0], parts.length == 1 ? Optional.empty() : Optional.of(parts[1]));
    }

    private static HttpUrl ofUnencodedTarget(
            String scheme, String userInfo, String host, int port, String path, Optional<String> query) {
        return new HttpUrl(
                scheme,
                userInfo,
                host,
                port,
                PercentEncoding.encode(path, "[]"),
                query.map(text -> PercentEncoding.encode(text, "")));
    }

    /** As {@link #parse}. Also accepts a URI whose host {@link URI} does not recognize, such as one with an underscore. */
    public static HttpUrl of(URI uri) {
        return parse(uri.toString());
    }

    private static Matcher split(String reference) {
        Matcher parts = REFERENCE.matcher(reference);
        if (!parts.matches()) {
            throw new IllegalStateException("the pattern of RFC 3986 matches every string");
        }
        return parts;
    }

    private static Optional<String> host(String text) {
        try {
            if (text.startsWith("[")) {
                return Optional.of(new URI("//" + text).getHost().toLowerCase(Locale.ROOT));
            }
            String name = IDN.toASCII(text, IDN.ALLOW_UNASSIGNED).toLowerCase(Locale.ROOT);
            return HOST_NAME.matcher(name).matches() ? Ipv4Literal.canonicalHost(name) : Optional.empty();
        } catch (URISyntaxException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static int defaultPort(String scheme) {
        return scheme.equals("https") ? HTTPS_PORT : HTTP_PORT;
    }

    private static IllegalArgumentException invalid(String text, String reason) {
        return new IllegalArgumentException("'" + redact(text) + "' is not a valid URL: " + reason);
    }

    /** Removes the user, password, query and fragment from text that need not be a valid URL. */
    public static String redact(String text) {
        String withoutUser = text.replaceFirst("(?s)^([A-Za-z][A-Za-z0-9+.-]*:/+)?.*@", "$1");
        boolean queryHasAt = text.matches("(?s)[^@]*\\?.*@.*");
        // A '?' before the '@' may be part of a password or start a query, so keep only the scheme.
        return queryHasAt
                ? text.replaceFirst("(?s)^([A-Za-z][A-Za-z0-9+.-]*:/+)?.*", "$1...")
                : withoutUser.replaceFirst("(?s)[?#].*", "");
    }

    /**
     * Resolves a {@code Location} header against this URL (RFC 3986, 5.2.2). The result never inherits the user and password.
     *
     * @param location the header's value, decoded as ISO-8859-1
     * @throws IllegalArgumentException if the result is not an HTTP URL
     */
    public HttpUrl resolve(String location) {
        Matcher parts = split(location.strip());
        String authority = parts.group("authority");
        String target = PercentEncoding.encodeHeaderValue(parts.group("path"));
        Optional<String> targetQuery =
                Optional.ofNullable(parts.group("query")).map(PercentEncoding::encodeHeaderValue);
        String server;
        if (parts.group("scheme") != null || authority != null) {
            server = (parts.group("scheme") == null ? scheme : parts.group("scheme")) + "://"
                    + (authority == null
                            ? ""
                            : PercentEncoding.decode(PercentEncoding.encodeHeaderValue(authority), true));
        } else {
            server = server();
            if (target.isEmpty()) {
                target = path;
                targetQuery = targetQuery.or(() -> query);
            } else if (!target.startsWith("/")) {
                target = path.substring(0, path.lastIndexOf('/') + 1) + target;
            }
        }
        return parse(server
                + withoutDotSegments(target)
                + targetQuery.map(text -> "?" + text).orElse(""));
    }

    private static String withoutDotSegments(String path) {
        Deque<String> kept = new ArrayDeque<>();
        String[] segments = path.split("/", -1);
        for (int i = 1; i < segments.length; i++) {
            boolean isDots = segments[i].equals(".") || segments[i].equals("..");
            if (segments[i].equals("..")) {
                kept.pollLast();
            }
            if (!isDots || i == segments.length - 1) {
                kept.add(isDots ? "" : segments[i]);
            }
        }
        return "/" + String.join("/", kept);
    }

    /** Whether the connection uses TLS. */
    public boolean isSecure() {
        return scheme.equals("https");
    }

    /** Whether the host is an IP address. */
    public boolean hasLiteralHost() {
        return host.startsWith("[") || Ipv4Literal.isAddress(host);
    }

    /** The host without the brackets of an IPv6 address. */
    public String bareHost() {
        return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
    }

    /**
     * Whether this URL's credentials may go to {@code other}: the same server, or the same host on an upgrade from HTTP
     * port 80 to HTTPS port 443.
     */
    public boolean sharesCredentialsWith(HttpUrl other) {
        boolean isUpgrade = !isSecure() && port == HTTP_PORT && other.isSecure() && other.port == HTTPS_PORT;
        return host.equals(other.host) && (isUpgrade || (scheme.equals(other.scheme) && port == other.port));
    }

    /** Host and port, without the scheme's default port. */
    public String authority() {
        return host + (port == defaultPort(scheme) ? "" : ":" + port);
    }

    /** The scheme and the {@link #authority}, as in {@code https://example.com}. */
    public String server() {
        return scheme + "://" + authority();
    }

    /** Path and query, as the request line has them. Can hold secrets. */
    public String target() {
        return path + query.map(text -> "?" + text).orElse("");
    }

    /** The whole URL. Can hold secrets. */
    public URI toUri() {
        return URI.create(scheme + "://" + (userInfo.isEmpty() ? "" : userInfo + "@") + authority() + target());
    }

    /** The part of the decoded path after its last slash ({@code %2F} counts as one); empty if nothing follows. */
    public String lastSegment() {
        String decoded = PercentEncoding.decode(path, false);
        return decoded.substring(decoded.lastIndexOf('/') + 1);
    }

    /** The decoded user and password as {@code user:password}; empty if the URL has no user. */
    public Optional<String> credentials() {
        return userInfo.isEmpty()
                ? Optional.empty()
                : Optional.of(PercentEncoding.decode(userInfo, false) + (userInfo.contains(":") ? "" : ":"));
    }

    /** The URL without user, password and query. */
    @Override
    public String toString() {
        return server() + path;
    }
}

package dev.banyan.overlay.files.fetch.origin;

import dev.banyan.overlay.files.fetch.origin.core.OriginRequest;
import dev.banyan.overlay.files.fetch.origin.core.ResponseHead;
import dev.banyan.overlay.net.url.HttpUrl;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends one request and follows its redirects, with their cookies. Only the requested server gets the client's credentials. Not thread-safe. */
final class RedirectChain {
    private static final Pattern HEADER_NAME = Pattern.compile("[\\w!#$%&'*+.^`|~-]+");

    private static final Logger LOG = LoggerFactory.getLogger(RedirectChain.class);

    private static final int REDIRECTS_MAX = 10;
    private static final Set<Integer> REDIRECT_STATUSES = Set.of(301, 302, 303, 307, 308);
    private static final Set<Integer> METHOD_PRESERVING_STATUSES = Set.of(307, 308);
    private static final String AUTHORIZATION = "Authorization";
    /** The client's headers that every redirect target gets. They hold no secret, and they select the response. */
    private static final List<String> FORWARDED_HEADERS = List.of("Accept", "Range", "If-Range", "User-Agent");
    /** Headers that a client cannot set. They belong to the connection, or would address another resource. */
    private static final Set<String> RESERVED_HEADERS =
            Set.of("host", "content-length", "transfer-encoding", "connection", "upgrade", "keep-alive", "trailer");

    private final HttpTransport transport;
    private final Routes routes;
    private final OriginRequest request;
    private final Function<String, Optional<String>> logins;
    private final Duration timeout;
    private final CookieJar cookies = new CookieJar();
    private Predicate<ResponseHead> stopsAt = _ -> false;

    private final List<ResponseHead> responses = new ArrayList<>();

    /** If present, the next request is a POST with this body. */
    private Optional<byte[]> body = Optional.empty();

    /**
     * Prepares a chain.
     *
     * @param logins gives {@code user:password} for a host to which no other credentials apply
     * @param timeout the longest wait for each response to start
     */
    RedirectChain(
            HttpTransport transport,
            Routes routes,
            OriginRequest request,
            Function<String, Optional<String>> logins,
            Duration timeout) {
        this.transport = transport;
        this.routes = routes;
        this.request = request;
        this.logins = logins;
        this.timeout = timeout;
    }

    /** Makes {@link #follow} return a matching redirect instead of following it. */
    RedirectChain stoppingAt(Predicate<ResponseHead> redirect) {
        stopsAt = redirect;
        return this;
    }

    /** Follows a redirect at which an earlier chain has stopped; see {@link #stoppingAt}. */
    OriginResponse resume(OriginResponse redirect, String method, Map<String, String> extraHeaders)
            throws OriginException {
        responses.addAll(redirect.responses());
        return follow(method, extraHeaders, redirect.route());
    }

    /** Like {@link #follow} with POST. Redirects other than 307 and 308 continue with GET. */
    OriginResponse post(byte[] content, Map<String, String> extraHeaders) throws OriginException {
        body = Optional.of(content);
        return follow("GET", extraHeaders);
    }

    /** Sends a request whose URL was given by the client, not by a server, and follows redirects. */
    OriginResponse follow(String method, Map<String, String> extraHeaders) throws OriginException {
        return follow(method, extraHeaders, routes.routeForClientUrl(request.url()));
    }

    /**
     * Sends the request and follows redirects.
     *
     * @param extraHeaders headers such as the range and preconditions, which are sent to every server of the chain
     * @param firstRoute the route to the requested URL
     */
    OriginResponse follow(String method, Map<String, String> extraHeaders, Routes.Route firstRoute)
            throws OriginException {
        requireValidHeaders();
        HttpUrl url = request.url();
        Routes.Route route = firstRoute;
        for (ResponseHead redirect : responses) {
            cookies.store(redirect.url(), redirect.headerLines("Set-Cookie"));
            url = resolveRedirect(redirect.url(), redirect.header("Location").orElseThrow());
        }
        while (responses.size() <= REDIRECTS_MAX) {
            OriginResponse response;
            try {
                route = responses.isEmpty() ? firstRoute : routes.routeForServerNamedUrl(url, route);
                response = send(method, url, extraHeaders, route);
            } catch (OriginException e) {
                throw request.url().sharesCredentialsWith(url) ? e : e.atRedirectTarget(url);
            }
            Optional<String> location = response.header("Location");
            if (!REDIRECT_STATUSES.contains(response.status()) || location.isEmpty() || stopsAt.test(response.head())) {
                return response;
            }
            response.close();
            body = METHOD_PRESERVING_STATUSES.contains(response.status()) ? body : Optional.empty();
            cookies.store(url, response.headers("Set-Cookie"));
            url = resolveRedirect(url, location.get());
        }
        throw OriginException.permanent(
                request + " is redirected more than " + REDIRECTS_MAX + " times, perhaps in a loop");
    }

    private void requireValidHeaders() throws OriginException {
        for (Map.Entry<String, String> header : request.headers().entrySet()) {
            String name = header.getKey();
            if (!HEADER_NAME.matcher(name).matches()) {
                // The name is not shown: a misplaced colon can make a token part of it.
                throw OriginException.permanent("a header name contains a space or a delimiter; correct it");
            }
            if (RESERVED_HEADERS.contains(name.toLowerCase(Locale.ROOT))) {
                throw OriginException.permanent("the header '" + name + "' cannot be set; omit it");
            }
            if (header.getValue().chars().anyMatch(character -> character < ' ' && character != '\t')) {
                throw OriginException.permanent("the header '" + name
                        + "' cannot be sent: its value has a line break or another control character");
            }
        }
    }

    private static HttpUrl resolveRedirect(HttpUrl url, String location) throws OriginException {
        HttpUrl target;
        try {
            target = url.resolve(location);
        } catch (IllegalArgumentException e) {
            throw OriginException.permanent(url + " has an invalid redirect: " + e.getMessage(), e);
        }
        if (url.isSecure() && !target.isSecure()) {
            LOG.warn("{} redirects to {}, which is not encrypted; specify a digest to verify the content", url, target);
        }
        return target;
    }

    private OriginResponse send(String method, HttpUrl url, Map<String, String> extraHeaders, Routes.Route route)
            throws OriginException {
        Map<String, String> clientHeaders = clientHeaders(url, route);
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        headers.put("User-Agent", "banyan");
        headers.put("Accept", "*/*");
        // Content that is compressed on the way would not match its digest or its byte ranges.
        headers.put("Accept-Encoding", "identity");
        headers.putAll(clientHeaders);
        headers.putAll(extraHeaders);
        HttpTransport.Response response =
                transport.send(body.isPresent() ? "POST" : method, url, headers, body, route, timeout);
        ResponseHead head = new ResponseHead(url, response.status(), response.headers(), clientHeaders);
        responses.add(headers.containsKey("Range") ? head.asRangeResponse() : head);
        return new OriginResponse(responses, route, response.body());
    }

    private Map<String, String> clientHeaders(HttpUrl url, Routes.Route route) {
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        boolean isRequestedServer = request.url().sharesCredentialsWith(url);
        // A redirect must not cause a stored password to be sent unencrypted, except to a private host when the
        // requested URL was unencrypted too.
        boolean mayLogIn = isRequestedServer
                || url.isSecure()
                || (route.isPrivate() && !request.url().isSecure());
        url.credentials()
                .or(() -> isRequestedServer ? request.url().credentials() : Optional.empty())
                .or(() -> mayLogIn ? logins.apply(url.bareHost()) : Optional.empty())
                .ifPresent(login -> headers.put(AUTHORIZATION, OriginClient.basicAuthorization(login)));
        if (isRequestedServer) {
            headers.putAll(request.headers());
        } else {
            FORWARDED_HEADERS.forEach(name ->
                    Optional.ofNullable(request.headers().get(name)).ifPresent(value -> headers.put(name, value)));
        }
        cookies.cookieHeaderFor(url)
                .ifPresent(line -> headers.merge(
                        "Cookie", line, (clientCookies, jarCookies) -> clientCookies + "; " + jarCookies));
        return headers;
    }
}

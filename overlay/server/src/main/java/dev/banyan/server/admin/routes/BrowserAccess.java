package dev.banyan.server.admin.routes;

import static dev.banyan.server.admin.routes.ApiRoute.LocalRule.TOPIC_TOKEN;

import java.util.List;
import java.util.Optional;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.Query;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/**
 * Lets a web page use a topic token that lists the page's origin. Implements CORS, and accepts the token in the URL of a
 * subscription, because an {@code EventSource} cannot set headers. Responses never allow cookies. Thread-safe.
 */
record BrowserAccess(TopicTokens tokens) {
    private static final String TOKEN_PARAMETER = "access_token";
    private static final String PREFLIGHT_MAX_AGE_SECONDS = "600";

    /** Returns the permissions of the request's topic token. A token in the URL must list the page's origin. */
    Optional<TopicAccess> topicAccess(HttpRequest request) {
        return hasUrlToken(request)
                ? request.getUri()
                        .query()
                        .get(TOKEN_PARAMETER)
                        .flatMap(tokens::find)
                        .filter(access -> origin(request)
                                .map(access::allowsWebOrigin)
                                // A page on the same origin, as behind a reverse proxy, sends no Origin header.
                                // Any token that lists at least one origin is then accepted.
                                .orElseGet(access::listsWebOrigins))
                : AdminRoutes.bearerToken(request).flatMap(tokens::find);
    }

    static boolean hasUrlToken(HttpRequest request) {
        return request.method().equals(HttpMethods.GET)
                && request.getUri().rawQueryString().orElse("").contains(TOKEN_PARAMETER + "=")
                && isForTopic(request)
                && AdminRoutes.bearerToken(request).isEmpty();
    }

    /** Removes the token from the URL, so that it cannot appear in a log or an error message. */
    static HttpRequest withoutUrlToken(HttpRequest request) {
        return hasUrlToken(request)
                ? request.withUri(request.getUri()
                        .query(Query.create(request.getUri().query().toList().stream()
                                .filter(parameter -> !parameter.first().equals(TOKEN_PARAMETER))
                                .toList())))
                : request;
    }

    static HttpResponse invalidUrlToken() {
        return Responses.error(
                        StatusCodes.UNAUTHORIZED,
                        "the parameter '" + TOKEN_PARAMETER + "' must be a topic token whose entry in"
                                + " banyan.admin.topic-tokens-file lists the page's origin under 'origins'")
                .addHeader(RawHeader.create("WWW-Authenticate", "Bearer"));
    }

    /** Returns the response to a preflight request for a topic from an origin that some token lists; else empty. */
    Optional<HttpResponse> preflight(HttpRequest request) {
        if (!request.method().equals(HttpMethods.OPTIONS)
                || allowedOrigin(request).isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(HttpResponse.create()
                .withStatus(StatusCodes.NO_CONTENT)
                .addHeaders(List.of(
                        RawHeader.create("Access-Control-Allow-Methods", "GET, POST"),
                        RawHeader.create(
                                "Access-Control-Allow-Headers",
                                request.getHeader("Access-Control-Request-Headers")
                                        .map(HttpHeader::value)
                                        .orElse("authorization")),
                        RawHeader.create("Access-Control-Max-Age", PREFLIGHT_MAX_AGE_SECONDS))));
    }

    /** Adds the CORS headers that let the page read the response, if its origin is allowed. */
    HttpResponse withCorsHeaders(HttpRequest request, HttpResponse response) {
        Optional<String> allowed = allowedOrigin(request);
        if (allowed.isEmpty()) {
            return response;
        }
        // The 401 for an unknown token is readable, so that a page can tell a revoked token from a network error.
        boolean isReadable = AdminRoutes.bearerToken(request)
                .map(presented -> tokens.find(presented)
                        .map(access ->
                                origin(request).filter(access::allowsWebOrigin).isPresent())
                        .orElseGet(() -> response.status().equals(StatusCodes.UNAUTHORIZED)))
                .orElse(true);
        return allowed.filter(_ -> isReadable)
                .map(origin -> response.addHeaders(List.of(
                        RawHeader.create("Access-Control-Allow-Origin", origin),
                        RawHeader.create("Access-Control-Expose-Headers", "Idempotent-Replayed"),
                        RawHeader.create("Vary", "Origin"))))
                .orElse(response);
    }

    private Optional<String> allowedOrigin(HttpRequest request) {
        return origin(request).filter(origin -> isForTopic(request) && tokens.anyAllowsOrigin(origin));
    }

    private static Optional<String> origin(HttpRequest request) {
        return request.getHeader("Origin").map(HttpHeader::value);
    }

    private static boolean isForTopic(HttpRequest request) {
        String path = request.getUri().getPathString();
        return RouteTable.local(TOPIC_TOKEN).anyMatch(route -> route.match(path).isPresent());
    }
}

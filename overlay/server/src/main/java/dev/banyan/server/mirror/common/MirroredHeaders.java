package dev.banyan.server.mirror.common;

import dev.banyan.overlay.files.fetch.origin.OriginResponse;
import dev.banyan.overlay.files.fetch.origin.core.ResponseHead;
import dev.banyan.overlay.net.url.HttpUrl;
import dev.banyan.server.http.HttpExchange;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Selects the header fields that a mirror forwards. Drops cookies, and the fields that would make Hugging Face clients
 * bypass the mirror (Xet storage).
 */
public final class MirroredHeaders {
    /** The response header that reports where the node got the content. */
    public static final String SOURCE = "Banyan-From";

    /** The request header in which a client lists the further fields that must be forwarded to a registry. */
    public static final String FORWARD = "Banyan-Forward";

    public static final String VIA = "1.1 banyan";

    public static final List<String> CONDITIONAL_FIELDS =
            List.of("If-None-Match", "If-Modified-Since", "If-Match", "If-Unmodified-Since", "Cache-Control", "Pragma");

    public static final List<String> RANGE_FIELDS = List.of("Range", "If-Range");

    /** Every request field that does not match is a <i>selector</i>: it may authorize the client or select the content. */
    private static final Pattern NOT_SELECTORS = Pattern.compile(
            String.join(
                    "|",
                    // Hop-by-hop fields.
                    "host|connection|keep-alive|te|trailer|transfer-encoding|upgrade|http2-settings|expect|proxy-.*",
                    // Forwarded separately.
                    "range|if-.*|cache-control|pragma|accept-encoding|via|content-.*",
                    // Fields that could change the method, the target or the client's address.
                    "forwarded|x-forwarded-.*|x-real-ip|x-original-.*|x-rewrite-url|x-(http-)?method(-override)?",
                    // Fields that describe the client. As selectors, they would keep clients from sharing a download.
                    "cookie|user-agent|referer|origin|from|date|dnt|priority|sec-.*|upgrade-insecure-requests",
                    "accept-(language|charset)|want-.*|cache-store|expires",
                    "npm-(auth-type|command|in-ci|scope|session)|pacote-.*|x-fetch-attempts|x-hf-download-counter",
                    "x-request-id|x-amzn-trace-id|traceparent|tracestate|baggage|b3|x-b3-.*|sentry-trace|x-datadog-.*"),
            Pattern.CASE_INSENSITIVE);

    private static final Pattern GZIP = Pattern.compile("(?i)(^|,)\\s*gzip\\s*($|,|;\\s*q=[0.]*[1-9])");

    private static final List<String> CONTENT_FIELDS = List.of(
            "Content-Type",
            "Content-Encoding",
            "Content-Disposition",
            "Content-Language",
            "Accept-Ranges",
            "ETag",
            "Last-Modified",
            "Date",
            "Vary",
            "Via",
            "Link",
            "Retry-After",
            "X-Checksum-Sha1",
            "X-Checksum-Sha256",
            "X-Checksum-Md5",
            "X-PyPI-Last-Serial",
            "Npm-Notice");

    /**
     * Taken from the requested server only, so that another server to which it redirects cannot ask the client for
     * credentials, or make the URL cacheable.
     */
    private static final List<String> ORIGIN_FIELDS =
            List.of("WWW-Authenticate", "Cache-Control", "Age", "Expires", "RateLimit", "RateLimit-Policy");

    /** Taken from the whole redirect chain: a Hugging Face hub sends these with its redirect, and the origin may redirect to the hub. */
    private static final List<String> HUB_FIELDS = List.of(
            "X-Repo-Commit",
            "X-Linked-Etag",
            "X-Linked-Size",
            "X-Error-Code",
            "X-Error-Message",
            "X-HF-Warning",
            "X-Request-Id",
            "X-Amzn-Trace-Id",
            "X-Amz-Cf-Id");

    private MirroredHeaders() {}

    /** Returns the request fields that may authorize the client or select the content. */
    public static Map<String, String> selectors(HttpExchange exchange) {
        Map<String, String> selectors = ofRequest(
                exchange,
                exchange.headerNames().stream()
                        .filter(MirroredHeaders::isSelector)
                        .toList());
        for (String name : String.join(",", exchange.headers("Connection")).split(",", -1)) {
            selectors.remove(name.strip());
        }
        // The node sends "Accept: */*" by default. Selectors can be part of the cache key, so keeping this
        // one could cause a cache miss for a file that was preloaded without an Accept field.
        selectors.remove("Accept", "*/*");
        return selectors;
    }

    /** Returns the fields that identify a client to a registry: its authorization, and the selectors that it lists in {@link #FORWARD}. */
    public static Map<String, String> credentials(HttpExchange exchange) {
        String names = exchange.header(FORWARD).orElse("") + ",Authorization";
        return ofRequest(
                exchange,
                Stream.of(names.split(","))
                        .map(String::strip)
                        .filter(MirroredHeaders::isSelector)
                        .toList());
    }

    /** Returns whether a request field may authorize the client or select the content. */
    public static boolean isSelector(String name) {
        return !NOT_SELECTORS.matcher(name).matches();
    }

    /** Returns a mutable map of the named fields that the request contains. */
    public static Map<String, String> ofRequest(HttpExchange exchange, List<String> names) {
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (String name : names) {
            List<String> lines = exchange.headers(name);
            if (!lines.isEmpty()) {
                headers.put(name, String.join(", ", lines));
            }
        }
        return headers;
    }

    public static boolean hasCacheDirective(HttpExchange exchange, String directive) {
        return Stream.of("Cache-Control", "Pragma")
                .flatMap(name -> exchange.headers(name).stream())
                .anyMatch(line -> line.toLowerCase(Locale.ROOT).contains(directive));
    }

    public static boolean acceptsGzip(HttpExchange exchange) {
        return exchange.headers("Accept-Encoding").stream().anyMatch(GZIP.asPredicate());
    }

    /** Returns the status and the response fields to forward, which do not include the length and the range. */
    public static ResponseHead ofResponse(OriginResponse answer) {
        Map<String, List<String>> fields = new TreeMap<>();
        CONTENT_FIELDS.forEach(name -> fields.put(name, answer.headers(name)));
        ORIGIN_FIELDS.forEach(name -> fields.put(name, answer.headersOfRequestedServer(name)));
        HUB_FIELDS.forEach(name -> fields.put(name, answer.firstHeadersInChain(name)));
        fields.values().removeIf(List::isEmpty);
        return new ResponseHead(HttpUrl.of(answer.uri()), answer.status(), fields, Map.of());
    }

    /** Returns the part of an entity tag that weak comparison uses. */
    public static String opaqueTag(String tag) {
        return tag.strip().replaceFirst("^W/", "");
    }
}

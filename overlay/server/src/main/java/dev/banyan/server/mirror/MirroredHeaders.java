package dev.banyan.server.mirror;

import dev.banyan.overlay.fetch.origin.OriginAnswer;
import dev.banyan.server.http.HttpExchange;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Selects the header fields that pass the HTTP mirror. Cookies and the Xet fields of the Hugging Face Hub do not. */
final class MirroredHeaders {
    /** Request fields that authorize the client or select the content. */
    static final List<String> SELECTORS =
            List.of("Accept", "Authorization", "Private-Token", "Job-Token", "Deploy-Token");

    static final List<String> CONDITIONS =
            List.of("If-None-Match", "If-Modified-Since", "If-Match", "If-Unmodified-Since", "Cache-Control", "Pragma");
    static final List<String> RANGE = List.of("Range", "If-Range");

    private static final List<String> OF_CONTENT = List.of(
            "Content-Type",
            "Content-Encoding",
            "Content-Disposition",
            "Accept-Ranges",
            "ETag",
            "Last-Modified",
            "Date",
            "Vary",
            "Retry-After",
            "X-Checksum-Sha1",
            "X-Checksum-Sha256",
            "X-Checksum-Md5");

    /** The target of a redirect must not ask for credentials, or make the requested URL cacheable. */
    private static final List<String> OF_ORIGIN =
            List.of("WWW-Authenticate", "Cache-Control", "RateLimit", "RateLimit-Policy");

    /** A hub sends these with its redirect, and the origin may itself redirect to the hub. */
    private static final List<String> OF_HUB =
            List.of("X-Repo-Commit", "X-Linked-Etag", "X-Linked-Size", "X-Error-Code", "X-Error-Message");

    private static final Pattern NEXT_PAGE = Pattern.compile("<([^>]*)>[^<]*?;\\s*rel=\"?next\\b");

    private MirroredHeaders() {}

    /** Returns a mutable map of these request fields. */
    static Map<String, String> ofRequest(HttpExchange exchange, List<String> names) {
        Map<String, String> headers = new TreeMap<>();
        for (String name : names) {
            List<String> lines = exchange.headers(name);
            if (!lines.isEmpty()) {
                headers.put(name, String.join(", ", lines));
            }
        }
        return headers;
    }

    /** Sets all response fields except the length and the range. */
    static void copy(OriginAnswer answer, HttpExchange exchange, MirroredOrigin origin) {
        OF_CONTENT.forEach(name -> exchange.responseHeaders().set(name, answer.headers(name)));
        OF_ORIGIN.forEach(name -> exchange.responseHeaders().set(name, answer.headersOfRequestedServer(name)));
        OF_HUB.forEach(name -> exchange.responseHeaders().set(name, answer.headersOfChain(name)));
        // An origin's scripts must not run in a browser as a page of this machine.
        exchange.responseHeaders().set("Content-Security-Policy", "sandbox");
        Matcher next = NEXT_PAGE.matcher(String.join(", ", answer.headers("Link")));
        if (next.find()) {
            String local = onMirror(next.group(1), exchange, origin);
            exchange.responseHeaders().set("Link", "<" + local + ">; rel=\"next\"");
        }
    }

    /** An origin that is itself a mirror may link to the same path at its own upstream, which would take the client away from this mirror. */
    private static String onMirror(String url, HttpExchange exchange, MirroredOrigin origin) {
        String mirror = "http://" + exchange.header("Host").orElseThrow();
        if (url.startsWith(origin.base() + "/")) {
            return mirror + url.substring(origin.base().length());
        }
        int samePath = url.indexOf(exchange.uri().getRawPath() + "?");
        return samePath >= 0 && samePath < url.indexOf('?') ? mirror + url.substring(samePath) : url;
    }
}

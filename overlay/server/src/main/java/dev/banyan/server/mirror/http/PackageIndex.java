package dev.banyan.server.mirror.http;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.StreamWriteFeature;
import dev.banyan.overlay.files.fetch.origin.core.ResponseHead;
import dev.banyan.overlay.net.url.HttpUrl;
import dev.banyan.server.http.HttpExchange;
import dev.banyan.server.mirror.config.MirroredOrigin;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * A page that tells a client where to download files. It is recognized from the request, not from the response, so that
 * ordinary HTML and JSON files are never altered.
 */
enum PackageIndex {
    /** The simple repository API, in HTML (PEP 503) or JSON (PEP 691). */
    PYTHON,
    /** The metadata of an npm package, or of one version. */
    NPM,
    /** A file listing of the Hugging Face Hub; see {@link HubListing}. */
    HUB;

    static final String NPM_ABBREVIATED_TYPE = "application/vnd.npm.install-";
    static final String NPM_FULL_TYPE = "application/json";

    private static final Pattern PYTHON_PATH = Pattern.compile("/\\+?simple/([^/]+/)?$");
    private static final Pattern NPM_AGENT = Pattern.compile("(?i)\\b(p?npm|yarn|bun)/");
    private static final Pattern NPM_7_OR_LATER = Pattern.compile("npm/([7-9]|\\d{2,})\\.");
    private static final Pattern NPM_FILE = Pattern.compile("\\.tgz$|/-/(?!packages/npm/)");
    private static final Pattern LINK_JSON_POINTER = Pattern.compile("/files/\\d+/url|(/versions/[^/]+)?/dist/tarball");
    private static final JsonFactory JSON = JsonFactory.builder()
            .disable(StreamReadFeature.AUTO_CLOSE_SOURCE)
            .disable(StreamWriteFeature.AUTO_CLOSE_TARGET)
            // A truncated page must not become valid JSON.
            .disable(StreamWriteFeature.AUTO_CLOSE_CONTENT)
            .build();

    /** Returns the kind of index that the client expects at this URL of the origin. */
    static Optional<PackageIndex> requestedBy(HttpExchange exchange, HttpUrl url) {
        String accept = String.join(",", exchange.headers("Accept"));
        String agent = exchange.header("User-Agent").orElse("");
        if (HubListing.needsXetHashRemoval(exchange.uri().getRawPath())) {
            return Optional.of(HUB);
        }
        if (accept.contains("application/vnd.pypi.simple.")
                || (agent.startsWith("pip/") && accept.contains("text/html"))
                || PYTHON_PATH.matcher(url.path()).find()) {
            return Optional.of(PYTHON);
        }
        boolean isNpm = accept.contains(NPM_ABBREVIATED_TYPE)
                || (NPM_AGENT.matcher(agent).find() && accept.contains("json"));
        return isNpm && !NPM_FILE.matcher(url.path()).find() ? Optional.of(NPM) : Optional.empty();
    }

    /**
     * Whether the client itself redirects this link to its configured registry. Such a link is not translated, so that
     * the client's lock file keeps the public URL.
     */
    static boolean isRewrittenByClient(String userAgent, String link) {
        return link.startsWith(MirroredOrigin.NPM_REGISTRY + "/")
                && NPM_7_OR_LATER.matcher(userAgent).lookingAt();
    }

    /** Returns whether the response is a whole page, not a range or an error, with a content type of this index. */
    boolean hasFormatOf(ResponseHead response) {
        return response.isWhole() && (hasType(response, "json") || (this == PYTHON && hasType(response, "html")));
    }

    private static boolean hasType(ResponseHead response, String format) {
        return response.headerElements("Content-Type").stream().anyMatch(type -> type.contains(format));
    }

    /** Copies the decoded body with translated links or, for {@link #HUB}, without Xet hashes. Closes no stream. */
    void rewrite(
            ResponseHead response,
            InputStream body,
            OutputStream out,
            BiFunction<HttpUrl, String, String> translateLink)
            throws IOException {
        if (this == HUB) {
            out.write(HubListing.withoutXetHashes(body));
        } else if (hasType(response, "json")) {
            rewriteJson(body, out, link -> translateLink.apply(response.url(), link));
        } else {
            new HtmlIndex(response.url(), translateLink).rewrite(body, out);
        }
    }

    /** Rewrites links while streaming, because the metadata of some packages has tens of megabytes. */
    private static void rewriteJson(InputStream body, OutputStream out, UnaryOperator<String> translateLink)
            throws IOException {
        try (JsonParser parser = JSON.createParser(body);
                JsonGenerator generator = JSON.createGenerator(out)) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (token == JsonToken.VALUE_STRING && isAtLink(parser)) {
                    generator.writeString(translateLink.apply(parser.getText()));
                } else if (token.isNumeric()) {
                    generator.writeNumber(parser.getText());
                } else {
                    generator.copyCurrentEvent(parser);
                }
            }
        }
    }

    private static boolean isAtLink(JsonParser parser) throws IOException {
        return ("url".equals(parser.currentName()) || "tarball".equals(parser.currentName()))
                && LINK_JSON_POINTER
                        .matcher(parser.getParsingContext().pathAsPointer().toString())
                        .matches();
    }
}

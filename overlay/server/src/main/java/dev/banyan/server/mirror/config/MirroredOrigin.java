package dev.banyan.server.mirror.config;

import dev.banyan.overlay.files.fetch.origin.OriginClient;
import dev.banyan.overlay.net.url.HttpUrl;
import java.net.URI;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * An entry of {@code banyan.mirror.http}.
 *
 * @param base an HTTP URL without login, query or trailing slash
 */
public record MirroredOrigin(String base) {
    public static final String NPM_REGISTRY = "https://registry.npmjs.org";

    /** Matches "..", including forms that some servers normalize: backslashes, path parameters and a second level of percent-encoding. */
    private static final Pattern PARENT_SEGMENT =
            Pattern.compile("(?i)([/\\\\]|%2f|%5c)(\\.|%2e){2}($|[/\\\\;%?#\\x00-\\x20])");

    /**
     * Parses a base URL.
     *
     * @throws IllegalArgumentException if the text is not an HTTP URL, or has a login or a query; the message contains
     *     no secrets
     */
    public static MirroredOrigin parse(String text) {
        HttpUrl url = HttpUrl.parse(text);
        if (url.credentials().isPresent() || url.query().isPresent()) {
            throw new IllegalArgumentException(
                    "the URL " + url + " must have no login or query; configure credentials in the clients");
        }
        return new MirroredOrigin(url.toString().replaceFirst("/+$", ""));
    }

    /** Returns the URL for a request target; empty if the target lacks a leading slash or could leave the base path. */
    public Optional<URI> resolve(URI target) {
        // Use the target's text, not its path, because URI takes the first segment of "//a/b" for a host.
        if (!target.toString().startsWith("/")) {
            return Optional.empty();
        }
        return Optional.of(OriginClient.requireUri(base + target))
                .filter(uri -> !PARENT_SEGMENT.matcher(uri.getPath()).find());
    }
}

package dev.banyan.server.mirror.config;

import dev.banyan.overlay.files.fetch.origin.OriginClient;
import java.net.URI;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * A mirrored registry.
 *
 * @param name the registry part of image names: {@code docker.io}, {@code registry.local:5000}
 * @param base the URL of its server, without a trailing slash. API URLs append {@code /v2}, unless this URL's path
 *     already has that segment
 */
public record Registry(String name, URI base) {
    public static final String DOCKER_HUB = "docker.io";

    private static final String API_PATH = "/v2";
    private static final Pattern HOST = Pattern.compile("([a-z0-9_.-]+|\\[[0-9a-f:.]+])(:[0-9]{1,5})?");

    /**
     * Parses {@code ghcr.io}, {@code http://registry.local:5000}, {@code https://host/prefix} or {@code docker.io=https://host/v2/project}.
     *
     * @throws IllegalArgumentException if the text has none of these forms
     */
    public static Registry parse(String text) {
        if (text.contains("@") || text.contains("?") || text.contains("#")) {
            // The message omits the text, which may contain a password.
            throw new IllegalArgumentException(
                    "a registry URL must not have credentials or a query; the mirror forwards each client's own credentials");
        }
        int equals = text.indexOf('=');
        String url = text.substring(equals + 1).strip();
        int schemeEnd = url.indexOf("://");
        String scheme = schemeEnd < 0 ? "https" : url.substring(0, schemeEnd).toLowerCase(Locale.ROOT);
        String rest =
                url.substring(schemeEnd < 0 ? 0 : schemeEnd + "://".length()).replaceFirst("/+$", "");
        int slash = rest.indexOf('/');
        String host = (slash < 0 ? rest : rest.substring(0, slash)).toLowerCase(Locale.ROOT);
        String path = slash < 0 ? "" : rest.substring(slash);
        String name = equals < 0 ? host : text.substring(0, equals).strip().toLowerCase(Locale.ROOT);
        if (!HOST.matcher(host).matches() || !HOST.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a registry; write HOST[:PORT], a URL, or NAME=URL");
        }
        if (schemeEnd < 0 && !path.isEmpty()) {
            throw new IllegalArgumentException("'" + text + "' is ambiguous; write https://" + host + path
                    + " for a registry below that path, or NAME=https://" + host + API_PATH + path
                    + " for a project that caches the registry NAME");
        }
        String server = host.equals(DOCKER_HUB) ? "registry-1.docker.io" : host;
        String encodedPath = OriginClient.requireUri(scheme + "://" + server + path)
                .getRawPath()
                .replaceFirst("/$", "");
        return new Registry(name, URI.create(scheme + "://" + server + encodedPath));
    }

    /** Whether lower-case text has the form of a {@link #name}. */
    public static boolean isName(String text) {
        return HOST.matcher(text).matches();
    }

    /** The URL of an API path, which starts with {@code /v2/} and may have a query. */
    public URI apiUrl(String path) {
        return URI.create(base + (hasApiPath() ? path.substring(API_PATH.length()) : path));
    }

    /** The URL of the API's version check, at the {@code /v2/} root even if {@link #base} names a project below it. */
    public URI pingUrl() {
        return hasApiPath()
                ? base.resolve(base.getRawPath().substring(0, apiIndex()) + API_PATH + "/")
                : apiUrl(API_PATH + "/");
    }

    /** As {@link #apiUrl}, with {@code /extensions} inserted before {@code /v2}. */
    public URI extensionUrl(String path) {
        int apiPathOffset = pingUrl().toString().length() - (API_PATH + "/").length();
        return URI.create(new StringBuilder(apiUrl(path).toString())
                .insert(apiPathOffset, "/extensions")
                .toString());
    }

    /** Whether {@link #base} already includes {@code /v2}. */
    public boolean hasApiPath() {
        return apiIndex() >= 0;
    }

    private int apiIndex() {
        return (base.getRawPath() + "/").indexOf(API_PATH + "/");
    }

    /** Whether the server is the one that {@link #name} denotes, and not a cache in front of it. */
    public boolean isCanonicalServer() {
        return base.getRawAuthority().equals(parse(name).base().getRawAuthority());
    }

    public boolean usesTls() {
        return base.getScheme().equals("https");
    }
}

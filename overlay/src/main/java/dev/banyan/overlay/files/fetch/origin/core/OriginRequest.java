package dev.banyan.overlay.files.fetch.origin.core;

import dev.banyan.overlay.net.url.HttpUrl;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A client's request for content.
 *
 * @param headers the client's header fields, sorted by name; names are case-insensitive
 * @param digest the digest that the content must have: {@code sha256:} and 64 hexadecimal digits
 */
public record OriginRequest(HttpUrl url, Map<String, String> headers, Optional<String> digest) {
    private static final Pattern UNSAFE_NAME_CHARS = Pattern.compile("[\\p{Cc}\\\\]");

    private static final int NAME_CHARS_MAX = 80;

    public OriginRequest {
        headers = ResponseHead.caseInsensitiveCopy(headers);
    }

    /** Whether the client set a range or a precondition, so that the response might not be the whole resource. */
    public boolean isConditional() {
        return headers.keySet().stream()
                .map(name -> name.toLowerCase(Locale.ROOT))
                .anyMatch(name -> name.equals("range") || name.startsWith("if-"));
    }

    /** Whether the URL ends with the required digest, as the blob URLs of a container registry do. */
    public boolean isContentAddressed() {
        return digest.filter(url.lastSegment()::equals).isPresent();
    }

    /** A display name: the last segment of the path, or the host if that segment is not a usable file name. */
    public String name() {
        String last = UNSAFE_NAME_CHARS.matcher(url.lastSegment()).replaceAll("_");
        return last.isBlank() || last.equals(".") || last.equals("..") || last.length() > NAME_CHARS_MAX
                ? url.host().substring(0, Math.min(url.host().length(), NAME_CHARS_MAX))
                : last;
    }

    /** Returns the URL without user, password and query, which may hold secrets. */
    @Override
    public String toString() {
        return url.toString();
    }
}

package dev.banyan.overlay;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Options for {@link Group#fetch} and {@link Group#preload}. Immutable.
 *
 * @param headers request headers, such as {@code Authorization}. They are sent only to the host in the URL, never to
 *     another host or to a member
 * @param digest the expected digest of the content: {@code sha256:} and 64 hexadecimal digits, normalized to lower
 *     case. With a digest, members that downloaded the same content from another URL can serve it
 * @param onlyFromGroup whether to fail instead of downloading if no member has the content. If a digest is also given,
 *     the origin (the server in the URL) is not contacted at all
 * @param limitBitsPerSecond the maximum rate at which each member sends this content to others; 0 for no limit, at most
 *     {@value SendOptions#LIMIT_MAX}
 */
public record FetchOptions(
        Map<String, String> headers, Optional<String> digest, boolean onlyFromGroup, long limitBitsPerSecond) {
    private static final Pattern DIGEST = Pattern.compile("sha256:[0-9a-f]{64}");
    private static final FetchOptions DEFAULTS = new FetchOptions(Map.of(), Optional.empty(), false, 0);

    public FetchOptions {
        TreeMap<String, String> sorted = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        sorted.putAll(headers);
        headers = Map.copyOf(sorted);
        digest = digest.map(FetchOptions::requireDigest);
        SendOptions.requireLimit(limitBitsPerSecond);
    }

    /** Returns options without headers, digest or rate limit. */
    public static FetchOptions defaults() {
        return DEFAULTS;
    }

    /** Returns a copy with these request headers instead of the current ones. */
    public FetchOptions withHeaders(Map<String, String> newHeaders) {
        return new FetchOptions(newHeaders, digest, onlyFromGroup, limitBitsPerSecond);
    }

    /**
     * Returns a copy with this expected digest.
     *
     * @throws IllegalArgumentException if it is not {@code sha256:} followed by 64 hexadecimal digits
     */
    public FetchOptions withDigest(String expected) {
        return new FetchOptions(headers, Optional.of(expected), onlyFromGroup, limitBitsPerSecond);
    }

    /** Returns a copy that never downloads from the origin; see {@link #onlyFromGroup}. */
    public FetchOptions withoutOrigin() {
        return new FetchOptions(headers, digest, true, limitBitsPerSecond);
    }

    /**
     * Returns a copy with this rate limit; 0 for no limit.
     *
     * @throws IllegalArgumentException if the rate is negative or above {@value SendOptions#LIMIT_MAX}
     */
    public FetchOptions withLimit(long bitsPerSecond) {
        return new FetchOptions(headers, digest, onlyFromGroup, bitsPerSecond);
    }

    /** Describes the options, omitting the header values because they may be secrets. */
    @Override
    public String toString() {
        return "FetchOptions[headers=" + new TreeSet<>(headers.keySet()) + ", digest=" + digest + ", onlyFromGroup="
                + onlyFromGroup + ", limitBitsPerSecond=" + limitBitsPerSecond + "]";
    }

    private static String requireDigest(String text) {
        String lower = text.toLowerCase(Locale.ROOT);
        if (!DIGEST.matcher(lower).matches()) {
            throw new IllegalArgumentException(
                    "the digest must be sha256: followed by 64 hexadecimal digits, as printed by sha256sum, was '"
                            + text + "'");
        }
        return lower;
    }
}

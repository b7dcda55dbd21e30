package dev.banyan.overlay;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * How content is fetched. Immutable.
 *
 * @param headers for the server that the URL names, such as {@code Authorization}; they go to no other server and to no member
 * @param digest what the content must have: {@code sha256:} and 64 hexadecimal digits, in lower case. With it, members that know the same
 *     content by another URL give it too
 * @param onlyFromGroup whether to fail, not to fetch, where no member has the content. With a digest, the server is not even asked
 * @param limitBitsPerSecond bound of what each member sends of it to others; 0 for no limit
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

    /** Without headers, digest or limit. */
    public static FetchOptions defaults() {
        return DEFAULTS;
    }

    /** With these headers instead of those before. */
    public FetchOptions withHeaders(Map<String, String> others) {
        return new FetchOptions(others, digest, onlyFromGroup, limitBitsPerSecond);
    }

    /**
     * With that digest.
     *
     * @throws IllegalArgumentException if it is none
     */
    public FetchOptions withDigest(String expected) {
        return new FetchOptions(headers, Optional.of(expected), onlyFromGroup, limitBitsPerSecond);
    }

    /** Only what members have. */
    public FetchOptions withoutOrigin() {
        return new FetchOptions(headers, digest, true, limitBitsPerSecond);
    }

    /** With that limit. */
    public FetchOptions withLimit(long bitsPerSecond) {
        return new FetchOptions(headers, digest, onlyFromGroup, bitsPerSecond);
    }

    /** The options without the values of the headers, which can be secrets. */
    @Override
    public String toString() {
        return "FetchOptions[headers=" + new TreeSet<>(headers.keySet()) + ", digest=" + digest + ", onlyFromGroup="
                + onlyFromGroup + ", limitBitsPerSecond=" + limitBitsPerSecond + "]";
    }

    private static String requireDigest(String text) {
        String lower = text.toLowerCase(Locale.ROOT);
        if (!DIGEST.matcher(lower).matches()) {
            throw new IllegalArgumentException(
                    "a digest is sha256: and 64 hexadecimal digits, as sha256sum prints them, was '" + text + "'");
        }
        return lower;
    }
}

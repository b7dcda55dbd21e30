package dev.banyan.server.mirror.oci;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A path of the registry API.
 *
 * @param name the name of the repository; may have slashes
 * @param kind manifests, blobs, tags or referrers
 * @param reference a tag, a digest, or {@code list}
 */
public record RegistryPath(String name, String kind, String reference) {
    public static final String MANIFESTS = "manifests";
    public static final String BLOBS = "blobs";
    public static final String TAGS = "tags";
    public static final String REFERRERS = "referrers";

    /** The kind is the second-last segment, as a repository name may contain {@code blobs} or {@code manifests}. */
    private static final Pattern PATH_PATTERN;

    static {
        String part = "[a-z0-9]+(?:(?:\\.|_|__|-+)[a-z0-9]+)*";
        PATH_PATTERN = Pattern.compile("/v2/(?<name>" + part + "(?:/" + part + ")*)"
                + "/(?<kind>manifests|blobs|tags|referrers)/(?<ref>\\w[\\w.:+=-]*)");
    }

    private static final Pattern SHA_256 = Pattern.compile("sha256:[0-9a-f]{64}");
    private static final int NAME_CHARS_MAX = 255;
    /** Prevents a stack overflow, because matching {@link #PATH_PATTERN} recurses for each part of a name. */
    private static final int PATH_CHARS_MAX = 1024;

    /** Returns empty if the path does not belong to the pull API. */
    public static Optional<RegistryPath> parse(String path) {
        Matcher matcher = PATH_PATTERN.matcher(path);
        return path.length() <= PATH_CHARS_MAX
                        && matcher.matches()
                        && matcher.group("name").length() <= NAME_CHARS_MAX
                ? Optional.of(new RegistryPath(matcher.group("name"), matcher.group("kind"), matcher.group("ref")))
                : Optional.empty();
    }

    /** Whether the reference is a SHA-256 digest. Unlike {@link #isDigest}, accepts capitals. */
    public boolean hasDigest() {
        return isDigest(reference.toLowerCase(Locale.ROOT));
    }

    /** Whether a text is a SHA-256 digest in its canonical form, which has no capitals. */
    public static boolean isDigest(String text) {
        return SHA_256.matcher(text).matches();
    }

    /** The path at the registry. */
    @Override
    public String toString() {
        return "/v2/" + name + "/" + kind + "/" + reference;
    }
}

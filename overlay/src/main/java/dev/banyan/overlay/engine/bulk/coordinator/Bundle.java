package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.tree.protocol.Site;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A set of small blobs, such as image layers, that the members of a group look up, download and distribute as one unit.
 * Its content is the concatenation of these parts. Its cache key lists the parts, so that a member needs no image
 * manifest to serve the bundle: {@code bundle SCOPE DIGEST:LENGTH ...}, with digests in URL-safe Base64.
 *
 * @param scope identifies the site whose members may serve the bundle. A bundle stays within its site because different
 *     bundles can contain the same blob, which would otherwise cross between sites more than once
 */
public record Bundle(String scope, List<Part> parts) {
    /** The maximum number of blobs, which keeps the cache key within its limit of 1,024 bytes. */
    public static final int PARTS_MAX = 16;

    /**
     * The maximum size of a bundle that this node requests. The limit bounds the bytes that are downloaded needlessly if the
     * client that wanted the blobs aborts.
     */
    public static final long BYTES_MAX = 2 << 20;

    /**
     * The maximum size of a blob in a bundle. A larger blob is transferred separately, so that a member that has an
     * earlier version can receive it as a patch.
     */
    public static final long PART_BYTES_MAX = TransferHeader.REUSE_BYTES_MIN - 1;

    private static final String PREFIX = "bundle ";
    private static final int SCOPE_CHARS = 16;
    private static final Pattern PART_PATTERN = Pattern.compile("([\\w-]{43}):([1-9]\\d{0,6})");

    /** One blob of a bundle. The blob's key is {@code sha256:} followed by 64 lower-case hexadecimal digits. */
    public record Part(String key, int bytes) {}

    public Bundle {
        parts = List.copyOf(parts);
    }

    public static String scopeOf(Site site) {
        return Sha256.hex(site.path()).substring(0, SCOPE_CHARS);
    }

    public static boolean isBundleKey(String key) {
        return key.startsWith(PREFIX);
    }

    /** Parses a cache key; empty if the key is not that of a valid bundle. */
    public static Optional<Bundle> parse(String key) {
        if (!isBundleKey(key)) {
            return Optional.empty();
        }
        String[] words = key.substring(PREFIX.length()).split(" ", -1);
        List<Part> parts = new ArrayList<>();
        for (int index = 1; index < words.length; index++) {
            Matcher part = PART_PATTERN.matcher(words[index]);
            if (index > PARTS_MAX || !part.matches() || Integer.parseInt(part.group(2)) > PART_BYTES_MAX) {
                return Optional.empty();
            }
            parts.add(new Part(
                    Sha256.formatDigest(Base64.getUrlDecoder().decode(part.group(1))),
                    Integer.parseInt(part.group(2))));
        }
        return parts.isEmpty() ? Optional.empty() : Optional.of(new Bundle(words[0], parts));
    }

    /** Returns the keys of the parts; none if the key is not that of a bundle. */
    static List<String> partKeys(String key) {
        return parse(key)
                .map(bundle -> bundle.parts.stream().map(Part::key).toList())
                .orElse(List.of());
    }

    public String key() {
        StringBuilder key = new StringBuilder(PREFIX).append(scope);
        for (Part part : parts) {
            byte[] hash = HexFormat.of().parseHex(part.key().substring(Sha256.PREFIX.length()));
            key.append(' ').append(Base64.getUrlEncoder().withoutPadding().encodeToString(hash));
            key.append(':').append(part.bytes());
        }
        return key.toString();
    }

    public long bytes() {
        return parts.stream().mapToLong(Part::bytes).sum();
    }
}

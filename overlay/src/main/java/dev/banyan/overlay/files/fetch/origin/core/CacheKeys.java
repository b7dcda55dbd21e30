package dev.banyan.overlay.files.fetch.origin.core;

import dev.banyan.overlay.base.digest.Sha256;
import java.util.regex.Pattern;

/**
 * Formats cache keys. Content that a validator identifies has the key
 * {@code ADDRESS LENGTH VALIDATOR [variant HASH]}. Keys are stored on disk and sent to all members, so they contain query strings and
 * request headers only as hashes. {@link Representation.ByValidator} explains the fields.
 *
 * <p>For a URL without query, redirect or variant the key is the one that earlier Banyan versions compute, so old and new nodes share such
 * content.
 */
public final class CacheKeys {
    /** Further characters are replaced by their hash, to stay below the 1,024 UTF-8 bytes that members accept. */
    private static final int CHARS_MAX = 400;

    /** The prefix of the keys of content whose origin does not state its length. */
    public static final String UNSIZED_PREFIX = "unsized ";

    /**
     * The prefix of keys for a blob of a pushed image; the digests of the image and the blob follow. Clients cannot
     * request such a key, so knowing a digest does not give access. The image is included because a manifest can list
     * blobs that its author lacks, and must not expose another image's copy of them.
     */
    public static final String PUSHED_PREFIX = "pushed ";

    private static final Pattern SEGMENT_SUFFIX = Pattern.compile(" segment \\d+\\+\\d+$");

    private CacheKeys() {}

    /** Returns the digest of the blob in a {@link #PUSHED_PREFIX} key, and any other key as it is. */
    public static String withoutImage(String key) {
        return key.startsWith(PUSHED_PREFIX) ? key.substring(key.lastIndexOf(' ') + 1) : key;
    }

    public static String ofSegment(String contentKey, long offset, int bytes) {
        return contentKey + " segment " + offset + "+" + bytes;
    }

    public static boolean isSegment(String key) {
        return SEGMENT_SUFFIX.matcher(key).find();
    }

    static String of(Representation.ByValidator identity, long length) {
        return shortenIfTooLong(
                identity.address() + " " + length + " " + identity.validator().toKeyText()
                        + (identity.variant().isEmpty() ? "" : " variant " + identity.variant()));
    }

    static String shortenIfTooLong(String key) {
        return key.length() <= CHARS_MAX
                ? key
                : key.substring(0, CHARS_MAX) + " " + Sha256.hex(key.substring(CHARS_MAX));
    }

    /** Whether {@link #shortenIfTooLong} may have shortened the key. */
    static boolean isShortened(String key) {
        return key.length() > CHARS_MAX;
    }
}

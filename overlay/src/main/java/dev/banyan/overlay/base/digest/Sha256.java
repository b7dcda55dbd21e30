package dev.banyan.overlay.base.digest;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** SHA-256 and its text forms. Thread-safe. */
public final class Sha256 {
    /** The prefix of a digest in a cache key, and in the notation of container registries. */
    public static final String PREFIX = "sha256:";

    private Sha256() {}

    /** Returns a new digest, which is not thread-safe. */
    public static MessageDigest create() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform must have SHA-256", e);
        }
    }

    /** The digest of a text in UTF-8, as 64 hexadecimal digits. */
    public static String hex(String text) {
        return hex(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Reads a stream to its end and closes it. Returns its digest as 64 hexadecimal digits. */
    public static String hex(InputStream content) throws IOException {
        MessageDigest digest = create();
        try (content) {
            content.transferTo(new DigestOutputStream(OutputStream.nullOutputStream(), digest));
        }
        return HexFormat.of().formatHex(digest.digest());
    }

    /** Formats an already computed digest as {@link #PREFIX} and hexadecimal digits. */
    public static String formatDigest(byte[] hash) {
        return PREFIX + HexFormat.of().formatHex(hash);
    }

    /** The digest of some content, formatted by {@link #formatDigest}. */
    public static String prefixedHex(byte[] content) {
        return formatDigest(create().digest(content));
    }

    /** Returns the digest of the bytes in lower-case hexadecimal digits. */
    public static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(create().digest(bytes));
    }
}

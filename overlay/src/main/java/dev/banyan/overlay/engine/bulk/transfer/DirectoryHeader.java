package dev.banyan.overlay.engine.bulk.transfer;

import java.util.regex.Pattern;

/**
 * Describes one version of a directory. A directory is transferred as its manifest, followed by the contents of all
 * files.
 *
 * @param format the format number of the manifest; a member rejects a format that it does not know
 * @param version SHA-256 of the manifest, as 64 hexadecimal digits; does not cover the contents of the files
 * @param manifestBytes length of the manifest in the transfer; 0..2^30
 * @param keepVersions the number of previous versions that recipients keep; 0..{@value #KEEP_VERSIONS_MAX}
 * @param withOwners whether the received files get the owners and the setuid and setgid bits of the originals
 */
public record DirectoryHeader(int format, String version, long manifestBytes, int keepVersions, boolean withOwners) {
    /** The only manifest format that this version of Banyan writes and reads. */
    public static final int FORMAT = 1;

    public static final int KEEP_VERSIONS_MAX = 100;

    /** Maximum length of a manifest: about ten million files. */
    public static final long MANIFEST_BYTES_MAX = 1L << 30;

    private static final Pattern DIGEST = Pattern.compile("[0-9a-f]{64}");

    public DirectoryHeader {
        requireDigest(version);
        if (manifestBytes < 0 || manifestBytes > MANIFEST_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "a manifest must have 0.." + MANIFEST_BYTES_MAX + " bytes, had " + manifestBytes);
        }
        if (keepVersions < 0 || keepVersions > KEEP_VERSIONS_MAX) {
            throw new IllegalArgumentException("the number of previous versions to keep must be 0.." + KEEP_VERSIONS_MAX
                    + ", was " + keepVersions);
        }
    }

    /** Creates the header of a version whose manifest has the current {@link #FORMAT}. */
    public static DirectoryHeader of(String version, long manifestBytes, int keepVersions, boolean withOwners) {
        return new DirectoryHeader(FORMAT, version, manifestBytes, keepVersions, withOwners);
    }

    /** Throws {@link IllegalArgumentException} unless the text is a SHA-256 digest in lower-case hexadecimal digits. */
    public static void requireDigest(String digest) {
        if (!DIGEST.matcher(digest).matches()) {
            throw new IllegalArgumentException(
                    "the version of a directory must be 64 hexadecimal digits, was " + UntrustedText.quoted(digest));
        }
    }
}

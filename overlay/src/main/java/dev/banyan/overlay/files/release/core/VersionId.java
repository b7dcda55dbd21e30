package dev.banyan.overlay.files.release.core;

/**
 * Identifies a version of a directory.
 *
 * @param manifest SHA-256 of the manifest (names, modes, sizes, times and links), in 64 hexadecimal digits; the only ID that older nodes know
 * @param content SHA-256 of the manifest followed by the contents of all files; empty if the version was received by an older node
 */
public record VersionId(String manifest, String content) {
    private static final int SHORT_DIGITS = 12;

    /** Whether the ID includes the content digest, and not only the manifest digest. */
    public boolean isExact() {
        return !content.isEmpty();
    }

    /** Whether the manifest digests are equal, and also the content digests if both are known. */
    public boolean matches(VersionId other) {
        return manifest.equals(other.manifest) && (!isExact() || !other.isExact() || content.equals(other.content));
    }

    /** Whether either digest begins with these digits, so that IDs printed by older nodes stay valid. */
    public boolean startsWith(String digits) {
        return content.startsWith(digits) || manifest.startsWith(digits);
    }

    /** The 64 digits that users and hooks see. */
    public String text() {
        return isExact() ? content : manifest;
    }

    public String shortText() {
        return abbreviate(text());
    }

    /** Shortens a result of {@link #text} to the leading digits that messages show. */
    public static String abbreviate(String text) {
        return text.substring(0, SHORT_DIGITS);
    }
}

package dev.banyan.overlay.files.release.store;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.files.release.manifest.ManifestEntry;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The names and layout of pushed images on disk. A repository is stored like a received directory; each version is an
 * OCI layout.
 */
public final class StoredImages {
    public static final String BLOBS = "blobs/sha256";

    private static final Pattern NAME = Pattern.compile("banyan-image-([a-z0-9_-]*)-[0-9a-f]{16}");
    private static final Pattern BLOB = Pattern.compile(BLOBS + "/([0-9a-f]{64})");
    private static final int READABLE_CHARS_MAX = 60;

    private StoredImages() {}

    /** The name under which members store a repository. */
    public static String name(String group, String repository) {
        String readable = repository.substring(Math.max(0, repository.length() - READABLE_CHARS_MAX));
        return "banyan-image-" + readable.replaceAll("[^a-z0-9-]", "_") + "-"
                + Sha256.hex(group + " " + repository).substring(0, 16);
    }

    /** Whether a name is reserved for a repository. */
    public static boolean isRepositoryName(String name) {
        return NAME.matcher(name).matches();
    }

    /** Returns the shortened, sanitized repository in a result of {@link #name}. Other names are returned unchanged. */
    public static String readableName(String name) {
        Matcher parts = NAME.matcher(name);
        return parts.matches() ? parts.group(1) : name;
    }

    /** The SHA-256 that an entry's path states, in hexadecimal digits; empty if the entry is not a blob. */
    public static Optional<String> digestOf(ManifestEntry entry) {
        Matcher blob = BLOB.matcher(entry.path());
        return entry.kind() == ManifestEntry.Kind.FILE && blob.matches()
                ? Optional.of(blob.group(1))
                : Optional.empty();
    }
}

package dev.banyan.overlay.deploy.core;

import dev.banyan.overlay.base.digest.FieldWriter;
import dev.banyan.overlay.base.digest.Sha256;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;

/**
 * Identifies and describes a deployable version. The components are JSON fields on disk.
 *
 * @param manifest SHA-256 of the manifest, in hexadecimal digits
 * @param digest SHA-256 of the manifest and all contents; empty only for a version that a member received with an earlier release of Banyan
 * @param streamBytes length of the manifest and all contents
 * @param withOwners whether received files get the owners of the originals
 * @param file for a single file, its name inside the version; empty for a directory
 * @param shared relative paths that are linked to storage outside the version
 * @param application the hooks and images; versions that differ only in these share their files
 */
public record Content(
        String manifest,
        String digest,
        long streamBytes,
        boolean withOwners,
        String file,
        List<String> shared,
        Application application) {
    public Content {
        shared = List.copyOf(shared);
        // Absent in the files of earlier releases.
        application = Objects.requireNonNullElse(application, Application.NONE);
    }

    public Content(
            String manifest, String digest, long streamBytes, boolean withOwners, String file, List<String> shared) {
        this(manifest, digest, streamBytes, withOwners, file, shared, Application.NONE);
    }

    public Content with(Application newApplication) {
        return new Content(manifest, digest, streamBytes, withOwners, file, shared, newApplication);
    }

    /** The version without its hooks and images, as it is stored and transferred. */
    public Content withoutApplication() {
        return with(Application.NONE);
    }

    public boolean hasApplication() {
        return !application.equals(Application.NONE);
    }

    public Content withShared(List<String> paths) {
        return new Content(manifest, digest, streamBytes, withOwners, file, paths, application);
    }

    /** The version ID that users and hooks see. */
    public String version() {
        if (hasApplication()) {
            return HexFormat.of()
                    .formatHex(Sha256.create()
                            .digest(application
                                    .write(new FieldWriter().text(digest))
                                    .toBytes()));
        }
        return digest.isEmpty() ? manifest : digest;
    }
}

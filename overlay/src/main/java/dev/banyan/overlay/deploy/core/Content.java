package dev.banyan.overlay.deploy.core;

import java.util.List;

/**
 * A deployable version.
 *
 * @param manifest SHA-256 of the manifest, in hexadecimal digits
 * @param digest SHA-256 of the manifest and all contents; empty only for a version that a member received with an earlier release
 * @param streamBytes length of the manifest and all contents
 * @param file for a single file, its name inside the version; empty for a directory
 * @param shared relative paths that are linked to storage outside the version
 */
public record Content(
        String manifest, String digest, long streamBytes, boolean withOwners, String file, List<String> shared) {
    public Content {
        shared = List.copyOf(shared);
    }

    public Content withShared(List<String> paths) {
        return new Content(manifest, digest, streamBytes, withOwners, file, paths);
    }

    /** The version ID that users and hooks see. */
    public String version() {
        return digest.isEmpty() ? manifest : digest;
    }
}

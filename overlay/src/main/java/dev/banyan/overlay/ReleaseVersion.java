package dev.banyan.overlay;

import java.time.Instant;

/**
 * A version of a received directory on one member.
 *
 * @param name the directory's name
 * @param version the version ID: a digest of the names, metadata and contents, as 64 hexadecimal digits. If the version
 *     was received only by nodes running the second build of 0.1.0, its ID does not cover the contents
 * @param isPresent whether this is the current version
 * @param before the ID of the version that it replaced; empty for the first version
 * @param transfer the ID of the transfer that delivered it
 * @param source the name of the node that sent it
 * @param bytes the total size of its files, in bytes
 * @param names the number of files, directories and symbolic links in it
 * @param hasOwners whether the files have the owners of the originals
 * @param since for the current version, when it arrived; for a previous version, when it was replaced
 */
public record ReleaseVersion(
        String name,
        String version,
        boolean isPresent,
        String before,
        String transfer,
        String source,
        long bytes,
        int names,
        boolean hasOwners,
        Instant since) {}

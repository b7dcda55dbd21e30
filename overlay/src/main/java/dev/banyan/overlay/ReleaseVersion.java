package dev.banyan.overlay;

import java.time.Instant;

/**
 * A version of a received directory at one member.
 *
 * @param name under which the directory is there
 * @param version its ID in 64 hexadecimal digits, which covers names, metadata and contents. The ID of a version that only older nodes
 *     have received does not cover the contents
 * @param isPresent whether the name stands for this version
 * @param before the version that it replaced; empty if it was the first
 * @param transfer that brought it
 * @param source node that sent it
 * @param bytes of all files together
 * @param names of files, directories and links in it
 * @param hasOwners whether files have the owners of the originals
 * @param since when it came; of a former version when it was replaced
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

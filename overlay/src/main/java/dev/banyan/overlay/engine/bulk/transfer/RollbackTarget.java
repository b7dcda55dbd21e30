package dev.banyan.overlay.engine.bulk.transfer;

import java.util.List;

/**
 * Identifies the directory version that a rollback restores, and lists the members from which it can be downloaded.
 *
 * @param content content ID of the version, a SHA-256 digest that, unlike the manifest's digest, also covers the
 *     contents of the files; empty if no member knows the ID
 * @param holders members that can supply the version; at most {@value #NAMES_MAX}
 * @param forNewMembers whether a member downloads the version even if its receive directory has no version of the
 *     directory
 * @param senders the nodes to which {@code forNewMembers} does not apply, because they have only sent the directory to
 *     the group; at most {@value #NAMES_MAX}
 */
public record RollbackTarget(String content, List<String> holders, boolean forNewMembers, List<String> senders) {
    /** Maximum number of names in each list. */
    public static final int NAMES_MAX = 16;

    public RollbackTarget {
        if (!content.isEmpty()) {
            DirectoryHeader.requireDigest(content);
        }
        holders = holders.stream().limit(NAMES_MAX).toList();
        senders = senders.stream().limit(NAMES_MAX).toList();
    }

    /** Whether a member that lacks the version is to download it. */
    public boolean isOfferedTo(String member, boolean hasDirectory) {
        return hasDirectory || (forNewMembers && !senders.contains(member));
    }
}

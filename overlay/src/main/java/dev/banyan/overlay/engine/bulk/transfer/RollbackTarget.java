package dev.banyan.overlay.engine.bulk.transfer;

import java.util.List;

/**
 * Identifies the directory version that a rollback restores, and lists the members that can supply it.
 *
 * @param content content ID of the version, a SHA-256 digest that, unlike the manifest's digest, also covers the
 *     contents of the files; empty if no member knows the ID
 * @param holders members that can supply the version; at most {@value #NAMES_MAX}
 * @param forNewMembers whether the version is also offered to members that have no version of this directory yet
 * @param senders nodes that have sent the directory but store no version of it. They are not offered it, despite
 *     {@code forNewMembers}; at most {@value #NAMES_MAX}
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

    /**
     * Whether a member that lacks the version must request it. {@code hasDirectory} is true if the member has another
     * version of the directory.
     */
    public boolean isOfferedTo(String member, boolean hasDirectory) {
        return hasDirectory || (forNewMembers && !senders.contains(member));
    }
}

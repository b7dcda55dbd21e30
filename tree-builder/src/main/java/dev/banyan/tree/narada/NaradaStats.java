package dev.banyan.tree.narada;

/**
 * The counters of one member of a {@link Narada} mesh since its start.
 *
 * @param malformed messages ignored because they contain an invalid value or size
 * @param outdated messages ignored because they no longer apply, such as a reply to a request that is not outstanding
 * @param beyondLimit the number of times that this member did not add another member to its member table, because the
 *     table had reached {@code member-limit}
 * @param linksAdded mesh links that this member requested and obtained
 * @param linksDropped mesh links that this member dropped
 * @param deaths members that this member declared dead
 * @param repairs links that this member requested and obtained to heal a suspected partition
 */
public record NaradaStats(
        long malformed,
        long outdated,
        long beyondLimit,
        long linksAdded,
        long linksDropped,
        long deaths,
        long repairs) {}

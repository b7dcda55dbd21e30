package dev.banyan.tree.nice;

/**
 * The counters of one {@link Nice} member since its start.
 *
 * @param malformed messages ignored because they contain an invalid value or size
 * @param outdated messages ignored because they do not match the current state
 * @param splits clusters split by this member as leader
 * @param merges attempts, including retries, to merge an undersized cluster that this member leads
 * @param transfers how often this member has handed over its leadership
 * @param takeovers how often this member has taken over from a leader that failed, or left without a successor
 *     appearing
 * @param moves moves to a cluster with a nearer leader
 * @param walks how often this member has searched the hierarchy from the top for a cluster to join
 */
public record NiceStats(
        long malformed,
        long outdated,
        long splits,
        long merges,
        long transfers,
        long takeovers,
        long moves,
        long walks) {}

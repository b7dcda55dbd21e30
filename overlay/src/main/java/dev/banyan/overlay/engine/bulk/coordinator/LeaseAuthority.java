package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.tree.protocol.TreeProtocol;
import java.time.Duration;

/**
 * Decides whether this node may grant the leases for downloads ({@link FetchLeases}), which requires that it has no parent in the tree.
 *
 * <p>A short stall of the root can split the tree, and each part would then grant its own lease for the same content. A
 * part without a majority of the members therefore waits for the split to end. The wait is limited, so that clients
 * that request content from that part are still served during a lasting network partition.
 *
 * <p>Not thread-safe. Times are monotonic.
 */
final class LeaseAuthority {
    /**
     * The minimum time without a parent before a node grants leases. Within this time, most nodes that have lost their
     * parent find another, and a node that has become the root receives the progress reports of running downloads.
     */
    private static final Duration PARENTLESS_TIME_MIN = Duration.ofSeconds(2);

    /**
     * The factor by which the wait for a split to end grows if this node is short of CPU time, because trees then take
     * longer to merge.
     */
    private static final int CPU_STARVED_FACTOR = 2;

    private final Neighbourhood neighbourhood;
    private final MemberTracker roster;
    private final long splitWaitNanos;

    private long parentlessSinceNanos = TreeProtocol.NEVER;
    /**
     * Until when {@link #CPU_STARVED_FACTOR} applies. This time extends beyond the end of a shortage of CPU time, because
     * shortages are intermittent.
     */
    private long extendedUntilNanos = Long.MIN_VALUE;

    /** @param timeout how long a node without a majority waits for a split to end; not negative */
    LeaseAuthority(Neighbourhood neighbourhood, MemberTracker roster, Duration timeout) {
        this.neighbourhood = neighbourhood;
        this.roster = roster;
        this.splitWaitNanos = timeout.toNanos();
    }

    /** Records whether this node has a parent and is short of CPU time. Call it after every input of the coordinator. */
    void update(long nowNanos) {
        parentlessSinceNanos =
                neighbourhood.hasParent() ? TreeProtocol.NEVER : Math.min(parentlessSinceNanos, nowNanos);
        if (neighbourhood.isCpuStarved) {
            extendedUntilNanos = nowNanos + CPU_STARVED_FACTOR * splitWaitNanos;
        }
    }

    /**
     * Returns whether this node may decide a claim that has been pending since {@code claimedSinceNanos}.
     *
     * @param isNewContent whether no member is known to have the content or to be downloading it. A root that is
     *     disconnected from exactly half of its members decides a claim for such content without waiting for the split
     *     to end. That is safe because the other half has no majority and grants no lease until its own wait has ended.
     */
    boolean mayDecide(boolean isNewContent, long claimedSinceNanos, long nowNanos) {
        if (nowNanos - PARENTLESS_TIME_MIN.toNanos() < parentlessSinceNanos) {
            return false;
        }
        long waitNanos = nowNanos < extendedUntilNanos ? CPU_STARVED_FACTOR * splitWaitNanos : splitWaitNanos;
        if (nowNanos - parentlessSinceNanos < waitNanos && !roster.hasMajorityAttached()) {
            return false;
        }
        if (roster.size() == 0 || nowNanos - claimedSinceNanos >= waitNanos) {
            return true;
        }
        // A node without neighbours is disconnected from all others, even if its roster does not reflect that yet.
        int disconnected = neighbourhood.peers().isEmpty() ? roster.size() - 1 : roster.disconnectedCount();
        int connected = roster.size() - disconnected;
        return connected > disconnected || (connected == disconnected && isNewContent);
    }
}

package dev.banyan.tree.attach;

import dev.banyan.tree.attach.CandidateTable.KnownPeer;
import dev.banyan.tree.latency.Coordinate;
import dev.banyan.tree.latency.Vivaldi;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Selects the peers that a search for a better parent (a look) should probe. Unmeasured round-trip times are predicted from network
 * coordinates. The predictions are deliberately low, so that an inaccurate one wastes a probe rather than hiding a better parent.
 */
record LookCandidates(AttachContext context, CandidateTable table, ParentCost cost, Vivaldi vivaldi) {
    /** The maximum number of peers that a look probes because their recent positions promise an improvement. */
    private static final int FRESH_PEERS_MAX = 8;

    /**
     * The maximum number of peers that a look probes because their positions are outdated and may have improved.
     * Without such probes, a member discovers changes elsewhere only through random probes. In simulations with members
     * in 242 cities and fan-out 4, the maximum delay is 1.08 times that of the centralized Compact Tree algorithm if a
     * look probes 6 outdated and 6 random peers, and 1.16 times with 3 of each.
     */
    private static final int STALE_PEERS_MAX = 6;

    private record RankedPeer(NodeId node, long sortKey) {}

    /**
     * Returns a limited number of peers whose cost might be below {@code boundNanos}. Attached peers with a recent
     * position come first, cheapest first; such peers are omitted if they have no free slot and were {@linkplain
     * KnownPeer#wasExplored explored} (their children were recently listed). Peers with an outdated position follow,
     * oldest first, because their position may have improved.
     *
     * @param staleNanos the age after which a position counts as outdated
     */
    List<NodeId> select(
            long boundNanos, int subtreeSize, long staleNanos, @Nullable Member root, Predicate<NodeId> isUsable) {
        List<RankedPeer> fresh = new ArrayList<>();
        List<RankedPeer> stale = new ArrayList<>();
        Position rootPosition = root == null ? null : table.position(root.id());
        for (KnownPeer known : table.all()) {
            Position position = known.position;
            if (position == null) {
                continue;
            }
            boolean isStale = context.now() - known.positionAtNanos > staleNanos;
            long delay = isStale ? optimisticDelayNanos(rootPosition, position) : position.delayNanos();
            long costNanos = cost.nanos(delay, optimisticRttNanos(known, position), subtreeSize)
                    + cost.sitePenaltyNanos(position.site());
            if (costNanos >= boundNanos || !isUsable.test(known.node)) {
                continue;
            }
            boolean mayHelp = position.accepts(Urgency.MOVE) || !known.wasExplored(context.now());
            if (isStale) {
                stale.add(new RankedPeer(known.node, known.positionAtNanos));
            } else if (mayHelp && position.attached()) {
                fresh.add(new RankedPeer(known.node, costNanos));
            }
        }
        List<NodeId> nodes = new ArrayList<>();
        addSortedUpTo(fresh, FRESH_PEERS_MAX, nodes);
        addSortedUpTo(stale, STALE_PEERS_MAX, nodes);
        return nodes;
    }

    /**
     * Whether a peer's child is worth a probe: its optimistic cost is below {@code boundNanos}, and it is not both full
     * and {@linkplain KnownPeer#wasExplored explored}.
     */
    boolean isPromising(Position parent, ChildHint hint, long boundNanos, int subtreeSize) {
        long delay = parent.delayNanos() + hint.rttNanos() / 2;
        KnownPeer child = table.get(hint.child());
        boolean mayHelp = hint.freeSlots() > 0 || child == null || !child.wasExplored(context.now());
        return mayHelp
                && cost.nanos(delay, optimisticRttNanos(hint), subtreeSize) + cost.sitePenaltyNanos(hint.site())
                        < boundNanos;
    }

    /** Returns an optimistic estimate of the direct delay from the root to the peer. */
    private long optimisticDelayNanos(@Nullable Position root, Position position) {
        return root == null ? 0 : optimisticRttNanos(root.coordinate(), position.coordinate()) / 2;
    }

    private static void addSortedUpTo(List<RankedPeer> ranked, int limit, List<NodeId> nodes) {
        ranked.sort(Comparator.comparingLong(RankedPeer::sortKey));
        for (int i = 0; i < ranked.size() && i < limit; i++) {
            nodes.add(ranked.get(i).node());
        }
    }

    private long optimisticRttNanos(KnownPeer known, Position position) {
        return known.isMeasured() ? known.rttNanos : optimisticRttNanos(position.coordinate());
    }

    /** Returns the measured round-trip time to a peer's child, or else an optimistic prediction. */
    long optimisticRttNanos(ChildHint hint) {
        KnownPeer known = table.get(hint.child());
        return known != null && known.isMeasured() ? known.rttNanos : optimisticRttNanos(hint.coordinate());
    }

    private long optimisticRttNanos(Coordinate theirs) {
        return optimisticRttNanos(vivaldi.coordinate(), theirs);
    }

    private long optimisticRttNanos(Coordinate mine, Coordinate theirs) {
        if (!vivaldi.isPlausible(mine) || !vivaldi.isPlausible(theirs)) {
            return 0;
        }
        double error = Math.max(mine.error(), theirs.error());
        return error >= 1 ? 0 : (long) ((1 - error) * mine.rttNanos(theirs));
    }
}

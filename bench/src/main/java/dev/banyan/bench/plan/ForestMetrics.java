package dev.banyan.bench.plan;

import java.math.BigDecimal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The quality of a planned {@linkplain dev.banyan.tree.forest.Forest forest}.
 *
 * @param members including the source
 * @param source the name of the source's location
 * @param limit the allowed number of children per member, over all stripes
 * @param maxChildren the most children that any member has, over all stripes
 * @param maxInteriorStripes the most stripes in which a single member, other than the source, has children
 * @param maxDelayMillis the longest delay from the source in any stripe
 * @param meanDelayToCompactTree the mean delay over all stripes and members, divided by that of the
 *     {@linkplain dev.banyan.tree.forest.CompactTree Compact Tree} whose fan-out is {@code limit}; null if all delays are zero
 * @param maxDelayToCompactTree the same ratio for the longest delay
 * @param backups the fraction of the edges that have a backup parent, ignoring the edges from the source
 * @param afterLeaves the figures after some members have left; null if no member left
 */
public record ForestMetrics(
        int members,
        String source,
        int stripes,
        int limit,
        int maxChildren,
        int maxInteriorStripes,
        BigDecimal maxDelayMillis,
        @Nullable BigDecimal meanDelayToCompactTree,
        @Nullable BigDecimal maxDelayToCompactTree,
        BigDecimal backups,
        List<StripeFigures> perStripe,
        @Nullable LeaveFigures afterLeaves) {
    public ForestMetrics {
        perStripe = List.copyOf(perStripe);
    }

    /**
     * One stripe.
     *
     * @param interior members with children, the source included
     * @param depth most hops from the source
     */
    public record StripeFigures(int interior, int depth, BigDecimal meanDelayMillis, BigDecimal maxDelayMillis) {}

    /**
     * The forest that was replanned after members had left.
     *
     * @param left the number of members that left
     * @param edges the survivors' edges to their parents, in all stripes
     * @param lostEdges the edges whose parent left
     * @param changedEdges the edges that now lead to another parent
     * @param changedShare {@code changedEdges} divided by {@code edges}
     * @param meanDelayToCompactTree relative to the Compact Tree of the survivors
     */
    public record LeaveFigures(
            int left,
            int edges,
            int lostEdges,
            int changedEdges,
            BigDecimal changedShare,
            @Nullable BigDecimal meanDelayToCompactTree,
            @Nullable BigDecimal maxDelayToCompactTree) {}
}

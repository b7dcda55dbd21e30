package dev.banyan.tree.protocol;

import java.util.Comparator;

/**
 * A member's rank in the root election. Better ranks sort first, and the best member is the root of the tree. A node
 * that accepts no incoming connections ranks below all nodes that do, whatever its preference and age.
 *
 * @param preference {@code banyan.tree.root-preference}, as adjusted by {@link #of}; larger is better
 * @param age the member's start time, or in a simulation its position in the order of starts; older members have
 *     smaller values, which are better
 * @param node breaks ties, so that the order is total
 */
public record Rank(int preference, long age, NodeId node) implements Comparable<Rank> {
    private static final Comparator<Rank> ORDER = Comparator.comparing(
                    (Rank rank) -> rank.node().isDialable())
            .thenComparingInt(Rank::preference)
            .reversed()
            .thenComparingLong(Rank::age)
            .thenComparing(Rank::node);

    /** Lowers the preference of a member with fan-out 0 below every configurable value; see {@link #of}. */
    private static final int ZERO_FAN_OUT_PENALTY = 10_000;

    /** Returns a member's rank. A member with fan-out 0 ranks below the others, unless its preference is positive. */
    public static Rank of(int preference, int fanOut, long age, NodeId node) {
        return new Rank(fanOut == 0 && preference <= 0 ? preference - ZERO_FAN_OUT_PENALTY : preference, age, node);
    }

    @Override
    public int compareTo(Rank other) {
        return ORDER.compare(this, other);
    }

    /** Whether this rank beats the other in the root election. */
    public boolean isBetterThan(Rank other) {
        return compareTo(other) < 0;
    }
}

package dev.banyan.tree.forest;

/**
 * Settings of the {@link Forest} planner.
 *
 * @param stripes the number of trees in a forest; 1..{@value #STRIPES_MAX}
 * @param improvementRounds the maximum number of optimisation rounds for a tree, each of which tries to move every
 *     member to a better parent; 0..1000
 * @param changeShare the fraction of the edges that may be changed for optimisation when a plan is derived from the
 *     previous plan; 0..1
 */
public record ForestSettings(int stripes, int improvementRounds, double changeShare) {
    /**
     * The default number of stripes. With more stripes, a failed member interrupts a smaller part of the data. However,
     * each member has children in only one stripe, so each stripe then has fewer possible parents.
     */
    public static final int DEFAULT_STRIPES = 4;

    /** The maximum number of stripes. */
    public static final int STRIPES_MAX = 64;

    private static final int ROUNDS_MAX = 1000;

    /**
     * The defaults. The time per round is quadratic in the number of members. A larger change share keeps delays
     * shorter as members join and leave, but more members change their parents.
     */
    public static final ForestSettings DEFAULTS = new ForestSettings(DEFAULT_STRIPES, 20, 0.02);

    public ForestSettings {
        if (stripes < 1 || stripes > STRIPES_MAX) {
            throw new IllegalArgumentException("stripes must be 1.." + STRIPES_MAX + ", was " + stripes);
        }
        if (improvementRounds < 0 || improvementRounds > ROUNDS_MAX) {
            throw new IllegalArgumentException(
                    "improvementRounds must be 0.." + ROUNDS_MAX + ", was " + improvementRounds);
        }
        if (!(changeShare >= 0 && changeShare <= 1)) {
            throw new IllegalArgumentException("changeShare must be 0..1, was " + changeShare);
        }
    }

    /** Returns a copy with a different number of stripes. */
    public ForestSettings withStripes(int count) {
        return new ForestSettings(count, improvementRounds, changeShare);
    }
}

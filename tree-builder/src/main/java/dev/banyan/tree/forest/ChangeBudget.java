package dev.banyan.tree.forest;

/** Limits how many members {@link StripeImprovement} may move away from the parent that they had in the previous {@link Forest}. */
final class ChangeBudget {
    private static final int UNLIMITED = Integer.MAX_VALUE;

    private final int[] parentsBefore;
    private int remaining;

    private ChangeBudget(int[] parentsBefore, int remaining) {
        this.parentsBefore = parentsBefore;
        this.remaining = remaining;
    }

    static ChangeBudget unlimited() {
        return new ChangeBudget(new int[0], UNLIMITED);
    }

    /**
     * Creates a budget relative to the given tree of the previous plan.
     *
     * @param edges the maximum number of changed edges, in addition to those that the caller has already changed
     */
    static ChangeBudget relativeTo(Stripe before, int edges) {
        return new ChangeBudget(before.parents(), edges);
    }

    /**
     * Returns the price of moving the member between two parents: 1 if it leaves its parent of the previous plan, -1 if
     * it returns to that parent, and otherwise 0.
     */
    int price(int member, int from, int to) {
        return changeCount(member, to) - changeCount(member, from);
    }

    boolean isLimited() {
        return remaining != UNLIMITED;
    }

    boolean allows(int price) {
        return price <= remaining;
    }

    void pay(int price) {
        if (isLimited()) {
            remaining -= price;
        }
    }

    /** Returns 1 if the member had a parent other than {@code parent} in the previous plan, and otherwise 0. */
    private int changeCount(int member, int parent) {
        boolean hadParent = member < parentsBefore.length && parentsBefore[member] != Forest.NONE;
        return hadParent && parentsBefore[member] != parent ? 1 : 0;
    }
}

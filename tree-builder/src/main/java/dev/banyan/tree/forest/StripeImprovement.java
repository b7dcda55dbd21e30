package dev.banyan.tree.forest;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Moves and swaps the subtrees of a stripe as long as that lowers the sum of the squared delays from the source.
 * Squaring gives the longest delays the most weight. The members farthest from the source are considered first.
 */
final class StripeImprovement {
    private static final int NONE = Forest.NONE;
    /** The minimum reduction of the sum of the squared delays, in ms². Smaller gains are rounding errors. */
    private static final double GAIN_MIN = 1e-3;

    private final Stripe stripe;
    private final ChangeBudget budget;
    private final List<Integer> possibleParents;

    /** The best change's effect on the sum of the squared delays, in ms² per changed edge; negative is a gain. */
    private double bestCost;

    private int bestMember;
    private int bestParent;
    private int bestSwapPartner;

    StripeImprovement(Stripe stripe, ChangeBudget budget) {
        this.stripe = stripe;
        this.budget = budget;
        this.possibleParents = stripe.members().stream()
                .filter(member -> stripe.room(member) > 0)
                .toList();
    }

    /**
     * Runs the improvement. The moves and swaps that use none of the {@link ChangeBudget} are applied first. The budget
     * is then spent on the moves and swaps with the highest gain per changed edge. Finally, the first step is repeated.
     *
     * @param rounds the maximum number of passes over all members in the first step, and again in the last
     */
    void run(int rounds) {
        applyFreeChanges(rounds);
        boolean improved = rounds > 0;
        while (improved && budget.isLimited() && budget.allows(1)) {
            resetBest();
            stripe.members().forEach(member -> evaluateMoves(member, true));
            improved = bestMember != NONE;
            applyBest();
        }
        applyFreeChanges(rounds);
    }

    private void applyFreeChanges(int rounds) {
        boolean improved = true;
        for (int round = 0; round < rounds && improved; round++) {
            improved = false;
            List<Integer> farthestFirst = new ArrayList<>(stripe.members());
            farthestFirst.sort(Comparator.comparingLong(member -> -stripe.delayNanos(member)));
            for (int member : farthestFirst) {
                resetBest();
                evaluateMoves(member, false);
                improved |= bestMember != NONE;
                applyBest();
            }
        }
    }

    private void resetBest() {
        bestCost = -GAIN_MIN;
        bestMember = NONE;
    }

    /**
     * Evaluates the member's moves and swaps, and records any that beats the best change so far.
     *
     * @param mayUseBudget whether the change may use some of the budget
     */
    private void evaluateMoves(int member, boolean mayUseBudget) {
        int parent = stripe.parent(member);
        for (int newParent : possibleParents) {
            if (member == stripe.source() || newParent == parent || stripe.isInSubtree(newParent, member)) {
                continue;
            }
            int changedEdges = budget.price(member, parent, newParent);
            double cost = stripe.costOfMove(member, newParent);
            if (stripe.freeSlots(newParent) > 0) {
                keepIfBest(member, newParent, NONE, cost, changedEdges, mayUseBudget);
            } else if (cost < bestCost) {
                // A swap with a child of a full parent usually increases that child's delay, so consider it only if the
                // member's move alone beats the best change so far.
                stripe.forEachChild(
                        newParent, child -> considerSwap(member, newParent, child, cost, changedEdges, mayUseBudget));
            }
        }
    }

    private void considerSwap(
            int member, int newParent, int child, double cost, int changedEdges, boolean mayUseBudget) {
        if (!stripe.isInSubtree(member, child)) {
            int parent = stripe.parent(member);
            double swapCost = cost + stripe.costOfMove(child, parent);
            keepIfBest(
                    member,
                    newParent,
                    child,
                    swapCost,
                    changedEdges + budget.price(child, newParent, parent),
                    mayUseBudget);
        }
    }

    private void keepIfBest(
            int member, int parent, int swapPartner, double cost, int changedEdges, boolean mayUseBudget) {
        double costPerEdge = cost / Math.max(1, changedEdges);
        if (costPerEdge < bestCost && (mayUseBudget ? budget.allows(changedEdges) : changedEdges <= 0)) {
            bestCost = costPerEdge;
            bestMember = member;
            bestParent = parent;
            bestSwapPartner = swapPartner;
        }
    }

    private void applyBest() {
        if (bestMember == NONE) {
            return;
        }
        int parent = stripe.parent(bestMember);
        int changedEdges = budget.price(bestMember, parent, bestParent);
        stripe.detach(bestMember);
        if (bestSwapPartner != NONE) {
            changedEdges += budget.price(bestSwapPartner, bestParent, parent);
            stripe.detach(bestSwapPartner);
            stripe.attach(bestSwapPartner, parent);
        }
        stripe.attach(bestMember, bestParent);
        budget.pay(changedEdges);
    }
}

package dev.banyan.tree.forest;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Attaches the pieces (detached subtrees) of a {@link Stripe} to the source's tree, greedily, by lowest delay from the source. Pieces with
 * free slots are attached in a first phase and the others in a second, so that the tree does not run out of slots early.
 *
 * <p>The best parent and the delay of each piece are cached. Once that parent is full, the cached delay is only a lower
 * bound, and is recomputed only when it is the lowest of all.
 */
final class StripeGrowth {
    private static final int NONE = Forest.NONE;

    private final Stripe stripe;
    /** The roots of the pieces to attach in the current phase, unordered. */
    private final List<Integer> unattached = new ArrayList<>();

    private final List<Integer> secondPhase = new ArrayList<>();
    /** The members of the source's tree that have a free slot. Members that have become full are removed lazily. */
    private List<Integer> withRoom = new ArrayList<>();

    // Both indexed by the root of an unattached piece.
    private final long[] bestDelayNanos;
    private final int[] bestParent;

    StripeGrowth(Stripe stripe, int indexBound) {
        this.stripe = stripe;
        bestDelayNanos = new long[indexBound];
        bestParent = new int[indexBound];
    }

    void attach(List<Integer> tops) {
        for (int top : tops) {
            (freeSlotsInSubtree(top) > 0 ? unattached : secondPhase).add(top);
        }
        Arrays.fill(bestDelayNanos, Long.MAX_VALUE);
        Arrays.fill(bestParent, NONE);
        offerAsParents(stripe.source());
        attachRemaining();
        unattached.addAll(secondPhase);
        unattached.forEach(this::chooseParentAgain);
        attachRemaining();
    }

    private int freeSlotsInSubtree(int top) {
        int[] spare = new int[1];
        stripe.forEachInSubtree(top, member -> spare[0] += stripe.freeSlots(member));
        return spare[0];
    }

    private void attachRemaining() {
        while (!unattached.isEmpty()) {
            int index = indexOfLowestDelay();
            int top = unattached.get(index);
            if (bestParent[top] == NONE) {
                makeRoom(top);
            } else if (stripe.freeSlots(bestParent[top]) <= 0) {
                chooseParentAgain(top);
            } else {
                unattached.set(index, unattached.getLast());
                unattached.removeLast();
                stripe.attach(top, bestParent[top]);
                offerAsParents(top);
            }
        }
    }

    private int indexOfLowestDelay() {
        int first = 0;
        for (int index = 1; index < unattached.size(); index++) {
            int top = unattached.get(index);
            int best = unattached.get(first);
            if (bestDelayNanos[top] < bestDelayNanos[best]
                    || (bestDelayNanos[top] == bestDelayNanos[best] && top < best)) {
                first = index;
            }
        }
        return first;
    }

    /** Offers the members of a newly attached piece as parents to the unattached pieces. */
    private void offerAsParents(int top) {
        stripe.forEachInSubtree(top, member -> {
            if (stripe.freeSlots(member) > 0) {
                withRoom.add(member);
                unattached.forEach(other -> considerParent(other, member));
            }
        });
    }

    private void chooseParentAgain(int top) {
        withRoom = new ArrayList<>(
                withRoom.stream().filter(member -> stripe.freeSlots(member) > 0).toList());
        bestDelayNanos[top] = Long.MAX_VALUE;
        bestParent[top] = NONE;
        withRoom.forEach(member -> considerParent(top, member));
    }

    private void considerParent(int top, int parent) {
        long reached = stripe.delayViaNanos(top, parent);
        if (reached < bestDelayNanos[top] || (reached == bestDelayNanos[top] && parent < bestParent[top])) {
            bestDelayNanos[top] = reached;
            bestParent[top] = parent;
        }
    }

    /**
     * Frees a slot when all attached members are full: a leaf yields its position to a piece with free slots, and is
     * reattached in the second phase. The piece gets the lowest possible delay, so that it is attached next.
     */
    private void makeRoom(int top) {
        int best = NONE;
        for (int member : stripe.members()) {
            boolean leaf = member != stripe.source()
                    && stripe.childCount(member) == 0
                    && stripe.isInSubtree(member, stripe.source());
            if (leaf
                    && (best == NONE
                            || stripe.delayViaNanos(top, stripe.parent(member))
                                    < stripe.delayViaNanos(top, stripe.parent(best)))) {
                best = member;
            }
        }
        if (best == NONE || freeSlotsInSubtree(top) <= 0) {
            throw new IllegalStateException("no room for member " + top + " although the room was counted before");
        }
        int parent = stripe.parent(best);
        stripe.detach(best);
        secondPhase.add(best);
        bestParent[top] = parent;
        bestDelayNanos[top] = Long.MIN_VALUE;
    }
}

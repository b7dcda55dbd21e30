package dev.banyan.tree.forest;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Attaches the detached pieces (subtrees) of a {@link Stripe} to the source's tree, greedily, by lowest delay from the
 * source. Pieces with free slots are attached in a first phase and the others in a second, so that the tree does not
 * run out of slots early.
 *
 * <p>The best parent and the delay of each piece are cached. Once that parent is full, the cached delay is still a
 * lower bound, so it is not recomputed until it is the lowest of all pieces' delays.
 */
final class StripeGrowth {
    private static final int NONE = Forest.NONE;

    private final Stripe stripe;
    /** The roots of the pieces to attach in the current phase, unordered. */
    private final List<Integer> unattached = new ArrayList<>();

    private final List<Integer> secondPhase = new ArrayList<>();
    /** The members of the source's tree that have a free slot. Members that have become full are removed lazily. */
    private List<Integer> availableParents = new ArrayList<>();

    // Both indexed by the root of an unattached piece.
    private final long[] bestDelayNanos;
    private final int[] bestParent;

    StripeGrowth(Stripe stripe, int memberIndexBound) {
        this.stripe = stripe;
        bestDelayNanos = new long[memberIndexBound];
        bestParent = new int[memberIndexBound];
    }

    void attach(List<Integer> pieceRoots) {
        for (int pieceRoot : pieceRoots) {
            (freeSlotsInSubtree(pieceRoot) > 0 ? unattached : secondPhase).add(pieceRoot);
        }
        Arrays.fill(bestDelayNanos, Long.MAX_VALUE);
        Arrays.fill(bestParent, NONE);
        offerAsParents(stripe.source());
        attachRemaining();
        unattached.addAll(secondPhase);
        unattached.forEach(this::chooseParentAgain);
        attachRemaining();
    }

    private int freeSlotsInSubtree(int pieceRoot) {
        int[] freeSlots = new int[1];
        stripe.forEachInSubtree(pieceRoot, member -> freeSlots[0] += stripe.freeSlots(member));
        return freeSlots[0];
    }

    private void attachRemaining() {
        while (!unattached.isEmpty()) {
            int index = indexOfLowestDelay();
            int pieceRoot = unattached.get(index);
            if (bestParent[pieceRoot] == NONE) {
                makeRoom(pieceRoot);
            } else if (stripe.freeSlots(bestParent[pieceRoot]) <= 0) {
                chooseParentAgain(pieceRoot);
            } else {
                unattached.set(index, unattached.getLast());
                unattached.removeLast();
                stripe.attach(pieceRoot, bestParent[pieceRoot]);
                offerAsParents(pieceRoot);
            }
        }
    }

    private int indexOfLowestDelay() {
        int lowestIndex = 0;
        for (int index = 1; index < unattached.size(); index++) {
            int pieceRoot = unattached.get(index);
            int lowestRoot = unattached.get(lowestIndex);
            if (bestDelayNanos[pieceRoot] < bestDelayNanos[lowestRoot]
                    || (bestDelayNanos[pieceRoot] == bestDelayNanos[lowestRoot] && pieceRoot < lowestRoot)) {
                lowestIndex = index;
            }
        }
        return lowestIndex;
    }

    /** Offers the members of a newly attached piece as parents to the unattached pieces. */
    private void offerAsParents(int pieceRoot) {
        stripe.forEachInSubtree(pieceRoot, member -> {
            if (stripe.freeSlots(member) > 0) {
                availableParents.add(member);
                unattached.forEach(other -> considerParent(other, member));
            }
        });
    }

    private void chooseParentAgain(int pieceRoot) {
        availableParents = new ArrayList<>(availableParents.stream()
                .filter(member -> stripe.freeSlots(member) > 0)
                .toList());
        bestDelayNanos[pieceRoot] = Long.MAX_VALUE;
        bestParent[pieceRoot] = NONE;
        availableParents.forEach(member -> considerParent(pieceRoot, member));
    }

    private void considerParent(int pieceRoot, int parent) {
        long delayFromSource = stripe.delayViaNanos(pieceRoot, parent);
        if (delayFromSource < bestDelayNanos[pieceRoot]
                || (delayFromSource == bestDelayNanos[pieceRoot] && parent < bestParent[pieceRoot])) {
            bestDelayNanos[pieceRoot] = delayFromSource;
            bestParent[pieceRoot] = parent;
        }
    }

    /**
     * Frees a slot when all attached members are full: a leaf yields its position to a piece with free slots, and is
     * reattached in the second phase. The piece's cached delay is set to the minimum, so that it is attached next.
     */
    private void makeRoom(int pieceRoot) {
        int bestLeaf = NONE;
        for (int member : stripe.members()) {
            boolean isAttachedLeaf = member != stripe.source()
                    && stripe.childCount(member) == 0
                    && stripe.isInSubtree(member, stripe.source());
            if (isAttachedLeaf
                    && (bestLeaf == NONE
                            || stripe.delayViaNanos(pieceRoot, stripe.parent(member))
                                    < stripe.delayViaNanos(pieceRoot, stripe.parent(bestLeaf)))) {
                bestLeaf = member;
            }
        }
        if (bestLeaf == NONE || freeSlotsInSubtree(pieceRoot) <= 0) {
            throw new IllegalStateException(
                    "no room for member " + pieceRoot + " although the room was counted before");
        }
        int parent = stripe.parent(bestLeaf);
        stripe.detach(bestLeaf);
        secondPhase.add(bestLeaf);
        bestParent[pieceRoot] = parent;
        bestDelayNanos[pieceRoot] = Long.MIN_VALUE;
    }
}

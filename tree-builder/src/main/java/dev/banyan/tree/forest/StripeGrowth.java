package dev.banyan.tree.forest;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Attaches the pieces (detached subtrees) of a {@link Stripe} to the source's tree, greedily, by lowest delay from the source. Pieces with
 * free slots are attached in a first phase and the others in a second, so that the tree does not run out of slots early.
 *
 * <p>The best parent and the delay of each piece are cached. Once that parent is full, the cached delay is only a lower
 * bound, and is recomputed when the piece is next in line.
 */
final class StripeGrowth {
    private static final int NONE = Forest.NONE;

    private final Stripe stripe;
    /** The roots of the pieces to attach in the current phase, unordered. */
    private final List<Integer> outside = new ArrayList<>();

    private final List<Integer> secondPhase = new ArrayList<>();
    /** The members of the source's tree that have a free slot. Members that have become full are removed lazily. */
    private List<Integer> withRoom = new ArrayList<>();

    private final long[] soonestNanos;
    private final int[] via;

    StripeGrowth(Stripe stripe, int indexBound) {
        this.stripe = stripe;
        soonestNanos = new long[indexBound];
        via = new int[indexBound];
    }

    void attach(List<Integer> tops) {
        for (int top : tops) {
            (spareWithin(top) > 0 ? outside : secondPhase).add(top);
        }
        Arrays.fill(soonestNanos, Long.MAX_VALUE);
        Arrays.fill(via, NONE);
        offer(stripe.source());
        attachOutside();
        outside.addAll(secondPhase);
        outside.forEach(this::chooseParentAgain);
        attachOutside();
    }

    private int spareWithin(int top) {
        int[] spare = new int[1];
        stripe.forEachWithin(top, member -> spare[0] += stripe.spare(member));
        return spare[0];
    }

    private void attachOutside() {
        while (!outside.isEmpty()) {
            int index = soonestIndex();
            int top = outside.get(index);
            if (via[top] == NONE) {
                makeRoom(top);
            } else if (stripe.spare(via[top]) <= 0) {
                chooseParentAgain(top);
            } else {
                outside.set(index, outside.get(outside.size() - 1));
                outside.remove(outside.size() - 1);
                stripe.attach(top, via[top]);
                offer(top);
            }
        }
    }

    private int soonestIndex() {
        int first = 0;
        for (int index = 1; index < outside.size(); index++) {
            int top = outside.get(index);
            int best = outside.get(first);
            if (soonestNanos[top] < soonestNanos[best] || (soonestNanos[top] == soonestNanos[best] && top < best)) {
                first = index;
            }
        }
        return first;
    }

    /** Offers the members of a newly attached piece as parents to the unattached pieces. */
    private void offer(int top) {
        stripe.forEachWithin(top, member -> {
            if (stripe.spare(member) > 0) {
                withRoom.add(member);
                outside.forEach(other -> consider(other, member));
            }
        });
    }

    private void chooseParentAgain(int top) {
        withRoom = new ArrayList<>(
                withRoom.stream().filter(member -> stripe.spare(member) > 0).toList());
        soonestNanos[top] = Long.MAX_VALUE;
        via[top] = NONE;
        withRoom.forEach(member -> consider(top, member));
    }

    private void consider(int top, int parent) {
        long reached = stripe.reachedNanos(top, parent);
        if (reached < soonestNanos[top] || (reached == soonestNanos[top] && parent < via[top])) {
            soonestNanos[top] = reached;
            via[top] = parent;
        }
    }

    /**
     * Frees a slot when all attached members are full: a leaf yields its position to a piece with free slots, and is
     * reattached later.
     */
    private void makeRoom(int top) {
        int best = NONE;
        for (int member : stripe.members()) {
            boolean leaf = member != stripe.source()
                    && stripe.childCount(member) == 0
                    && stripe.isWithin(member, stripe.source());
            if (leaf
                    && (best == NONE
                            || stripe.reachedNanos(top, stripe.parent(member))
                                    < stripe.reachedNanos(top, stripe.parent(best)))) {
                best = member;
            }
        }
        if (best == NONE || spareWithin(top) <= 0) {
            throw new IllegalStateException("no room for member " + top + " although the room was counted before");
        }
        int parent = stripe.parent(best);
        stripe.detach(best);
        secondPhase.add(best);
        via[top] = parent;
        soonestNanos[top] = Long.MIN_VALUE;
    }
}

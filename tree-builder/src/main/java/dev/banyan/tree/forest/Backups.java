package dev.banyan.tree.forest;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * Chooses, for each member of a {@link Stripe}, the backup that adopts it if its parent fails. Siblings lose their parent together, so
 * they compete for the free slots, including the one that the failure frees at the grandparent. Siblings with larger
 * subtrees choose first. If no candidate has a free slot, the child limits are ignored.
 */
final class Backups {
    private static final int NONE = Forest.NONE;

    private final Stripe stripe;
    private final List<Integer> possibleParents;
    private final int[] backups;
    private final boolean[] isCutOff;
    private final int[] promisedSlots;

    Backups(Stripe stripe) {
        this.stripe = stripe;
        this.possibleParents = stripe.members().stream()
                .filter(member -> stripe.room(member) > 0)
                .toList();
        int indexCount = stripe.parents().length;
        backups = new int[indexCount];
        isCutOff = new boolean[indexCount];
        promisedSlots = new int[indexCount];
    }

    /** Returns the backup parents, indexed by member; {@link Forest#NONE} for a member without a backup. */
    int[] choose() {
        Arrays.fill(backups, NONE);
        for (int parent : possibleParents) {
            if (stripe.childCount(parent) > 0) {
                chooseForChildrenOf(parent);
            }
        }
        return backups;
    }

    private void chooseForChildrenOf(int parent) {
        boolean isSource = parent == stripe.source();
        List<Integer> children = new ArrayList<>(stripe.children(parent));
        children.sort(Comparator.<Integer>comparingInt(child -> -stripe.subtreeSize(child))
                .thenComparing(Comparator.naturalOrder()));
        if (!isSource) {
            stripe.forEachInSubtree(parent, member -> isCutOff[member] = true);
            promisedSlots[stripe.parent(parent)]--;
        }
        for (int child : children) {
            int backup = bestBackup(parent, child, true);
            if (backup == NONE) {
                backup = bestBackup(parent, child, false);
            }
            backups[child] = backup;
            if (backup != NONE) {
                promisedSlots[backup]++;
            }
        }
        Arrays.fill(promisedSlots, 0);
        if (!isSource) {
            stripe.forEachInSubtree(parent, member -> isCutOff[member] = false);
        }
    }

    private int bestBackup(int parent, int child, boolean needsFreeSlot) {
        int bestBackup = NONE;
        for (int candidate : possibleParents) {
            boolean survives = candidate != parent && !isCutOff[candidate] && !stripe.isInSubtree(candidate, child);
            boolean fits = !needsFreeSlot || stripe.freeSlots(candidate) - promisedSlots[candidate] > 0;
            if (survives
                    && fits
                    && (bestBackup == NONE
                            || stripe.delayViaNanos(child, candidate) < stripe.delayViaNanos(child, bestBackup))) {
                bestBackup = candidate;
            }
        }
        return bestBackup;
    }
}

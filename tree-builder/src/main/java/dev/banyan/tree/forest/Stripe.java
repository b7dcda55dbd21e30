package dev.banyan.tree.forest;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntConsumer;

/**
 * One tree of a {@link Forest}, with each member's delay from the source. Within a detached subtree, only the differences
 * between these delays are meaningful. The size and the sum of delays of every subtree are maintained, so that
 * {@link #costOfMove} takes constant time.
 */
final class Stripe {
    private static final int NONE = Forest.NONE;
    /** One minute. No network path is that slow, so a larger delay indicates a wrong unit. */
    private static final long DELAY_NANOS_MAX = 60_000_000_000L;

    private static final double NANOS_PER_MILLI = 1e6;

    private final DelayFunction delays;
    private final int source;
    private final List<Integer> members;
    private final int[] rooms;
    private final int[] parents;
    private final int[] firstChildren;
    private final int[] nextSiblings;
    private final int[] previousSiblings;
    private final int[] childCounts;
    private final int[] subtreeSizes;
    private final long[] delayNanos;
    private final double[] subtreeDelaySumMillis;

    /** Creates a stripe without edges. Takes ownership of {@code rooms}, each member's child limit in this stripe. */
    Stripe(DelayFunction delays, ForestRoster roster, int[] rooms) {
        int bound = roster.indexBound();
        this.delays = delays;
        this.source = roster.source();
        this.members = roster.members();
        this.rooms = rooms;
        parents = filledWithNone(bound);
        firstChildren = filledWithNone(bound);
        nextSiblings = filledWithNone(bound);
        previousSiblings = filledWithNone(bound);
        childCounts = new int[bound];
        subtreeSizes = new int[bound];
        Arrays.fill(subtreeSizes, 1);
        delayNanos = new long[bound];
        subtreeDelaySumMillis = new double[bound];
    }

    private static int[] filledWithNone(int bound) {
        int[] links = new int[bound];
        Arrays.fill(links, NONE);
        return links;
    }

    /** Returns the delay between two members, after checking its range. */
    static long checkedDelay(DelayFunction delays, int from, int to) {
        long delay = delays.oneWayNanos(from, to);
        if (delay < 0 || delay > DELAY_NANOS_MAX) {
            throw new IllegalArgumentException(
                    "the delay from " + from + " to " + to + " must be 0.." + DELAY_NANOS_MAX + " ns, was " + delay);
        }
        return delay;
    }

    int source() {
        return source;
    }

    /** Returns the members in ascending order. */
    List<Integer> members() {
        return members;
    }

    int parent(int member) {
        return parents[member];
    }

    int[] parents() {
        return parents.clone();
    }

    long delayNanos(int member) {
        return delayNanos[member];
    }

    int childCount(int member) {
        return childCounts[member];
    }

    int room(int member) {
        return rooms[member];
    }

    int freeSlots(int member) {
        return rooms[member] - childCounts[member];
    }

    int subtreeSize(int member) {
        return subtreeSizes[member];
    }

    int hops(int member) {
        int hops = 0;
        for (int at = member; parents[at] != NONE; at = parents[at]) {
            hops++;
        }
        return hops;
    }

    /** Returns the delay from the source that the member would have below the given parent. */
    long delayViaNanos(int member, int parent) {
        return delayNanos[parent] + checkedDelay(delays, parent, member);
    }

    boolean isInSubtree(int member, int subtreeRoot) {
        if (subtreeSizes[subtreeRoot] == 1) {
            return member == subtreeRoot;
        }
        int at = member;
        while (at != NONE && at != subtreeRoot) {
            at = parents[at];
        }
        return at == subtreeRoot;
    }

    /** Returns how much moving the member below {@code parent} would change the sum of its subtree's squared delays, in ms². */
    double costOfMove(int member, int parent) {
        double shift = (delayViaNanos(member, parent) - delayNanos[member]) / NANOS_PER_MILLI;
        return shift * (2 * subtreeDelaySumMillis[member] + subtreeSizes[member] * shift);
    }

    void forEachChild(int member, IntConsumer visitor) {
        for (int child = firstChildren[member]; child != NONE; child = nextSiblings[child]) {
            visitor.accept(child);
        }
    }

    List<Integer> children(int member) {
        List<Integer> children = new ArrayList<>(childCounts[member]);
        forEachChild(member, children::add);
        return children;
    }

    /** Visits the subtree of {@code subtreeRoot} in pre-order. */
    void forEachInSubtree(int subtreeRoot, IntConsumer visitor) {
        int at = subtreeRoot;
        while (at != NONE) {
            visitor.accept(at);
            at = firstChildren[at] != NONE ? firstChildren[at] : nextAfterSubtree(at, subtreeRoot);
        }
    }

    private int nextAfterSubtree(int member, int subtreeRoot) {
        int at = member;
        while (at != subtreeRoot && nextSiblings[at] == NONE) {
            at = parents[at];
        }
        return at == subtreeRoot ? NONE : nextSiblings[at];
    }

    void attach(int member, int parent) {
        long shift = delayViaNanos(member, parent) - delayNanos[member];
        forEachInSubtree(member, below -> {
            delayNanos[below] += shift;
            subtreeDelaySumMillis[below] += shift / NANOS_PER_MILLI * subtreeSizes[below];
        });
        parents[member] = parent;
        childCounts[parent]++;
        int sibling = firstChildren[parent];
        nextSiblings[member] = sibling;
        if (sibling != NONE) {
            previousSiblings[sibling] = member;
        }
        firstChildren[parent] = member;
        addToAncestors(member, 1);
    }

    void detach(int member) {
        addToAncestors(member, -1);
        int before = previousSiblings[member];
        int after = nextSiblings[member];
        if (before == NONE) {
            firstChildren[parents[member]] = after;
        } else {
            nextSiblings[before] = after;
        }
        if (after != NONE) {
            previousSiblings[after] = before;
        }
        previousSiblings[member] = NONE;
        nextSiblings[member] = NONE;
        childCounts[parents[member]]--;
        parents[member] = NONE;
    }

    private void addToAncestors(int member, int sign) {
        for (int above = parents[member]; above != NONE; above = parents[above]) {
            subtreeSizes[above] += sign * subtreeSizes[member];
            subtreeDelaySumMillis[above] += sign * subtreeDelaySumMillis[member];
        }
    }

    /**
     * Copies each edge of this tree's previous plan whose ends are both still members and whose parent has room for the
     * child. Children with larger subtrees take precedence.
     *
     * @return the members left without a parent, except the source
     */
    List<Integer> copyEdgesFrom(Stripe before) {
        List<Integer> detachedRoots = new ArrayList<>();
        boolean[] isMember = new boolean[parents.length];
        members.forEach(member -> isMember[member] = true);
        List<Integer> largestFirst = new ArrayList<>(members);
        largestFirst.sort(Comparator.comparingInt(member -> -before.subtreeSizeOrZero(member)));
        for (int member : largestFirst) {
            int parent = before.parentOrNone(member);
            if (parent != NONE && parent < isMember.length && isMember[parent] && freeSlots(parent) > 0) {
                attach(member, parent);
            } else if (member != source) {
                detachedRoots.add(member);
            }
        }
        return detachedRoots;
    }

    private int parentOrNone(int member) {
        return member < parents.length ? parents[member] : NONE;
    }

    private int subtreeSizeOrZero(int member) {
        return member < parents.length ? subtreeSizes[member] : 0;
    }

    /** Attaches the detached subtrees with the given roots to the source's tree. */
    void attachAll(List<Integer> detachedRoots) {
        new StripeGrowth(this, delayNanos.length).attach(detachedRoots);
    }
}

package dev.banyan.tree.forest;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The members of a {@link Forest} and their child limits. A member is identified by its index in the {@link
 * DelayFunction}; the index of a departed member remains as a gap. Immutable.
 *
 * @param source the sending member, which may have children in every stripe (tree) of the forest
 * @param childLimits for each member, including the source, the maximum number of children across all stripes; not
 *     negative
 */
public record ForestRoster(int source, SortedMap<Integer, Integer> childLimits) {
    /** The maximum number of members. */
    public static final int MEMBERS_MAX = 100_000;
    /** The maximum index of a member, which bounds the arrays of a {@link Forest}. */
    public static final int INDEX_MAX = 1_000_000;

    public ForestRoster {
        childLimits = Collections.unmodifiableSortedMap(new TreeMap<>(childLimits));
        if (childLimits.size() > MEMBERS_MAX) {
            throw new IllegalArgumentException(
                    "a forest can have at most " + MEMBERS_MAX + " members, was given " + childLimits.size());
        }
        if (!childLimits.containsKey(source)) {
            throw new IllegalArgumentException("the source " + source + " must be one of the " + childLimits.size()
                    + " members; add it with its child limit");
        }
        childLimits.forEach((member, limit) -> {
            if (member < 0 || member > INDEX_MAX) {
                throw new IllegalArgumentException("members must be 0.." + INDEX_MAX + ", was " + member);
            }
            if (limit < 0) {
                throw new IllegalArgumentException(
                        "the child limit of member " + member + " must not be negative, was " + limit);
            }
        });
    }

    /**
     * Members 0 to {@code members - 1}, all with the same limit.
     *
     * @throws IllegalArgumentException naming the argument that is out of range
     */
    public static ForestRoster uniform(int members, int source, int childLimit) {
        if (members < 1 || members > MEMBERS_MAX) {
            throw new IllegalArgumentException("members must be 1.." + MEMBERS_MAX + ", was " + members);
        }
        TreeMap<Integer, Integer> limits = new TreeMap<>();
        for (int member = 0; member < members; member++) {
            limits.put(member, childLimit);
        }
        return new ForestRoster(source, limits);
    }

    /** Returns this roster without the given members, which must not include the source. */
    public ForestRoster without(Collection<Integer> leavers) {
        TreeMap<Integer, Integer> limits = new TreeMap<>(childLimits);
        leavers.forEach(limits::remove);
        return new ForestRoster(source, limits);
    }

    /** Returns the number of members, including the source. */
    public int size() {
        return childLimits.size();
    }

    /** All members, in ascending order. */
    public List<Integer> members() {
        return List.copyOf(childLimits.keySet());
    }

    /** Whether the index belongs to a member. */
    public boolean contains(int member) {
        return childLimits.containsKey(member);
    }

    /** Returns a member's maximum number of children across all stripes; 0 for a non-member. */
    public int childLimitOf(int member) {
        return childLimits.getOrDefault(member, 0);
    }

    /** One more than the largest index. */
    int indexBound() {
        return childLimits.lastKey() + 1;
    }
}

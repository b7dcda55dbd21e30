package dev.banyan.tree.forest;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Several trees, called stripes, that each carry a part of the data from one source to all members. Each member except the source has
 * children in only one stripe, its home, so its failure breaks only that stripe, and its child limit bounds its total
 * upload. Where possible, a member also has a backup parent in each stripe.
 *
 * <p>Planning first assigns the homes, spreading nearby members over different stripes. Each stripe then grows like a
 * {@link CompactTree}, attaching members with free slots first. Finally, subtrees are moved and swapped as long as that
 * lowers the sum of the squared delays from the source, which keeps both the mean and the maximum delay low. Planning
 * is deterministic; ties go to the lower index. Immutable.
 */
public final class Forest {
    /** Stands for no member or no stripe: the parent of the source, a missing backup, or a missing home. */
    public static final int NONE = -1;

    private final ForestRoster roster;
    private final int[] homes;
    private final List<Stripe> stripes;
    private final List<int[]> backups;

    /** Takes ownership of its arguments. */
    private Forest(ForestRoster roster, int[] homes, List<Stripe> stripes) {
        this.roster = roster;
        this.homes = homes;
        this.stripes = List.copyOf(stripes);
        this.backups = stripes.stream().map(s -> new Backups(s).choose()).toList();
    }

    /**
     * Plans from scratch. For n members this takes about n² delay lookups per stripe and improvement round, and O(n)
     * memory per stripe.
     *
     * @throws IllegalArgumentException if the child limits are too low to reach all members in all stripes, or a delay
     *     is negative or longer than a minute
     */
    public static Forest plan(DelayFunction delays, ForestRoster roster, ForestSettings settings) {
        int[] homes = new Homes(roster, settings.stripes()).assign(delays);
        List<Stripe> stripes = new ArrayList<>();
        for (int s = 0; s < settings.stripes(); s++) {
            Stripe stripe = new Stripe(delays, roster, childLimitsIn(roster, settings.stripes(), homes, s));
            stripe.attachAll(roster.members().stream()
                    .filter(member -> member != roster.source())
                    .toList());
            new StripeImprovement(stripe, ChangeBudget.unlimited()).run(settings.improvementRounds());
            stripes.add(stripe);
        }
        return new Forest(roster, homes, stripes);
    }

    /**
     * Plans incrementally for a changed roster, like {@link #tryReplan}, or from scratch if that is impossible.
     *
     * @param delays must cover the members of both rosters
     * @param newRoster the new roster, which must have the same source
     * @throws IllegalArgumentException as for {@link #plan}, and if the source has changed
     */
    public Forest replan(DelayFunction delays, ForestRoster newRoster, ForestSettings settings) {
        return tryReplan(delays, newRoster, settings).orElseGet(() -> plan(delays, newRoster, settings));
    }

    /**
     * Plans incrementally for a changed roster. At most the fraction {@link ForestSettings#changeShare} of the edges is
     * changed for optimisation. Further edges change if a member has left or a child limit was lowered. If a stripe
     * runs out of free slots while it grows, a leaf also yields its position to an unattached subtree that has free
     * slots, and is reattached later.
     *
     * @return empty if the number of stripes has changed, or if a stripe would have too few slots even after members
     *     without children have been assigned other homes
     * @throws IllegalArgumentException as for {@link #replan}
     */
    public Optional<Forest> tryReplan(DelayFunction delays, ForestRoster newRoster, ForestSettings settings) {
        if (newRoster.source() != roster.source()) {
            throw new IllegalArgumentException("the source of a forest cannot change from " + roster.source() + " to "
                    + newRoster.source() + "; plan a new forest instead");
        }
        Homes assigner = new Homes(newRoster, settings.stripes());
        Optional<int[]> reassignedHomes =
                settings.stripes() == stripes.size() ? assigner.reassign(this) : Optional.empty();
        if (reassignedHomes.isEmpty()) {
            return Optional.empty();
        }
        int[] newHomes = reassignedHomes.get();
        int edges = settings.stripes() * (newRoster.size() - 1);
        int changesPerStripe = (int) (settings.changeShare() * edges) / settings.stripes();
        List<Stripe> planned = new ArrayList<>();
        for (int s = 0; s < settings.stripes(); s++) {
            Stripe before = stripes.get(s);
            Stripe stripe = new Stripe(delays, newRoster, childLimitsIn(newRoster, settings.stripes(), newHomes, s));
            stripe.attachAll(stripe.copyEdgesFrom(before));
            new StripeImprovement(stripe, ChangeBudget.relativeTo(before, changesPerStripe))
                    .run(settings.improvementRounds());
            planned.add(stripe);
        }
        return Optional.of(new Forest(newRoster, newHomes, planned));
    }

    private static int[] childLimitsIn(ForestRoster roster, int stripeCount, int[] homes, int stripe) {
        int[] childLimits = new int[roster.indexBound()];
        roster.childLimits().forEach((member, limit) -> {
            if (homes[member] == stripe) {
                childLimits[member] = limit;
            }
        });
        childLimits[roster.source()] = Homes.sourceSlots(roster, stripeCount, stripe);
        return childLimits;
    }

    /** Returns the members and their child limits. */
    public ForestRoster roster() {
        return roster;
    }

    /** Returns the number of stripes. */
    public int stripeCount() {
        return stripes.size();
    }

    /** The parent of a member in a stripe; {@link #NONE} for the source. */
    public int parent(int stripe, int member) {
        requireMember(member);
        return stripes.get(stripe).parent(member);
    }

    /**
     * Returns the member's backup parent in the stripe. The backup is the candidate that gives the member the lowest
     * delay, and candidates with a free slot are preferred. A candidate must be allowed to have children in this
     * stripe, and must be outside the subtree of the member's parent. If that parent is the source, whose subtree
     * contains everyone, a candidate must instead be outside the member's own subtree and must not be the source.
     * Returns {@link #NONE} if there is no candidate, as for the source and for an only child of the source.
     */
    public int backup(int stripe, int member) {
        requireMember(member);
        return backups.get(stripe)[member];
    }

    /** The delay from the source along the stripe, in nanoseconds; 0 at the source. */
    public long delayNanos(int stripe, int member) {
        requireMember(member);
        return stripes.get(stripe).delayNanos(member);
    }

    /** Returns the number of children that the member has in the stripe. */
    public int childCount(int stripe, int member) {
        requireMember(member);
        return stripes.get(stripe).childCount(member);
    }

    /** Returns the member's child limit in its home stripe, and 0 elsewhere. The source's limit is divided among all stripes. */
    public int room(int stripe, int member) {
        requireMember(member);
        return stripes.get(stripe).room(member);
    }

    /** Returns the member's home; {@link #NONE} if it has none, and for the source. */
    public int home(int member) {
        requireMember(member);
        return homes[member];
    }

    /** The mean delay from the source to all other members in a stripe, in nanoseconds; 0 if there are none. */
    public double meanDelayNanos(int stripe) {
        return members()
                        .mapToDouble(member -> stripes.get(stripe).delayNanos(member))
                        .sum()
                / Math.max(1, roster.size() - 1);
    }

    /** The longest delay from the source in a stripe, in nanoseconds; 0 if the source is the only member. */
    public long maxDelayNanos(int stripe) {
        return members()
                .mapToLong(member -> stripes.get(stripe).delayNanos(member))
                .max()
                .orElse(0);
    }

    /** Returns the number of members with children in a stripe, including the source. */
    public int interiorCount(int stripe) {
        return (int) members()
                .filter(member -> stripes.get(stripe).childCount(member) > 0)
                .count();
    }

    /** Returns the maximum number of hops from the source to a member in a stripe. */
    public int depth(int stripe) {
        return members().map(member -> stripes.get(stripe).hops(member)).max().orElse(0);
    }

    /** Returns the number of (stripe, member) pairs that exist in both forests with different parents. */
    public int countChangedEdges(Forest before) {
        int changed = 0;
        for (int s = 0; s < Math.min(stripeCount(), before.stripeCount()); s++) {
            for (int member : roster.members()) {
                if (before.roster.contains(member) && parent(s, member) != before.parent(s, member)) {
                    changed++;
                }
            }
        }
        return changed;
    }

    private IntStream members() {
        return roster.members().stream().mapToInt(Integer::intValue);
    }

    private void requireMember(int member) {
        if (!roster.contains(member)) {
            throw new IllegalArgumentException("not a member of this forest: " + member);
        }
    }
}

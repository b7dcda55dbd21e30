package dev.banyan.tree.forest;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Assigns each member of a {@link Forest} its home, the only stripe in which it may have children, so that every stripe has enough
 * slots for all members. Without homes, the stripes that are planned first would use up the best parents. The source and members with
 * a child limit of 0 have no home.
 */
final class Homes {
    private final ForestRoster roster;
    private final int stripeCount;
    private final int slotsNeeded;
    private final int[] homes;
    private final long[] slotsByStripe;

    /**
     * Starts with no homes assigned.
     *
     * @throws IllegalArgumentException if the child limits are too low for any assignment to reach all members
     */
    Homes(ForestRoster roster, int stripeCount) {
        this.roster = roster;
        this.stripeCount = stripeCount;
        slotsNeeded = roster.size() - 1;
        homes = new int[roster.indexBound()];
        slotsByStripe = new long[stripeCount];
        requireEnoughSlots();
        clear();
    }

    private void requireEnoughSlots() {
        int limit = roster.childLimitOf(roster.source());
        if (slotsNeeded > 0 && limit < stripeCount) {
            throw new IllegalArgumentException("the source needs a child in each of " + stripeCount
                    + " stripes, but its child limit is " + limit + "; raise the limit or plan fewer stripes");
        }
        long totalSlots = roster.childLimits().values().stream()
                .mapToLong(Integer::longValue)
                .sum();
        if (totalSlots < (long) stripeCount * slotsNeeded) {
            throw new IllegalArgumentException(stripeCount + " stripes to " + slotsNeeded + " recipients need "
                    + (long) stripeCount * slotsNeeded + " child slots, but the members have " + totalSlots
                    + " in total; raise their limits or plan fewer stripes");
        }
    }

    private void clear() {
        Arrays.fill(homes, Forest.NONE);
        for (int stripe = 0; stripe < stripeCount; stripe++) {
            slotsByStripe[stripe] = sourceSlots(roster, stripeCount, stripe);
        }
    }

    /** Returns a stripe's even share of the source's slots. Any remainder goes to the first stripes. */
    static int sourceSlots(ForestRoster roster, int stripeCount, int stripe) {
        int limit = roster.childLimitOf(roster.source());
        return limit / stripeCount + (stripe < limit % stripeCount ? 1 : 0);
    }

    /**
     * Assigns homes, starting with the members nearest to the source. Each group of nearby members is spread over the
     * stripes, so that every stripe has a possible parent in every region. If that leaves a stripe with too few slots,
     * all homes are assigned again by child limit, without regard to distance.
     *
     * @throws IllegalArgumentException if a stripe still has too few slots for all members
     */
    int[] assign(DelayFunction delays) {
        List<Integer> unassigned = new ArrayList<>(possibleParents());
        unassigned.sort(nearestTo(roster.source(), delays));
        int firstStripe = 0;
        while (!unassigned.isEmpty()) {
            assignGroup(removeNearbyGroup(unassigned, delays), firstStripe++ % stripeCount);
        }
        if (stripeLackingSlots() != Forest.NONE) {
            assignByLimitAlone();
        }
        int stripeLackingSlots = stripeLackingSlots();
        if (stripeLackingSlots != Forest.NONE) {
            throw new IllegalArgumentException("the child limits cannot be divided among " + stripeCount
                    + " stripes: one stripe has room for only " + slotsByStripe[stripeLackingSlots] + " of "
                    + slotsNeeded
                    + " members; raise the smallest limits or plan fewer stripes");
        }
        return homes;
    }

    private List<Integer> possibleParents() {
        return roster.members().stream()
                .filter(member -> member != roster.source() && roster.childLimitOf(member) > 0)
                .toList();
    }

    private static Comparator<Integer> nearestTo(int center, DelayFunction delays) {
        return Comparator.<Integer>comparingLong(member -> Stripe.checkedDelay(delays, center, member))
                .thenComparing(Comparator.naturalOrder());
    }

    /**
     * Removes a group of nearby members from the list: the first member and those nearest to it, up to as many members
     * as there are stripes. Returns the group in descending order of child limit.
     */
    private List<Integer> removeNearbyGroup(List<Integer> unassigned, DelayFunction delays) {
        List<Integer> group = new ArrayList<>(List.of(unassigned.removeFirst()));
        Comparator<Integer> byDistance = nearestTo(group.getFirst(), delays);
        while (group.size() < stripeCount && !unassigned.isEmpty()) {
            Integer nearest = unassigned.stream().min(byDistance).orElseThrow();
            unassigned.remove(/* element */ nearest);
            group.add(nearest);
        }
        group.sort(Comparator.comparingInt(roster::childLimitOf).reversed());
        return group;
    }

    /**
     * Gives each member a different home, in order, starting with the stripe that has the fewest slots. Stripes with
     * equally many slots are taken cyclically from {@code firstStripe}.
     */
    private void assignGroup(List<Integer> group, int firstStripe) {
        List<Integer> stripeOrder = new ArrayList<>();
        for (int i = 0; i < stripeCount; i++) {
            stripeOrder.add((firstStripe + i) % stripeCount);
        }
        stripeOrder.sort(Comparator.comparingLong(stripe -> slotsByStripe[stripe]));
        for (int i = 0; i < group.size(); i++) {
            setHome(group.get(i), stripeOrder.get(i));
        }
    }

    private void assignByLimitAlone() {
        clear();
        List<Integer> members = new ArrayList<>(possibleParents());
        members.sort(Comparator.comparingInt(roster::childLimitOf).reversed());
        members.forEach(member -> setHome(member, stripeWithFewestSlots()));
    }

    /**
     * Keeps the homes that members have in the forest {@code before}, and assigns homes to the other members. If a
     * stripe then has too few slots, members without children are moved to it from stripes that can spare them.
     *
     * @return empty if a stripe still has too few slots
     */
    Optional<int[]> reassign(Forest before) {
        List<Integer> homeless = new ArrayList<>();
        for (int member : possibleParents()) {
            int home = before.roster().contains(member) ? before.home(member) : Forest.NONE;
            if (home == Forest.NONE) {
                homeless.add(member);
            } else {
                setHome(member, home);
            }
        }
        homeless.forEach(member -> setHome(member, stripeWithFewestSlots()));
        for (int member : possibleParents()) {
            int stripeWithFewestSlots = stripeWithFewestSlots();
            if (slotsByStripe[stripeWithFewestSlots] >= slotsNeeded) {
                break;
            }
            int home = homes[member];
            boolean childless = !before.roster().contains(member) || before.childCount(home, member) == 0;
            if (childless && slotsByStripe[home] - roster.childLimitOf(member) >= slotsNeeded) {
                slotsByStripe[home] -= roster.childLimitOf(member);
                setHome(member, stripeWithFewestSlots);
            }
        }
        return stripeLackingSlots() == Forest.NONE ? Optional.of(homes) : Optional.empty();
    }

    private void setHome(int member, int stripe) {
        homes[member] = stripe;
        slotsByStripe[stripe] += roster.childLimitOf(member);
    }

    private int stripeWithFewestSlots() {
        int stripeWithFewestSlots = 0;
        for (int stripe = 1; stripe < stripeCount; stripe++) {
            if (slotsByStripe[stripe] < slotsByStripe[stripeWithFewestSlots]) {
                stripeWithFewestSlots = stripe;
            }
        }
        return stripeWithFewestSlots;
    }

    private int stripeLackingSlots() {
        int stripeWithFewestSlots = stripeWithFewestSlots();
        return slotsByStripe[stripeWithFewestSlots] < slotsNeeded ? stripeWithFewestSlots : Forest.NONE;
    }
}

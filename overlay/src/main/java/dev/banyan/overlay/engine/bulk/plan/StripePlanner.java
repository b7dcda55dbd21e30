package dev.banyan.overlay.engine.bulk.plan;

import dev.banyan.overlay.engine.bulk.transfer.AccessRate;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.tree.forest.DelayFunction;
import dev.banyan.tree.forest.Forest;
import dev.banyan.tree.forest.ForestRoster;
import dev.banyan.tree.forest.ForestSettings;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Computes the {@link StripePlan} of one transfer, on the root, from the roster of its participants.
 *
 * <p>The stripes' trees begin at the source and are interior-disjoint (a {@link Forest}): each member other than the
 * source has children in at most one tree, and sends about as much as it receives. All uplinks thus carry the same
 * load, and the source sends each chunk once. If each tree would have at most one interior member, {@link StripeRelays}
 * is used instead: for each stripe, one member forwards the chunks to all others. Planning for thousands of members
 * can take most of a second, so {@link PlanJob} runs the planner off the event loop.
 *
 * <p>The planner estimates the delay between two members as their hop count in the group's tree, because the members of
 * that tree have already chosen nearby parents. Members repair the stripes' trees locally after departures and joins.
 * The planner replans when so many edges are affected that these repairs would degrade the trees.
 *
 * <p>A transfer to several sites or to very many members is planned by {@link SitePlanner}. {@link Detours} replace the
 * edges between members that cannot connect.
 */
public final class StripePlanner {
    /** The fraction of all edges that departures and joins must affect to trigger a new plan. */
    private static final double REPLAN_SHARE = 0.1;
    /** The largest group whose forest is optimised after construction. The optimisation takes quadratic time. */
    private static final int OPTIMISED_MEMBERS_MAX = 200;

    private static final int IMPROVEMENT_ROUNDS = 5;
    private static final double OPTIMISED_EDGES_SHARE = 0.02;
    /** The largest group that is planned as one {@link Forest}. Building a forest takes quadratic time. */
    private static final int FOREST_MEMBERS_MAX = 2000;

    /**
     * A plan by sites has at least this many stripes, unless the file has fewer chunks, so that several members share
     * each site's incoming traffic.
     */
    private static final int SITE_STRIPES_MIN = 4;

    /**
     * The maximum stripe count that the planner may choose instead of the one in the transfer's header.
     * More stripes would spread the chunks over too many concurrent links.
     */
    private static final int CHOSEN_STRIPES_MAX = 16;
    /**
     * The first plan uses a stripe count other than the one in the transfer's header only if that saves more than this
     * fraction of the transfer time.
     */
    private static final double INITIAL_RESTRIPE_SHARE = 0.1;
    /**
     * A later plan changes the stripe count only if that saves more than this fraction of the transfer time. The
     * threshold is higher than for the first plan, because the change gives every member new parents.
     */
    private static final double RESTRIPE_SHARE = 0.25;
    /**
     * A later plan changes the stripe count only if that also saves more than this many seconds, because opening the
     * new links takes time.
     */
    private static final double RESTRIPE_SAVING_SECONDS_MIN = 10;

    private static final int BACKOFF_DOUBLINGS_MAX = 5;
    /**
     * The factor by which the limit on children per member may be raised to keep the existing forest. Planning from
     * scratch gives every member new parents, and makes the source resend chunks that other members already have.
     */
    private static final int CHILD_LIMIT_FACTOR_MAX = 2;

    private final TransferHeader header;
    private final TreeMap<NodeId, Integer> forestIndices = new TreeMap<>();
    private int stripes;
    private StripeRelays relays;
    /** Members that are too slow to serve as relays. */
    private final WeakMembers weakMembers;
    /** Plans the members that accept no connections. */
    private final OutboundSeats outbound;
    /**
     * The most recently planned forest, from which the next one is derived. Null before the first forest and after a
     * change of the stripe count.
     */
    private @Nullable Forest forest;

    /** The planner for several sites, or too many members for a forest; null until it is first needed. */
    private @Nullable SitePlanner sitePlanner;

    /** The latest plan, without the repairs of {@link Detours}. {@link #published} is that plan with them. */
    private @Nullable StripePlan planWithoutDetours;

    private @Nullable StripePlan published;

    private boolean isForest;
    /** Whether a change in the members' reported rates is the only reason for a new plan. */
    private boolean onlyRatesChanged;

    private int rateChangePlanCount;

    private PairReachability reachability = new PairReachability(new TreeMap<>(), List.of(), new TreeSet<>());

    /** The spokes (sites that cannot reach all other sites) that the latest plan by sites assumed. */
    private Set<Site> plannedSpokes = new TreeSet<>();

    public StripePlanner(TransferHeader header) {
        this.header = header;
        this.weakMembers = new WeakMembers(header.source());
        this.outbound = new OutboundSeats(header.source());

        this.stripes = header.stripes();
        this.relays = new StripeRelays(header.source(), stripes);
    }

    /**
     * Chooses the number of stripes for a file.
     *
     * @param recipients the number of recipients
     * @param stripesMax the maximum number of stripes
     * @return the largest count with which no member has more children than there are stripes, so that no member sends
     *     more than one copy of the file; 1 if there is no such count
     */
    public static int stripesFor(int recipients, int stripesMax) {
        for (int stripes = Math.min(stripesMax, recipients); stripes > 1; stripes--) {
            if (childLimit(recipients, recipients / stripes) <= stripes) {
                return stripes;
            }
        }
        return 1;
    }

    /**
     * Returns the number of children that each interior member of a stripe must accept, given that the source has one
     * child in that stripe.
     */
    private static int childLimit(int recipients, int interiors) {
        return Math.max(1, Math.ceilDiv(recipients - 1, interiors));
    }

    /** Sets which members can connect to which. Initially, every member that accepts connections is reachable by all. */
    public void setReachability(PairReachability known) {
        reachability = known;
    }

    /**
     * Returns how long a new plan must wait after the last one, as a multiple of the minimum interval between plans.
     * The result is 1 unless changed transfer rates are the only reason for the new plan. Such plans back off
     * exponentially, because the rates of the first seconds are unreliable and every plan replaces links.
     */
    public int deferralIntervals() {
        // Plans by sites always use the longest back-off. If a new plan changes the member through which a stripe
        // enters a site, the site receives the chunks in flight twice. Such a change pays off only in a long transfer.
        int doublings =
                sitePlanner == null ? Math.min(rateChangePlanCount, BACKOFF_DOUBLINGS_MAX) : BACKOFF_DOUBLINGS_MAX;
        return onlyRatesChanged ? 1 << doublings : 1;
    }

    /** Whether enough has changed to justify a new plan. Records the cause for {@link #deferralIntervals}. */
    public boolean needsNewPlan(SortedMap<NodeId, RosterMember> roster) {
        StripePlan planned = planWithoutDetours;
        if (planned == null) {
            return roster.size() > 1 && roster.containsKey(header.source());
        }
        if (!roster.containsKey(header.source())) {
            return false;
        }
        boolean topologyChanged = hasManyAffectedEdges(planned, roster)
                || hasSourceLostChild(planned, roster)
                || hasSiteMismatch(planned, roster)
                || (sitePlanner != null && !plannedSpokes.containsAll(reachability.spokes()))
                || needsDetours(roster)
                || hasLostCrossSiteEdge(planned, roster);
        onlyRatesChanged = !topologyChanged;
        return topologyChanged || weakMembers.haveChanged(outbound.withoutOutbound(roster));
    }

    /**
     * Whether connectivity problems require a new plan. Either a member involved in a failed dial is missing from the
     * plan, or the plan has both a member that is behind NAT or involved in a failed dial, and an edge that cannot
     * connect. Members cannot repair this locally, because {@link Substitutes} ignores failed dials and NAT.
     */
    private boolean needsDetours(SortedMap<NodeId, RosterMember> roster) {
        StripePlan plan = published;
        return plan != null
                && (roster.keySet().stream()
                                .anyMatch(node -> reachability.isInFailedDial(node)
                                        && plan.seatOf(node).isEmpty())
                        || (hasMemberWithLimitedConnectivity(plan.seats())
                                && Detours.areNeeded(plan, header.source(), reachability)));
    }

    private boolean hasMemberWithLimitedConnectivity(List<StripePlan.Seat> seats) {
        return seats.stream().anyMatch(seat -> reachability.hasLimitedConnectivity(seat.node()));
    }

    /**
     * Whether a source that accepts no connections has lost one of its children. This needs a new plan for two reasons.
     * The lost child's children cannot dial the source. Also, the source may not know that it should dial them, because
     * it does not notice the loss of a child that already had the whole file.
     */
    private boolean hasSourceLostChild(StripePlan planned, SortedMap<NodeId, RosterMember> roster) {
        return !header.source().isDialable()
                && planned.childrenOf(header.source(), new TreeSet<>()).stream()
                        .anyMatch(child -> !roster.containsKey(child.node()));
    }

    /**
     * Whether the plan no longer matches the members' sites. That is the case if a planned member has changed its site.
     * In a group with sites, it is also the case if a member outside the plan either has the file in its cache already,
     * or is in a site in which the plan has no dialable member left.
     */
    private static boolean hasSiteMismatch(StripePlan planned, SortedMap<NodeId, RosterMember> roster) {
        Set<Site> sitesWithDialableMember = new TreeSet<>();
        planned.seats().stream()
                .filter(seat -> seat.node().isDialable() && roster.containsKey(seat.node()))
                .forEach(seat -> sitesWithDialableMember.add(seat.siteOrNone()));
        boolean hasSites =
                roster.values().stream().anyMatch(member -> !member.site().isNone());
        return roster.values().stream()
                .anyMatch(member -> planned.seatOf(member.id())
                        .map(seat -> !planned.seats().get(seat).siteOrNone().equals(member.site()))
                        .orElseGet(() -> hasSites
                                && (member.holdsContent() || !sitesWithDialableMember.contains(member.site()))));
    }

    /**
     * Whether the plan has an edge from a parent to a dialable child in another site, and either of the two has left
     * the group. A whole site depends on such an edge, so the root replans instead of relying on the members' local
     * repairs.
     */
    private static boolean hasLostCrossSiteEdge(StripePlan planned, SortedMap<NodeId, RosterMember> roster) {
        return planned.seats().stream()
                .anyMatch(seat -> seat.parents().stream()
                        .filter(parent -> parent != StripePlan.NO_PARENT)
                        .map(planned.seats()::get)
                        .anyMatch(parent -> !parent.site().equals(seat.site())
                                && seat.node().isDialable()
                                && !(roster.containsKey(parent.node()) && roster.containsKey(seat.node()))));
    }

    private static boolean hasManyAffectedEdges(StripePlan planned, SortedMap<NodeId, RosterMember> roster) {
        List<StripePlan.Seat> seats = planned.seats();
        BitSet gone = new BitSet();
        for (int seat = 0; seat < seats.size(); seat++) {
            gone.set(seat, !roster.containsKey(seats.get(seat).node()));
        }
        int added = roster.size() - (seats.size() - gone.cardinality());
        int affected = planned.stripeCount() * (gone.cardinality() + added);
        for (StripePlan.Seat seat : seats) {
            for (int parent : seat.parents()) {
                affected += parent != StripePlan.NO_PARENT && gone.get(parent) ? 1 : 0;
            }
        }
        // A plan with one stripe is replaced after any departure or join. Its tree is a chain, and a local repair that
        // gives a member two children halves the rate.
        double threshold = planned.stripeCount() == 1 ? 0 : REPLAN_SHARE * planned.stripeCount() * (roster.size() - 1);
        return affected > 0 && affected >= threshold;
    }

    /** Computes a plan for the roster; empty if the roster lacks the source or contains no other member. */
    public Optional<StripePlan> plan(SortedMap<NodeId, RosterMember> roster, StripePlan.Version version) {
        if (roster.size() < 2 || !roster.containsKey(header.source())) {
            return Optional.empty();
        }
        SortedMap<NodeId, RosterMember> withoutOutbound = outbound.withoutOutbound(roster);
        Set<NodeId> weak = weakMembers.update(withoutOutbound);
        StripePlan plan = new StripePlan(
                version,
                usesSitePlanner(roster) ? planBySites(roster, weak) : planOneSite(roster, withoutOutbound, weak));
        rateChangePlanCount += planWithoutDetours != null && onlyRatesChanged ? 1 : 0;
        planWithoutDetours = plan;
        published = hasMemberWithLimitedConnectivity(plan.seats())
                ? new StripePlan(version, new Detours(plan.seats(), header.source(), reachability, published).repair())
                : plan;
        return Optional.of(published);
    }

    /**
     * Whether to use the {@link SitePlanner}. A transfer never switches back, because that would give every member new
     * parents.
     */
    private boolean usesSitePlanner(SortedMap<NodeId, RosterMember> roster) {
        return sitePlanner != null
                || roster.size() > FOREST_MEMBERS_MAX
                || roster.values().stream()
                                .map(RosterMember::site)
                                .distinct()
                                .limit(2)
                                .count()
                        > 1;
    }

    private List<StripePlan.Seat> planBySites(SortedMap<NodeId, RosterMember> roster, Set<NodeId> weak) {
        if (sitePlanner == null) {
            int count = Math.min(Math.max(SITE_STRIPES_MIN, header.stripes()), Math.max(1, header.chunkCount()));
            sitePlanner = new SitePlanner(header.source(), count);
        }
        plannedSpokes = reachability.spokes();
        return sitePlanner.seats(roster, weak, plannedSpokes);
    }

    private List<StripePlan.Seat> planOneSite(
            SortedMap<NodeId, RosterMember> roster, SortedMap<NodeId, RosterMember> withoutOutbound, Set<NodeId> weak) {

        List<StripePlan.Seat> seats = withoutOutbound.size() == 1
                ? relays.seats(withoutOutbound, List.of())
                : planRelaysOrForest(withoutOutbound, weak);
        return outbound.addTo(seats, roster, weak);
    }

    private List<StripePlan.Seat> planRelaysOrForest(SortedMap<NodeId, RosterMember> roster, Set<NodeId> weak) {
        List<NodeId> eligible = roster.values().stream()
                .filter(m -> m.member().slots() > 0 && !m.id().equals(header.source()) && !weak.contains(m.id()))
                .map(RosterMember::id)
                .toList();
        chooseStripeCount(eligible.size(), roster);
        int interiors = eligible.size() / stripes;
        boolean wasForest = isForest;
        isForest = interiors > 1;
        if (wasForest && !isForest && planWithoutDetours != null) {
            relays.continueFrom(planWithoutDetours);
        }
        return isForest ? planForestSeats(roster, weak, interiors) : relays.seats(roster, eligible);
    }

    /** Switches to the stripe count with the shortest estimated transfer time, if the saving is large enough. */
    private void chooseStripeCount(int eligibleCount, SortedMap<NodeId, RosterMember> roster) {
        int recipients = roster.size() - 1;
        int best = stripes;
        for (int count = 2; count <= Math.min(eligibleCount, CHOSEN_STRIPES_MAX); count++) {
            boolean better =
                    estimatedTime(count, eligibleCount, recipients) < estimatedTime(best, eligibleCount, recipients);
            best = better ? count : best;
        }
        double currentTime = estimatedTime(stripes, eligibleCount, recipients);
        double saved = currentTime - estimatedTime(best, eligibleCount, recipients);
        boolean worthIt = planWithoutDetours == null
                ? saved > INITIAL_RESTRIPE_SHARE * currentTime
                : saved > RESTRIPE_SHARE * currentTime && saved * copySeconds(roster) > RESTRIPE_SAVING_SECONDS_MIN;
        if (worthIt) {
            stripes = best;
            relays = new StripeRelays(header.source(), stripes);
            forest = null;
            forestIndices.clear();
        }
    }

    /** Returns the time to receive one copy at the median downlink rate; infinite if no member has reported a rate. */
    private double copySeconds(SortedMap<NodeId, RosterMember> roster) {
        return header.fileBytes()
                * 8.0
                / KnownRates.of(roster, AccessRate::down).quantile(0.5);
    }

    /**
     * Estimates the transfer time with {@code count} stripes, as a multiple of the time to send one copy of the file.
     * Considers only the uplinks. {@code eligibleCount} is the number of recipients that may forward chunks.
     */
    private static double estimatedTime(int count, int eligibleCount, int recipients) {
        if (eligibleCount == 0) {
            return recipients;
        }
        int stripesPerRelay = Math.ceilDiv(count, eligibleCount);
        return Math.max(
                1, (double) childLimit(recipients, Math.max(1, eligibleCount / count)) * stripesPerRelay / count);
    }

    private List<StripePlan.Seat> planForestSeats(
            SortedMap<NodeId, RosterMember> roster, Set<NodeId> weak, int interiors) {
        TreeMap<NodeId, RosterMember> strong = new TreeMap<>(roster);
        strong.keySet().removeAll(weak);
        Forest planned = planForest(strong, interiors);
        return seatsOfForest(roster, weak, planned);
    }

    private Forest planForest(SortedMap<NodeId, RosterMember> roster, int interiors) {
        assignForestIndices(roster);
        int limit = childLimit(roster.size() - 1, interiors);
        boolean small = roster.size() <= OPTIMISED_MEMBERS_MAX;
        ForestSettings settings =
                new ForestSettings(stripes, small ? IMPROVEMENT_ROUNDS : 0, small ? OPTIMISED_EDGES_SHARE : 0);
        DelayFunction delays = new TreeDistance(roster, forestIndices);
        Optional<Forest> replanned = Optional.empty();
        for (int raisedLimit = limit;
                forest != null && replanned.isEmpty() && raisedLimit <= CHILD_LIMIT_FACTOR_MAX * limit;
                raisedLimit++) {
            replanned = forest.tryReplan(delays, childLimits(roster, raisedLimit), settings);
        }
        Forest planned = replanned.orElseGet(() -> Forest.plan(delays, childLimits(roster, limit), settings));
        forest = planned;
        return planned;
    }

    /**
     * Assigns each member the stable number that identifies it in the {@link Forest}. A number that this call frees is
     * reused only in a later plan, so a new member never inherits old edges.
     */
    private void assignForestIndices(SortedMap<NodeId, RosterMember> roster) {
        TreeSet<Integer> taken = new TreeSet<>(forestIndices.values());
        forestIndices.keySet().retainAll(roster.keySet());
        int free = 0;
        for (NodeId node : roster.keySet()) {
            if (!forestIndices.containsKey(node)) {
                while (taken.contains(free)) {
                    free++;
                }
                forestIndices.put(node, free++);
            }
        }
    }

    /** Returns each member's child limit. The source has one child in each stripe. */
    private ForestRoster childLimits(SortedMap<NodeId, RosterMember> roster, int limit) {
        TreeMap<Integer, Integer> limits = new TreeMap<>();
        roster.forEach((node, m) -> {
            boolean source = node.equals(header.source());
            limits.put(indexOf(node), source ? stripes : m.member().slots() > 0 ? limit : 0);
        });
        return new ForestRoster(indexOf(header.source()), limits);
    }

    private List<StripePlan.Seat> seatsOfForest(
            SortedMap<NodeId, RosterMember> roster, Set<NodeId> weak, Forest planned) {
        List<NodeId> nodes = List.copyOf(roster.keySet());
        TreeMap<Integer, Integer> seatOfIndex = new TreeMap<>();
        for (int seat = 0; seat < nodes.size(); seat++) {
            if (!weak.contains(nodes.get(seat))) {
                seatOfIndex.put(indexOf(nodes.get(seat)), seat);
            }
        }
        List<List<Integer>> parents = new ArrayList<>();
        nodes.forEach(_ -> parents.add(new ArrayList<>()));
        for (int stripe = 0; stripe < stripes; stripe++) {
            TreeMap<Integer, Integer> childCounts = new TreeMap<>();
            for (Map.Entry<Integer, Integer> member : seatOfIndex.entrySet()) {
                int parent = planned.parent(stripe, member.getKey());
                int seat = parent == Forest.NONE
                        ? StripePlan.NO_PARENT
                        : seatOfIndex.getOrDefault(parent, StripePlan.NO_PARENT);
                parents.get(member.getValue()).add(seat);
                if (seat != StripePlan.NO_PARENT && !nodes.get(seat).equals(header.source())) {
                    childCounts.merge(seat, 1, Integer::sum);
                }
            }
            for (int seat = 0; seat < nodes.size(); seat++) {
                if (weak.contains(nodes.get(seat))) {
                    parents.get(seat).add(addChildToLeastLoaded(childCounts));
                }
            }
        }
        List<StripePlan.Seat> seats = new ArrayList<>();
        for (RosterMember m : roster.values()) {
            seats.add(m.seat(parents.get(seats.size())));
        }
        return seats;
    }

    /** Returns the seat of the interior member with the fewest children, and increments its count. */
    private static int addChildToLeastLoaded(SortedMap<Integer, Integer> childCounts) {
        int least = Collections.min(childCounts.entrySet(), Map.Entry.comparingByValue())
                .getKey();
        childCounts.merge(least, 1, Integer::sum);
        return least;
    }

    private int indexOf(NodeId node) {
        Integer index = forestIndices.get(node);
        if (index == null) {
            throw new IllegalStateException(node + " is not in the plan of " + header.id());
        }
        return index;
    }

    /** Estimates the delay between two members from their hop count in the group's tree. */
    private static final class TreeDistance implements DelayFunction {
        /** The nominal delay of one hop in the group's tree. */
        private static final long HOP_NANOS = 1_000_000;
        /** Bounds the walk up the tree, because the roster may briefly contain a cycle. */
        private static final int DEPTH_MAX = 40;

        private final int[] parents;
        private final int[] depths;

        TreeDistance(SortedMap<NodeId, RosterMember> roster, SortedMap<NodeId, Integer> forestIndices) {
            int bound = forestIndices.values().stream()
                            .mapToInt(Integer::intValue)
                            .max()
                            .orElse(0)
                    + 1;
            parents = new int[bound];
            depths = new int[bound];
            Arrays.fill(parents, Forest.NONE);
            for (RosterMember m : roster.values()) {
                Integer index = forestIndices.get(m.id());
                Integer parent = m.parent().map(node -> forestIndices.get(node)).orElse(null);
                if (index != null && parent != null) {
                    parents[index] = parent;
                }
            }
            for (int i = 0; i < bound; i++) {
                int depth = 0;
                for (int up = parents[i]; up != Forest.NONE && depth < DEPTH_MAX; up = parents[up]) {
                    depth++;
                }
                depths[i] = depth;
            }
        }

        @Override
        public long oneWayNanos(int from, int to) {
            int a = from;
            int b = to;
            int hops = 0;
            while (a != b && hops < 2 * DEPTH_MAX) {
                if (a != Forest.NONE && (b == Forest.NONE || depths[a] >= depths[b])) {
                    a = parents[a];
                } else {
                    b = parents[b];
                }
                hops++;
            }
            return Math.max(1, hops) * HOP_NANOS;
        }
    }
}

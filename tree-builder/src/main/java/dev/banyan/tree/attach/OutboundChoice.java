package dev.banyan.tree.attach;

import dev.banyan.tree.attach.CandidateTable.KnownPeer;
import dev.banyan.tree.attach.ParentChoice.Choice;
import dev.banyan.tree.attach.ParentSearch.Goal;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.PlaceReason.Verdict;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Selects a parent for a node that accepts no connections or is behind NAT. If they chose the cheapest parent, all such
 * nodes would choose the root. Instead, they choose at random among the {@linkplain #isNear near} parents, in
 * proportion to their free slots, so that nodes which search at the same time spread out.
 */
final class OutboundChoice {
    /**
     * A parent is near if its cost exceeds the least cost by at most {@link #FIXED_ALLOWANCE_NANOS} plus the smaller of the least cost
     * and this constant. The total allowance is less than {@link ParentCost#SITE_STEP_NANOS}, so a parent in a more
     * distant site than the cheapest parent is not near.
     */
    private static final long PROPORTIONAL_ALLOWANCE_NANOS_MAX = ParentCost.SITE_STEP_NANOS / 2;

    private static final long FIXED_ALLOWANCE_NANOS = 25_000_000;
    /** The smallest difference in two parents' free slots for which a child moves. A move reduces it by 2. */
    private static final int IMBALANCE_MIN = 4;

    private record Option(NodeId node, long costNanos, int freeSlots) {}

    private final AttachContext context;
    private final CandidateTable table;
    private final ParentCost cost;
    private boolean imbalanceSeen;

    OutboundChoice(AttachContext context, CandidateTable table, ParentCost cost) {
        this.context = context;
        this.table = table;
        this.cost = cost;
    }

    /**
     * Whether {@link #chooseMove} last saw a near parent with at least {@link #IMBALANCE_MIN} more free slots than the
     * current one. Resets the flag.
     */
    boolean takeImbalance() {
        boolean seen = imbalanceSeen;
        imbalanceSeen = false;
        return seen;
    }

    /**
     * Selects a peer to ask for a slot or, if all are full, for its children. If the move is voluntary, {@link #chooseMove} decides.
     *
     * @param redirected the full peers that have already listed their children in this round
     */
    Optional<Choice> best(
            Goal goal, Collection<NodeId> answered, Predicate<NodeId> isUsable, Set<NodeId> redirected, Place place) {
        List<Option> available = new ArrayList<>();
        List<NodeId> full = new ArrayList<>();
        for (NodeId node : answered) {
            KnownPeer known = table.get(node);
            if (known == null || known.position == null || !isUsable.test(node)) {
                continue;
            }
            Verdict verdict = ParentChoice.verdict(goal, known, Long.MIN_VALUE, place);
            // Despite its name, COSTS_MORE means that the peer is acceptable and has a free slot.
            if (verdict == Verdict.COSTS_MORE) {
                available.add(new Option(node, costNanos(known, known.position), known.position.freeSlots()));
            } else if (verdict == Verdict.FULL && !redirected.contains(node)) {
                full.add(node);
            }
        }
        if (goal.urgency() == Urgency.MOVE) {
            return chooseMove(available, answered, place).map(option -> new Choice(option.node()));
        }
        if (available.isEmpty()) {
            // The choice is random, so that the next round explores a different part of the tree.
            return full.isEmpty() || redirected.size() >= AttachSettings.LOOK_REDIRECTS_MAX
                    ? Optional.empty()
                    : Optional.of(new Choice(full.get(context.random.nextInt(full.size()))));
        }
        long leastCostNanos =
                available.stream().mapToLong(Option::costNanos).min().orElseThrow();
        return drawWeighted(available, leastCostNanos).map(option -> new Choice(option.node()));
    }

    /**
     * Selects a new parent if the current parent is not near, or has at least {@link #IMBALANCE_MIN} fewer free slots
     * than a randomly chosen near parent. In the latter case the node moves only with a certain probability, chosen so
     * that the two parents end up balanced if all children of the current parent decide at once. If all those children
     * moved, the imbalance would merely be reversed.
     */
    private Optional<Option> chooseMove(List<Option> available, Collection<NodeId> answered, Place place) {
        long parentCostNanos = place.costNanos(cost, 1);
        long leastCostNanos = Math.min(parentCostNanos, leastKnownCostNanos());
        Optional<Option> drawn = drawWeighted(available, leastCostNanos);
        if (!isNear(parentCostNanos, leastCostNanos)) {
            return drawn;
        }
        NodeId parent = place.parent();
        KnownPeer known = parent != null && answered.contains(parent) ? table.get(parent) : null;
        if (drawn.isEmpty() || known == null || known.position == null) {
            return Optional.empty();
        }
        int parentFreeSlots = known.position.freeSlots();
        imbalanceSeen = available.stream()
                .anyMatch(option -> isNear(option.costNanos(), leastCostNanos)
                        && option.freeSlots() - parentFreeSlots >= IMBALANCE_MIN);
        int imbalance = drawn.get().freeSlots() - parentFreeSlots;
        long slotLimit = Math.max(
                imbalance, context.self.isBehindNat() ? context.settings.natSlots() : context.settings.outboundSlots());
        return imbalance >= IMBALANCE_MIN && context.random.nextLong(2 * slotLimit) < imbalance
                ? drawn
                : Optional.empty();
    }

    /**
     * Returns the lowest cost among all recently measured peers; if this node is behind NAT, peers on its local network
     * are ignored. If nearness depended only on the current search, a node could keep moving between the same parents.
     */
    private long leastKnownCostNanos() {
        long least = Long.MAX_VALUE;
        for (KnownPeer known : table.all()) {
            Position position = known.position;
            if (position != null
                    && position.attached()
                    && table.recentRttNanos(known.node) != 0
                    && (!context.self.isBehindNat() || context.isBehindNatFor(position.site()))) {
                least = Math.min(least, costNanos(known, position));
            }
        }
        return least;
    }

    private long costNanos(KnownPeer known, Position position) {
        return cost.nanos(position, known.rttNanos, 1);
    }

    private static boolean isNear(long costNanos, long leastCostNanos) {
        return costNanos
                <= leastCostNanos + Math.min(leastCostNanos, PROPORTIONAL_ALLOWANCE_NANOS_MAX) + FIXED_ALLOWANCE_NANOS;
    }

    /** Selects a random near option, with a probability proportional to its free slots. */
    private Optional<Option> drawWeighted(List<Option> available, long leastCostNanos) {
        Optional<Option> drawn = Optional.empty();
        long total = 0;
        for (Option option : available) {
            if (isNear(option.costNanos(), leastCostNanos)) {
                long weight = Math.max(1, option.freeSlots());
                total += weight;
                drawn = context.random.nextLong(total) < weight ? Optional.of(option) : drawn;
            }
        }
        return drawn;
    }
}

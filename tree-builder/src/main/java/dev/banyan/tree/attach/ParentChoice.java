package dev.banyan.tree.attach;

import dev.banyan.tree.attach.ParentSearch.Goal;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.PlaceReason.Verdict;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Selects the target of the next attach request among the peers that have responded to probes. The target is the cheapest
 * peer with a free slot, or a cheaper full peer, which is asked either to list its children or to let this node displace one.
 */
final class ParentChoice {
    /**
     * After this many redirects in a round, a joining node that has found a free slot asks no more full peers. In
     * simulations with members in 242 cities and fan-outs 4 and 2, the 99th percentile of the join time is 3.6 to 5.3 s
     * with a limit of 6, and 2.4 to 4.2 s with 3. With 3, however, orphans choose positions that suffer more from the
     * next failure, and a message reaches 92.6 % instead of 93.8 % of 128 members under churn. The value 5 is a
     * compromise between these two measured limits.
     */
    private static final int JOIN_REDIRECTS_MAX = 5;

    /**
     * An attach request to send to {@code node}. {@link AttachMessage.AttachRequest} describes the other components.
     */
    record Choice(NodeId node, Optional<NodeId> displaces, Optional<NodeId> offers, boolean lastResort) {
        Choice(NodeId node, Optional<NodeId> displaces, Optional<NodeId> offers) {
            this(node, displaces, offers, false);
        }

        Choice(NodeId node) {
            this(node, Optional.empty(), Optional.empty());
        }

        static Choice ofLastResort(NodeId node) {
            return new Choice(node, Optional.empty(), Optional.empty(), true);
        }
    }

    private final AttachContext context;
    private final CandidateTable table;
    private final ParentCost cost;
    private final Displacement displacements;
    private final OutboundChoice outbound;

    ParentChoice(AttachContext context, CandidateTable table, ParentCost cost, Displacement displacements) {
        this.context = context;
        this.table = table;
        this.cost = cost;
        this.displacements = displacements;
        this.outbound = new OutboundChoice(context, table, cost);
    }

    /** Returns and resets the flag that {@link OutboundChoice#takeImbalance} describes. */
    boolean takeImbalance() {
        return outbound.takeImbalance();
    }

    /** Returns the next request, if any. {@code redirects} maps each full peer asked so far to its children. */
    Optional<Choice> best(
            Goal goal,
            Collection<NodeId> respondedPeers,
            Predicate<NodeId> isUsable,
            Map<NodeId, List<ChildHint>> redirects,
            Set<NodeId> triedChildren,
            int subtreeSize,
            int freeSlots,
            Place place) {
        if (!context.id().isDialable()) {
            return outbound.best(goal, respondedPeers, isUsable, redirects.keySet(), place);
        }
        if (!context.self.isBehindNat()) {
            return cheapest(goal, respondedPeers, isUsable, redirects, triedChildren, subtreeSize, freeSlots, place);
        }
        // Behind NAT, prefer a parent in the same network. A voluntary search ignores remote parents if this node
        // already has a local parent, or if moves are suspended.
        Optional<Choice> local = cheapest(
                goal,
                respondedPeers.stream().filter(this::isLocal).toList(),
                isUsable,
                localOnly(redirects),
                triedChildren,
                subtreeSize,
                freeSlots,
                place);
        return local.isPresent() || (goal.urgency() == Urgency.MOVE && (place.hasLocalParent() || context.movesHeld))
                ? local
                : outbound.best(
                        goal,
                        respondedPeers.stream().filter(node -> !isLocal(node)).toList(),
                        isUsable,
                        redirects.keySet(),
                        place);
    }

    /** Whether the peer may be on this node's local network. Unless this node is behind NAT, any peer with a known position is local. */
    private boolean isLocal(NodeId node) {
        CandidateTable.KnownPeer known = table.get(node);
        return known != null && known.position != null && !context.isBehindNatFor(known.position.site());
    }

    private Map<NodeId, List<ChildHint>> localOnly(Map<NodeId, List<ChildHint>> redirects) {
        Map<NodeId, List<ChildHint>> local = new LinkedHashMap<>(redirects);
        local.keySet().removeIf(node -> !isLocal(node));
        return local;
    }

    private Optional<Choice> cheapest(
            Goal goal,
            Collection<NodeId> respondedPeers,
            Predicate<NodeId> isUsable,
            Map<NodeId, List<ChildHint>> redirects,
            Set<NodeId> triedChildren,
            int subtreeSize,
            int freeSlots,
            Place place) {
        CandidateTable.@Nullable KnownPeer open = null;
        CandidateTable.@Nullable KnownPeer full = null;
        long openCost = Long.MAX_VALUE;
        long fullCost = Long.MAX_VALUE;
        for (NodeId node : respondedPeers) {
            CandidateTable.KnownPeer known = table.get(node);
            if (known == null || known.position == null) {
                continue;
            }
            long costNanos = cost.nanos(known.position, known.rttNanos, subtreeSize);
            Verdict verdict = verdict(goal, known, costNanos, place);
            // Test isUsable last, because it is the most expensive check.
            if (verdict == Verdict.COSTS_MORE) {
                if (costNanos < openCost && isUsable.test(node)) {
                    open = known;
                    openCost = costNanos;
                }
            } else if (verdict == Verdict.FULL
                    && costNanos < fullCost
                    && !redirects.containsKey(node)
                    && !(goal.urgency() == Urgency.MOVE && known.wasExplored(context.now()))
                    && isUsable.test(node)) {
                full = known;
                fullCost = costNanos;
            }
        }
        boolean isLook = goal.urgency() == Urgency.MOVE;
        int limit = isLook ? AttachSettings.LOOK_REDIRECTS_MAX : JOIN_REDIRECTS_MAX;
        boolean prefersFull =
                goal.urgency() != Urgency.ORPHAN && !context.starved && fullCost < openCost && redirects.size() < limit;
        boolean asksFullPeer = full != null && (open == null ? !isLook || redirects.size() < limit : prefersFull);
        if (asksFullPeer && full != null) {
            return Optional.of(new Choice(full.node));
        }
        Optional<Choice> displacement = (goal.urgency() == Urgency.ORPHAN || context.starved) && open != null
                ? Optional.empty()
                : displacements.best(
                        new Displacement.Searcher(goal.urgency(), openCost, subtreeSize, freeSlots, place),
                        redirects,
                        triedChildren);
        if (displacement.isPresent()) {
            return displacement;
        }
        return open == null ? Optional.empty() : Optional.of(new Choice(open.node));
    }

    /**
     * If no other choice is left, selects a leaf edge node that does not respond to probes, in order to displace it.
     * The leaf may be behind a firewall, so that no member can attach to it, but it can still dial this node.
     */
    Optional<Choice> displaceSilentLeaf(
            Map<NodeId, List<ChildHint>> redirects,
            Set<NodeId> triedChildren,
            Predicate<NodeId> isSilent,
            Place place) {
        for (Map.Entry<NodeId, List<ChildHint>> redirect : localOnly(redirects).entrySet()) {
            Position position = table.position(redirect.getKey());
            if (position == null || !position.attached() || !hasAcceptableRoot(position, place)) {
                continue;
            }
            for (ChildHint hint : redirect.getValue()) {
                NodeId child = hint.child();
                if (child.isEdge()
                        && hint.subtreeSize() == 1
                        && isSilent.test(child)
                        && !triedChildren.contains(child)) {
                    return Optional.of(new Choice(redirect.getKey(), Optional.of(child), Optional.empty()));
                }
            }
        }
        return Optional.empty();
    }

    /**
     * Selects a child of a full member to ask next, without probing, preferably one with a free slot. Of two random
     * children, the one with the smaller subtree wins, so that nodes which search at the same time spread out.
     */
    Optional<NodeId> chooseChildToAsk(List<ChildHint> children, Predicate<NodeId> isUsable) {
        List<ChildHint> usable = children.stream()
                .filter(hint -> hint.slots() > 0 && isUsable.test(hint.child()))
                .toList();
        List<ChildHint> open =
                usable.stream().filter(hint -> hint.freeSlots() > 0).toList();
        List<ChildHint> options = open.isEmpty() ? usable : open;
        if (options.isEmpty()) {
            return Optional.empty();
        }
        ChildHint one = options.get(context.random.nextInt(options.size()));
        ChildHint other = options.get(context.random.nextInt(options.size()));
        return Optional.of((one.subtreeSize() <= other.subtreeSize() ? one : other).child());
    }

    /**
     * Evaluates a peer as the parent, independently of the other candidates.
     *
     * @param costNanos the cost that this node would have as the peer's child
     * @return the reason to reject the peer, or, if it is acceptable, {@link Verdict#COSTS_MORE}: the reason that
     *     applies should a cheaper peer be chosen
     */
    static Verdict verdict(Goal goal, CandidateTable.KnownPeer known, long costNanos, Place place) {
        Position position = known.position;
        if (position == null || !known.isMeasured() || !position.attached()) {
            return Verdict.NOT_ATTACHED;
        } else if (!hasAcceptableRoot(position, place)) {
            return Verdict.WORSE_ROOT;
        } else if (costNanos >= goal.costBoundNanos()) {
            return Verdict.TOO_LITTLE_GAIN;
        }
        return position.accepts(goal.urgency()) ? Verdict.COSTS_MORE : Verdict.FULL;
    }

    /** Whether the peer's root is known and this node {@linkplain Place#mayFollow may follow} that root. */
    static boolean hasAcceptableRoot(Position position, Place place) {
        return position.root().filter(place::mayFollow).isPresent();
    }
}

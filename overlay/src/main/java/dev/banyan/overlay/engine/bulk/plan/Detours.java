package dev.banyan.overlay.engine.bulk.plan;

import dev.banyan.overlay.engine.bulk.plan.StripePlan.Seat;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Repairs a {@link StripePlan} so that every parent and child can connect to each other. A member's <em>path</em> leads from that
 * member to the source in the group's tree, and "nearest" refers to the order on this path.
 *
 * <p>Normally a child dials its parent. If only the parent can dial, the parent dials the child. If neither can, or the
 * plan names no parent, the member gets a <em>detour</em>: a new parent on its path. If that parent is not yet in the
 * plan, it is added as an extra relay.
 *
 * <p>Neighbours in the group's tree can always connect, so a detour exists as long as that tree is intact. For a member
 * that was at either end of a failed dial, a new detour leads to the nearest reachable member of its path. That is
 * normally a neighbour in the tree, whereas an untried connection could cost another timeout. One instance repairs one
 * plan.
 */
final class Detours {
    /**
     * The number of children that detours may attach to a member before it counts as full. A further child is attached
     * to the nearest reachable member of the child's path instead, even if that member is full too.
     */
    private static final int CHILDREN_PER_RELAY = 16;

    /** A mutable copy of a {@link Seat}. */
    private static final class Vertex {
        final Seat seat;
        final int index;
        final int[] parents;

        /** The indices of the children that detours have attached to this vertex. */
        final Set<Integer> detourChildren = new TreeSet<>();

        /**
         * Whether the vertex is connected to the source in the stripe being repaired; also true if no detour was found
         * for it or for an ancestor. {@link #children} is for that stripe too.
         */
        boolean reachesSource;

        final List<Vertex> children = new ArrayList<>(0);

        Vertex(Seat seat, int index) {
            this.seat = seat;
            this.index = index;
            this.parents = seat.parents().stream().mapToInt(Integer::intValue).toArray();
        }

        NodeId node() {
            return seat.node();
        }
    }

    private final NodeId source;
    private final PairReachability reachability;
    private final @Nullable StripePlan previous;
    private final int stripes;
    private final List<Vertex> vertices = new ArrayList<>();
    private final Map<NodeId, Vertex> byNode = new LinkedHashMap<>();

    /**
     * Prepares the repair of one plan.
     *
     * @param seats the members of the plan with their parents, including the source
     * @param previous the last repaired plan, whose detours are kept where possible; null if there is none
     */
    Detours(List<Seat> seats, NodeId source, PairReachability reachability, @Nullable StripePlan previous) {
        this.source = source;
        this.reachability = reachability;
        this.previous = previous;
        this.stripes = seats.getFirst().parents().size();
        seats.forEach(this::add);
    }

    /** Whether any recipient or relay that is still in the group cannot receive a stripe from its planned parent. */
    static boolean areNeeded(StripePlan plan, NodeId source, PairReachability reachability) {
        List<Seat> seats = plan.seats();
        for (int index = 0; index < seats.size(); index++) {
            NodeId child = seats.get(index).node();
            if (child.equals(source) || reachability.member(child).isEmpty()) {
                continue;
            }
            for (int parent : seats.get(index).parents()) {
                // The plan states which end of an edge dials. The edge is therefore unusable if only the other end is
                // able to dial now.
                boolean isUsable = parent != StripePlan.NO_PARENT
                        && (seats.get(parent).dials(index)
                                ? reachability.canDial(seats.get(parent).node(), child)
                                : reachability.canDial(child, seats.get(parent).node()));
                if (!isUsable) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Repairs the plan, and returns the given seats in their order, followed by the extra relays. */
    List<Seat> repair() {
        // Repeat until no extra relay is added, because a new relay also needs a parent in the stripes repaired
        // earlier.
        for (int previousCount = 0; previousCount < vertices.size(); ) {
            previousCount = vertices.size();
            for (int stripe = 0; stripe < stripes; stripe++) {
                repairStripe(stripe);
            }
        }
        Map<Integer, Set<Integer>> childrenToDial = new TreeMap<>();
        for (Vertex vertex : vertices) {
            for (int parent : vertex.parents) {
                if (parent != StripePlan.NO_PARENT
                        && reachability.mustParentDial(vertices.get(parent).node(), vertex.node())) {
                    childrenToDial.computeIfAbsent(parent, _ -> new TreeSet<>()).add(vertex.index);
                }
            }
        }
        return vertices.stream()
                .map(vertex -> new Seat(
                        vertex.node(),
                        vertex.seat.dataAddress(),
                        Arrays.stream(vertex.parents).boxed().toList(),
                        vertex.seat.site(),
                        Optional.ofNullable(childrenToDial.get(vertex.index)).map(List::copyOf)))
                .toList();
    }

    private Vertex add(Seat seat) {
        Vertex vertex = new Vertex(seat, vertices.size());
        vertices.add(vertex);
        byNode.put(seat.node(), vertex);
        return vertex;
    }

    private void repairStripe(int stripe) {
        for (Vertex vertex : vertices) {
            vertex.reachesSource = false;
            vertex.children.clear();
        }
        Map<Vertex, List<NodeId>> cutOff = new LinkedHashMap<>();
        for (Vertex vertex : vertices) {
            int parent = vertex.parents[stripe];
            if (parent != StripePlan.NO_PARENT
                    && reachability.canConnect(vertices.get(parent).node(), vertex.node())) {
                vertices.get(parent).children.add(vertex);
            } else if (!vertex.node().equals(source)) {
                cutOff.put(vertex, reachability.path(vertex.node(), source));
            }
        }
        markSubtreeConnected(Objects.requireNonNull(byNode.get(source)));
        // Connect the members nearest to the source first, because the paths of the others may lead through them.
        cutOff.entrySet().stream()
                .sorted(Comparator.comparingInt(entry -> entry.getValue().size()))
                .forEachOrdered(entry -> connect(entry.getKey(), stripe, entry.getValue(), false));
    }

    private static void markSubtreeConnected(Vertex top) {
        ArrayDeque<Vertex> pending = new ArrayDeque<>(List.of(top));
        while (!pending.isEmpty()) {
            Vertex vertex = pending.remove();
            if (!vertex.reachesSource) {
                vertex.reachesSource = true;
                pending.addAll(vertex.children);
            }
        }
    }

    /**
     * Connects a vertex to the source through members of {@code path}, which leads from the vertex to the source in the
     * group's tree. The vertex's new parent is connected first, so no cycle forms. If no member of the path can be its
     * parent, the vertex is left without one. {@code afterFailure} is true if the vertex is being connected on behalf
     * of a descendant that was at either end of a failed dial.
     */
    private void connect(Vertex vertex, int stripe, List<NodeId> path, boolean afterFailure) {
        if (vertex.reachesSource) {
            return;
        }
        boolean followsTree = afterFailure || reachability.isInFailedDial(vertex.node());
        Optional<NodeId> chosen = chooseParent(vertex, stripe, path, followsTree);
        if (chosen.isEmpty()) {
            vertex.parents[stripe] = StripePlan.NO_PARENT;
        } else {
            Vertex parent = Optional.ofNullable(byNode.get(chosen.get())).orElseGet(() -> addRelay(chosen.get()));
            connect(parent, stripe, path.subList(path.indexOf(chosen.get()) + 1, path.size()), followsTree);
            vertex.parents[stripe] = parent.index;
            parent.detourChildren.add(vertex.index);
        }
        markSubtreeConnected(vertex);
    }

    private Vertex addRelay(NodeId node) {
        RosterMember member = reachability.member(node).orElseThrow();
        return add(new Seat(
                node,
                member.member().dataAddress(),
                Collections.nCopies(stripes, StripePlan.NO_PARENT),
                Optional.of(member.site())));
    }

    /**
     * Chooses a vertex's parent. The candidates are the members of the path that can connect to the vertex. Unless
     * {@code followsTree} is set, {@link #preferOtherSites} narrows them down. The first rule that applies decides:
     *
     * <ol>
     *   <li>If the parent in the previous plan is a candidate, keep it.
     *   <li>If {@code followsTree} is set, choose the nearest candidate.
     *   <li>If no candidate receives the stripe yet, choose the farthest candidate.
     *   <li>If the nearest candidate that receives the stripe is not {@linkplain #CHILDREN_PER_RELAY full}, choose it.
     *   <li>Choose the nearest candidate.
     * </ol>
     */
    private Optional<NodeId> chooseParent(Vertex vertex, int stripe, List<NodeId> path, boolean followsTree) {
        List<NodeId> connectable = path.stream()
                .filter(node -> reachability.canConnect(node, vertex.node()))
                .toList();
        List<NodeId> candidates = followsTree ? connectable : preferOtherSites(vertex, stripe, connectable);
        if (candidates.isEmpty()) {
            return Optional.empty();
        }
        Optional<NodeId> former = formerParent(vertex.node(), stripe).filter(candidates::contains);
        if (former.isPresent() || followsTree) {
            return former.or(() -> Optional.of(candidates.getFirst()));
        }
        for (NodeId node : candidates) {
            Vertex candidate = byNode.get(node);
            if (candidate != null && candidate.reachesSource) {
                boolean hasRoom = candidate.detourChildren.size() < CHILDREN_PER_RELAY
                        || candidate.detourChildren.contains(vertex.index);
                return Optional.of(hasRoom ? node : candidates.getFirst());
            }
        }
        return Optional.of(candidates.getLast());
    }

    /**
     * Returns the candidates to consider for the vertex's parent. The stripe enters the vertex's site at this vertex if
     * the source is in another site, and the planned parent is absent or also in another site. In that case, only the
     * candidates outside the vertex's site are returned, unless there are none. Otherwise, all candidates are returned.
     */
    private List<NodeId> preferOtherSites(Vertex vertex, int stripe, List<NodeId> all) {
        int parent = vertex.parents[stripe];
        boolean entersSiteHere = reachability.crossesSites(source, vertex.node())
                && (parent == StripePlan.NO_PARENT
                        || reachability.crossesSites(vertices.get(parent).node(), vertex.node()));
        List<NodeId> outside = all.stream()
                .filter(node -> reachability.crossesSites(node, vertex.node()))
                .toList();
        return entersSiteHere && !outside.isEmpty() ? outside : all;
    }

    private Optional<NodeId> formerParent(NodeId node, int stripe) {
        StripePlan plan = previous;
        return plan == null || stripe >= plan.stripeCount()
                ? Optional.empty()
                : plan.seatOf(node).flatMap(seat -> plan.parentsOf(seat).get(stripe));
    }
}

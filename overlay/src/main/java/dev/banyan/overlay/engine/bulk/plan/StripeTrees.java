package dev.banyan.overlay.engine.bulk.plan;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One tree for each stripe within a <em>unit</em> of {@link SitePlanner}: a region, a site, or a block of nearby members. The
 * vertices are the unit's members, or the smaller units inside it.
 *
 * <p>A stripe enters the unit at one vertex, its <em>entry</em>. It may leave through <em>exports</em>, which are extra
 * leaves that represent targets outside the unit. Each relay takes children mainly in one stripe, its <em>home</em>, so
 * that it sends about as much as it receives.
 *
 * <p>An update keeps the entries and edges that are still valid, and takes time linear in the number of vertices. Not
 * thread-safe.
 *
 * @param <T> identifies a vertex
 */
final class StripeTrees<T> {
    /** The role of a vertex in the stripe trees. */
    enum Role {
        /** The origin of all stripes. It sends each stripe once, unless no other vertex can relay. */
        SOURCE,
        /**
         * A relay that is preferred as the entry of all stripes. Either it already has the content, or it is the one
         * member through which the other members behind the same NAT router are reached.
         */
        HOLDER,
        RELAY,
        /** A slow vertex, which relays only if there is no {@link #RELAY} or {@link #HOLDER}. */
        WEAK,
        LEAF,
        /** A leaf that other members cannot dial, so it must dial its parents. */
        OUTBOUND
    }

    /** A relay's child limit is the stripe count, but at least this number. Narrower trees would be too deep. */
    private static final int CHILD_LIMIT_MIN = 4;

    private static final int NO_HOME = -1;

    private final class Vertex {
        /** Null for an export. */
        final @Nullable T key;

        final List<@Nullable Vertex> parents =
                new ArrayList<@Nullable Vertex>(Collections.<@Nullable Vertex>nCopies(stripes, null));
        Role role = Role.LEAF;
        boolean present;
        boolean canRelay;
        int home = NO_HOME;

        /** The number of children, summed over all stripes. */
        int load;

        /** The number of free child slots in the stripe being planned. {@link #keptChildren} is for that stripe too. */
        int freeSlots;

        final List<Vertex> keptChildren = new ArrayList<>(0);

        Vertex(@Nullable T key) {
            this.key = key;
        }
    }

    private record Candidate<V>(V vertex, int load, int order) {}

    private final int stripes;
    private final int childrenMax;

    /** The vertices, oldest first. Older vertices have received more of the content. */
    private final Map<T, Vertex> vertices = new LinkedHashMap<>();

    private final Map<String, Vertex> exports = new LinkedHashMap<>();
    private final List<@Nullable Vertex> entries;

    StripeTrees(int stripes) {
        this.stripes = stripes;
        this.childrenMax = Math.max(CHILD_LIMIT_MIN, stripes);
        this.entries = new ArrayList<@Nullable Vertex>(Collections.<@Nullable Vertex>nCopies(stripes, null));
    }

    /**
     * Updates the trees for the current vertices.
     *
     * @param roles the role of each vertex; at least one must be a source or able to relay
     * @param exported for each stripe, the outside targets that receive that stripe from one of the vertices
     */
    void update(Map<T, Role> roles, List<List<String>> exported) {
        syncVertices(roles);
        assignHomes();
        chooseEntries();
        Set<String> targets = new LinkedHashSet<>();
        exported.forEach(targets::addAll);
        exports.keySet().retainAll(targets);
        List<List<Vertex>> attached = new ArrayList<>();
        List<List<Vertex>> unplaced = new ArrayList<>();
        for (int stripe = 0; stripe < stripes; stripe++) {
            List<Vertex> stripeExports = exported.get(stripe).stream()
                    .map(target -> exports.computeIfAbsent(target, _ -> new Vertex(null)))
                    .toList();
            attached.add(new ArrayList<>());
            unplaced.add(buildTree(stripe, stripeExports, attached.get(stripe)));
        }
        for (int stripe = 0; stripe < stripes; stripe++) {
            attachUnplaced(stripe, unplaced.get(stripe), attached.get(stripe));
        }
        attachOutbound();
    }

    /** Returns the vertex's parent in a stripe; null for the stripe's entry. */
    @Nullable
    T parent(T vertex, int stripe) {
        Vertex parent = Objects.requireNonNull(vertices.get(vertex)).parents.get(stripe);
        return parent == null ? null : parent.key;
    }

    /** Returns the vertex that sends a stripe to an outside target that was passed to the last {@link #update}. */
    T exporter(String target, int stripe) {
        return keyOf(Objects.requireNonNull(exports.get(target)).parents.get(stripe));
    }

    /** Returns the vertices, oldest first. */
    Set<T> keys() {
        return vertices.keySet();
    }

    private T keyOf(@Nullable Vertex vertex) {
        return Objects.requireNonNull(Objects.requireNonNull(vertex).key);
    }

    private void syncVertices(Map<T, Role> roles) {
        vertices.forEach((key, vertex) -> vertex.present = roles.containsKey(key));
        vertices.values().removeIf(vertex -> !vertex.present);
        boolean hasStrong = roles.containsValue(Role.RELAY) || roles.containsValue(Role.HOLDER);
        roles.forEach((key, role) -> {
            Vertex vertex = vertices.computeIfAbsent(key, Vertex::new);
            vertex.present = true;
            vertex.role = role;
            vertex.canRelay = role == Role.RELAY || role == Role.HOLDER || (role == Role.WEAK && !hasStrong);
            vertex.home = vertex.canRelay ? vertex.home : NO_HOME;
            vertex.load = 0;
        });
    }

    private void assignHomes() {
        int[] counts = new int[stripes];
        vertices.values().stream().filter(vertex -> vertex.home != NO_HOME).forEach(vertex -> counts[vertex.home]++);
        for (Vertex vertex : vertices.values()) {
            if (vertex.canRelay && vertex.home == NO_HOME) {
                vertex.home = indexOfLeast(counts);
                counts[vertex.home]++;
            }
        }
        // Rebalance the homes by moving the newest relays, which have the fewest children to lose.
        List<Vertex> youngestFirst = new ArrayList<>(vertices.values());
        Collections.reverse(youngestFirst);
        for (Vertex vertex : youngestFirst) {
            int rarestHome = indexOfLeast(counts);
            if (vertex.canRelay && counts[vertex.home] > counts[rarestHome] + 1) {
                counts[vertex.home]--;
                vertex.home = rarestHome;
                counts[rarestHome]++;
            }
        }
    }

    private static int indexOfLeast(int[] counts) {
        int least = 0;
        for (int i = 1; i < counts.length; i++) {
            least = counts[i] < counts[least] ? i : least;
        }
        return least;
    }

    /**
     * Chooses the entry of each stripe. If the vertices include the source, it is the entry. Otherwise a {@link
     * Role#HOLDER} is the entry. Without either, the previous entry is kept if it is still present and still relays,
     * because a new entry would have to fetch chunks from outside the unit again, although the previous entry has
     * already received them.
     */
    private void chooseEntries() {
        List<Vertex> relays =
                vertices.values().stream().filter(vertex -> vertex.canRelay).toList();
        Optional<Vertex> source = vertices.values().stream()
                .filter(vertex -> vertex.role == Role.SOURCE)
                .findFirst();
        Optional<Vertex> holder =
                relays.stream().filter(vertex -> vertex.role == Role.HOLDER).findFirst();
        for (int stripe = 0; stripe < stripes; stripe++) {
            int currentStripe = stripe;
            entries.set(
                    stripe,
                    source.or(() -> holder)
                            .or(() -> Optional.ofNullable(entries.get(currentStripe))
                                    .filter(entry -> entry.present && entry.canRelay))
                            .or(() -> relays.stream()
                                    .filter(relay -> relay.home == currentStripe)
                                    .findFirst())
                            .orElseGet(() -> relays.get(currentStripe % relays.size())));
        }
    }

    /**
     * Builds a stripe's tree. Only the entry and the relays whose home is this stripe take children. If there is no
     * such relay, one relay with another home takes at most one child.
     *
     * @param stripeExports the exports of this stripe
     * @param attached an output list, to which the attached vertices are added
     * @return the vertices for which there was no free child slot
     */
    private List<Vertex> buildTree(int stripe, List<Vertex> stripeExports, List<Vertex> attached) {
        Vertex entry = Objects.requireNonNull(entries.get(stripe));
        entry.parents.set(stripe, null);
        List<Vertex> others = new ArrayList<>();
        List<Vertex> relays = new ArrayList<>();
        for (Vertex vertex : vertices.values()) {
            vertex.freeSlots = vertex.home == stripe ? childrenMax : 0;
            vertex.keptChildren.clear();
            if (!vertex.equals(entry) && vertex.role != Role.OUTBOUND) {
                others.add(vertex);
                if (vertex.canRelay) {
                    relays.add(vertex);
                }
            }
        }
        entry.freeSlots = Math.max(1, entry.freeSlots);
        if (entry.home != stripe && !relays.isEmpty() && relays.stream().noneMatch(relay -> relay.home == stripe)) {
            // No relay has this stripe as its home. Give one relay a child slot, so that the entry's only child can
            // forward the stripe.
            relays.get(stripe % relays.size()).freeSlots = 1;
        }
        List<Vertex> withSlots = new ArrayList<>();
        List<Vertex> leaves = new ArrayList<>();
        for (Vertex vertex : others) {
            (vertex.freeSlots > 0 ? withSlots : leaves).add(vertex);
        }
        // Among the leaves, attach lightly loaded relays first: attachUnplaced may still give them children.
        leaves.sort(Comparator.comparingInt(vertex -> vertex.canRelay ? vertex.load : Integer.MAX_VALUE));
        if (entry.home != stripe && !withSlots.isEmpty()) {
            // The entry has only one slot. Free it for a vertex that can take children.
            stripeExports.stream()
                    .filter(export -> entry.equals(export.parents.get(stripe)))
                    .forEach(export -> export.parents.set(stripe, null));
        }
        attached.add(entry);
        List<Vertex> unplaced = new ArrayList<>();
        // Place the vertices that can take children first. Otherwise a leaf that keeps its parent could occupy the slot
        // that such a vertex needs. Interleave the exports with the relays, so that a stripe passes through the unit in
        // few hops.
        place(stripe, interleave(withSlots, stripeExports), attached, unplaced);
        place(stripe, leaves, attached, unplaced);
        return unplaced;
    }

    /**
     * Attaches the vertices in {@code order}. A vertex keeps its previous parent if that parent has a free slot, and
     * otherwise becomes a child of the first attached vertex that has a free slot. Vertices that find no slot are added to
     * {@code unplaced}.
     */
    private void place(int stripe, List<Vertex> order, List<Vertex> attached, List<Vertex> unplaced) {
        List<Vertex> parentless = new ArrayList<>();
        for (Vertex vertex : order) {
            Vertex parent = vertex.parents.get(stripe);
            if (parent != null && parent.present && parent.role != Role.OUTBOUND && parent.freeSlots > 0) {
                parent.freeSlots--;
                parent.load++;
                parent.keptChildren.add(vertex);
            } else {
                parentless.add(vertex);
            }
        }
        addKeptSubtrees(attached, 0);
        int next = 0;
        for (Vertex vertex : parentless) {
            while (next < attached.size() && attached.get(next).freeSlots == 0) {
                next++;
            }
            if (next == attached.size()) {
                unplaced.add(vertex);
            } else {
                attached.get(next).freeSlots--;
                setParent(vertex, attached.get(next), stripe);
                attached.add(vertex);
                addKeptSubtrees(attached, attached.size() - 1);
            }
        }
    }

    /**
     * Extends {@code attached} with subtrees that were kept from the previous update. It appends the kept descendants
     * of every vertex in that list from index {@code first} on.
     */
    private void addKeptSubtrees(List<Vertex> attached, int first) {
        for (int i = first; i < attached.size(); i++) {
            attached.addAll(attached.get(i).keptChildren);
            attached.get(i).keptChildren.clear();
        }
    }

    private void setParent(Vertex child, Vertex parent, int stripe) {
        child.parents.set(stripe, parent);
        parent.load++;
    }

    private static <E> List<E> interleave(List<E> first, List<E> second) {
        List<E> all = new ArrayList<>();
        for (int i = 0; i < Math.max(first.size(), second.size()); i++) {
            if (i < first.size()) {
                all.add(first.get(i));
            }
            if (i < second.size()) {
                all.add(second.get(i));
            }
        }
        return all;
    }

    /**
     * Attaches the vertices that found no free slot to relays, regardless of the relays' home stripes. {@link
     * #formerOrLeastLoaded} chooses the relay. If no relay is attached, the stripe's entry becomes the parent.
     */
    private void attachUnplaced(int stripe, List<Vertex> unplaced, List<Vertex> attached) {
        if (unplaced.isEmpty()) {
            return;
        }
        Set<Vertex> relayVertices = new LinkedHashSet<>();
        attached.stream().filter(vertex -> vertex.canRelay).forEach(relayVertices::add);
        PriorityQueue<Candidate<Vertex>> candidates = byLoad(relayVertices);

        for (Vertex vertex : unplaced) {
            Vertex parent = formerOrLeastLoaded(vertex.parents.get(stripe), relayVertices, candidates, childrenMax)
                    .orElse(attached.getFirst());
            setParent(vertex, parent, stripe);
            if (vertex.canRelay) {
                relayVertices.add(vertex);
                candidates.add(new Candidate<>(vertex, vertex.load, relayVertices.size()));
            }
        }
    }

    /**
     * Attaches the {@link Role#OUTBOUND} vertices. They are first divided evenly among the relays, and each takes all
     * stripes from its relay over a single link. For the vertices that are left over by this division, a relay is
     * chosen separately for each stripe.
     */
    private void attachOutbound() {
        List<Vertex> outbound = vertices.values().stream()
                .filter(vertex -> vertex.role == Role.OUTBOUND)
                .toList();
        if (outbound.isEmpty()) {
            return;
        }
        Set<Vertex> relayVertices = new LinkedHashSet<>();
        vertices.values().stream().filter(vertex -> vertex.canRelay).forEach(relayVertices::add);
        PriorityQueue<Candidate<Vertex>> candidates = byLoad(relayVertices);
        int evenlyDividedCount =
                relayVertices.isEmpty() ? 0 : outbound.size() / relayVertices.size() * relayVertices.size();
        int fairLoad = childrenMax + (relayVertices.isEmpty() ? 0 : stripes * outbound.size() / relayVertices.size());
        for (int i = 0; i < outbound.size(); i++) {
            Vertex vertex = outbound.get(i);
            for (int stripe = 0; stripe < stripes; stripe++) {
                Optional<Vertex> parent = i < evenlyDividedCount && stripe > 0
                        ? Optional.ofNullable(vertex.parents.getFirst())
                        : formerOrLeastLoaded(vertex.parents.get(stripe), relayVertices, candidates, fairLoad);
                setParent(vertex, parent.orElse(Objects.requireNonNull(entries.get(stripe))), stripe);
            }
        }
    }

    private PriorityQueue<Candidate<Vertex>> byLoad(Set<Vertex> relayVertices) {
        PriorityQueue<Candidate<Vertex>> candidates = new PriorityQueue<>(
                Comparator.<Candidate<Vertex>>comparingInt(Candidate::load).thenComparingInt(Candidate::order));
        relayVertices.forEach(vertex -> candidates.add(new Candidate<>(vertex, vertex.load, candidates.size())));
        return candidates;
    }

    /**
     * Returns the former parent if it can still relay, and either its load is below {@code fairLoad} or no candidate
     * has a lower load. Otherwise returns the least loaded candidate.
     */
    private Optional<Vertex> formerOrLeastLoaded(
            @Nullable Vertex former,
            Set<Vertex> relayVertices,
            PriorityQueue<Candidate<Vertex>> candidates,
            int fairLoad) {
        while (!candidates.isEmpty()
                && candidates.element().load() != candidates.element().vertex().load) {
            Candidate<Vertex> outdated = candidates.remove();
            candidates.add(new Candidate<>(outdated.vertex(), outdated.vertex().load, outdated.order()));
        }
        return Optional.ofNullable(candidates.peek())
                .map(least -> former != null
                                && relayVertices.contains(former)
                                && (former.load < fairLoad || former.load <= least.load())
                        ? former
                        : least.vertex());
    }
}

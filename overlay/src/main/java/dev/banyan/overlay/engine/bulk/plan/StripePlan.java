package dev.banyan.overlay.engine.bulk.plan;

import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The plan for one transfer, which has one tree for each stripe. All these trees begin at the source and span the same
 * members.
 *
 * <p>A plan is only a hint; members work around edges that fail. A plan's content never changes, but the class is not
 * thread-safe, because it has lazily built caches.
 */
public final class StripePlan {
    /** Replaces the parent's seat index for the source, and for a member to which the plan assigns no parent. */
    public static final int NO_PARENT = -1;

    private final Version version;
    private final List<Seat> seats;
    /**
     * The seat index of each member. It avoids a linear search, which takes milliseconds for 10,000 members, and is
     * built eagerly because the constructor usually runs off the event loop.
     */
    private final Map<NodeId, Integer> indices;
    /** Built lazily, because most plans are executed without losing a member. */
    private @Nullable Substitutes substitutes;

    private @Nullable PullPeers pullPeers;

    /**
     * Creates a plan.
     *
     * @param version determines which of two plans is newer
     * @param seats the members, including the source
     * @throws IllegalArgumentException if there are no seats or no stripes, or if the seats differ in their number of
     *     stripes
     */
    public StripePlan(Version version, List<Seat> seats) {
        this.version = version;
        this.seats = List.copyOf(seats);
        this.indices = new LinkedHashMap<>(2 * seats.size());
        int stripes = seats.isEmpty() ? 0 : seats.getFirst().parents().size();
        if (stripes == 0) {
            throw new IllegalArgumentException("a plan must have members and stripes");
        }
        for (int index = 0; index < seats.size(); index++) {
            Seat seat = seats.get(index);
            if (seat.parents().size() != stripes) {
                throw new IllegalArgumentException("all members of a plan must have the same number of stripes");
            }
            indices.putIfAbsent(seat.node(), index);
        }
    }

    public Version version() {
        return version;
    }

    public List<Seat> seats() {
        return seats;
    }

    int stripeCount() {
        return seats.getFirst().parents().size();
    }

    /**
     * Orders plans by their epoch, which is a sequence number, and then by the root that made them. A root chooses an
     * epoch above the latest one that it knows.
     */
    public record Version(long epoch, NodeId root) implements Comparable<Version> {
        private static final Comparator<Version> ORDER =
                Comparator.comparingLong(Version::epoch).thenComparing(Version::root);

        @Override
        public int compareTo(Version other) {
            return ORDER.compare(this, other);
        }
    }

    /**
     * A member's entry in the plan.
     *
     * @param dataAddress the {@code host:port} at which the member accepts links
     * @param parents for each stripe, the seat index of the parent, or {@link #NO_PARENT}
     * @param site absent if the plan has no sites, or was relayed by a Banyan version that does not support sites
     * @param dialledChildren the seat indices of the children that this member dials, because they cannot dial it;
     *     absent if there are none
     */
    public record Seat(
            NodeId node,
            String dataAddress,
            List<Integer> parents,
            Optional<Site> site,
            Optional<List<Integer>> dialledChildren) {
        private static final int ADDRESS_CHARS_MAX = 255;

        Site siteOrNone() {
            return site.orElse(Site.NONE);
        }

        Routing.Peer peer() {
            return new Routing.Peer(node, dataAddress, site);
        }

        /** Whether this member dials the child with this seat index. */
        boolean dials(int child) {
            return dialledChildren.isPresent() && dialledChildren.get().contains(child);
        }

        public Seat(NodeId node, String dataAddress, List<Integer> parents, Optional<Site> site) {
            this(node, dataAddress, parents, site, Optional.empty());
        }

        public Seat {
            parents = List.copyOf(parents);
            if (dataAddress.length() > ADDRESS_CHARS_MAX) {
                throw new IllegalArgumentException("the data address of " + node + " has " + dataAddress.length()
                        + " characters, at most " + ADDRESS_CHARS_MAX + " are allowed");
            }
        }
    }

    /** Returns the member's seat index; empty if the member is not in the plan. */
    public Optional<Integer> seatOf(NodeId node) {
        return Optional.ofNullable(indices.get(node));
    }

    /** Returns the seat's parent in each stripe; empty for {@link #NO_PARENT}. */
    public List<Optional<NodeId>> parentsOf(int seat) {
        List<Optional<NodeId>> parents = new ArrayList<>();
        for (int parent : seats.get(seat).parents()) {
            parents.add(
                    parent == NO_PARENT
                            ? Optional.empty()
                            : Optional.of(seats.get(parent).node()));
        }
        return parents;
    }

    /** Returns the seat's parent in each stripe; a {@linkplain Substitutes backup} replaces one in {@code lost}. */
    public List<Optional<NodeId>> parentsOf(int seat, Set<NodeId> lost) {
        return IntStream.range(0, stripeCount())
                .mapToObj(stripe -> parentOrBackup(seat, stripe, lost::contains))
                .toList();
    }

    Optional<NodeId> parentOrBackup(int seat, int stripe, Predicate<NodeId> lost) {
        Seat own = seats.get(seat);
        int parent = own.parents().get(stripe);
        if (parent == NO_PARENT || !lost.test(seats.get(parent).node())) {
            return parent == NO_PARENT
                    ? Optional.empty()
                    : Optional.of(seats.get(parent).node());
        }
        // A recipient that accepts no connections has no children. Any member that forwards chunks can therefore
        // replace its lost parent without forming a cycle.
        return own.node().isDialable()
                ? substitutes().backup(seat, stripe, lost)
                : substitutes().upstreamForNewcomer(own.node(), own.siteOrNone(), stripe, lost);
    }

    PullPeers pullPeers() {
        if (pullPeers == null) {
            pullPeers = new PullPeers(this);
        }
        return pullPeers;
    }

    Substitutes substitutes() {
        if (substitutes == null) {
            substitutes = new Substitutes(seats);
        }
        return substitutes;
    }

    /**
     * Returns the members that accept connections and receive a stripe from {@code parent}. These are its planned
     * children, even those in {@code lost}, and the members for which it now replaces a lost parent. A source that
     * accepts no connections dials these members.
     */
    public List<Seat> childrenOf(NodeId parent, Set<NodeId> lost) {
        int parentSeat = indices.getOrDefault(parent, seats.size());
        return IntStream.range(0, seats.size())
                .filter(seat -> seats.get(seat).node().isDialable())
                .filter(seat -> isParent(parentSeat, seat)
                        || (!lost.isEmpty() && parentsOf(seat, lost).contains(Optional.of(parent))))
                .mapToObj(seats::get)
                .toList();
    }

    /** Returns the parent in each stripe for a member that joined after the plan was made. */
    public List<Optional<NodeId>> parentsOf(NodeId newcomer, Site site, Set<NodeId> lost) {
        return IntStream.range(0, stripeCount())
                .mapToObj(stripe -> substitutes().upstreamForNewcomer(newcomer, site, stripe, lost::contains))
                .toList();
    }

    public boolean isParent(int parent, int child) {
        return seats.get(child).parents().contains(parent);
    }
}

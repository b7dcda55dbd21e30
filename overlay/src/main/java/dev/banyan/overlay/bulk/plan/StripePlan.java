package dev.banyan.overlay.bulk.plan;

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
 * The way each stripe of one transfer shall take, as the group's root plans it: a tree for each stripe over the same members, from
 * the source. Only a hint: what does not work is repaired around. Never changes; not thread-safe.
 */
public final class StripePlan {
    /** The parent of the source. */
    public static final int NO_PARENT = -1;

    private final Version version;
    private final List<Seat> seats;
    /** Made with the plan, mostly beside the event loop: a search among ten thousand members takes milliseconds. */
    private final Map<NodeId, Integer> places;
    /** Built when first needed, since most plans are followed without a loss. */
    private @Nullable Substitutes substitutes;

    private @Nullable PullPeers pullPeers;

    /**
     * @param version which plan is the newer one
     * @param seats the members, the source among them; all have as many parents, else {@link IllegalArgumentException}
     */
    public StripePlan(Version version, List<Seat> seats) {
        this.version = version;
        this.seats = List.copyOf(seats);
        this.places = new LinkedHashMap<>(2 * seats.size());
        int stripes = seats.isEmpty() ? 0 : seats.get(0).parents().size();
        if (stripes == 0) {
            throw new IllegalArgumentException("a plan must have members and stripes");
        }
        for (int place = 0; place < seats.size(); place++) {
            Seat seat = seats.get(place);
            if (seat.parents().size() != stripes) {
                throw new IllegalArgumentException("all members of a plan must have the same number of stripes");
            }
            places.putIfAbsent(seat.node(), place);
        }
    }

    public Version version() {
        return version;
    }

    public List<Seat> seats() {
        return seats;
    }

    /** To how many stripes the chunks are dealt. */
    int stripeCount() {
        return seats.get(0).parents().size();
    }

    /** Orders plans: by the epoch, which each root takes above the last it knows of; between two roots by the root. */
    public record Version(long epoch, NodeId root) implements Comparable<Version> {
        private static final Comparator<Version> ORDER =
                Comparator.comparingLong(Version::epoch).thenComparing(Version::root);

        @Override
        public int compareTo(Version other) {
            return ORDER.compare(this, other);
        }
    }

    /**
     * A member of the plan.
     *
     * @param dataAddress {@code host:port} where its links are accepted
     * @param parents for each stripe the place of its parent among the seats; {@link #NO_PARENT} at the source
     * @param site absent if the plan knows no sites, or a version without sites has relayed it
     * @param dialledChildren the places of the children that this member dials, because they cannot dial it; absent if there are none
     */
    public record Seat(
            NodeId node,
            String dataAddress,
            List<Integer> parents,
            Optional<Site> site,
            Optional<List<Integer>> dialledChildren) {
        private static final int ADDRESS_CHARS_MAX = 255;

        /** The member's site; {@link Site#NONE} if it is unknown. */
        Site siteOrNone() {
            return site.orElse(Site.NONE);
        }

        /** Whether this member dials the child at that place. */
        boolean dials(int child) {
            return dialledChildren.isPresent() && dialledChildren.get().contains(child);
        }

        /** A member whose children all dial it. */
        public Seat(NodeId node, String dataAddress, List<Integer> parents, Optional<Site> site) {
            this(node, dataAddress, parents, site, Optional.empty());
        }

        /** In a plan without sites. */
        public Seat(NodeId node, String dataAddress, List<Integer> parents) {
            this(node, dataAddress, parents, Optional.empty());
        }

        public Seat {
            parents = List.copyOf(parents);
            if (dataAddress.length() > ADDRESS_CHARS_MAX) {
                throw new IllegalArgumentException("the data address of " + node + " has " + dataAddress.length()
                        + " characters, at most " + ADDRESS_CHARS_MAX + " are allowed");
            }
        }
    }

    /** The member's place among the seats; empty if it is not in the plan. */
    public Optional<Integer> seatOf(NodeId node) {
        return Optional.ofNullable(places.get(node));
    }

    /** For each stripe the parent of the seat; empty at the source. */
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

    /** For each stripe who is to push it to the seat while some members cannot be reached: its parent, or else its {@link Substitutes backup}. */
    public List<Optional<NodeId>> parentsOf(int seat, Set<NodeId> lost) {
        return IntStream.range(0, stripeCount())
                .mapToObj(stripe -> upstream(seat, stripe, lost::contains))
                .toList();
    }

    Optional<NodeId> upstream(int seat, int stripe, Predicate<NodeId> lost) {
        Seat own = seats.get(seat);
        int parent = own.parents().get(stripe);
        if (parent == NO_PARENT || !lost.test(seats.get(parent).node())) {
            return parent == NO_PARENT
                    ? Optional.empty()
                    : Optional.of(seats.get(parent).node());
        }
        // A recipient that only dials out is nobody's parent, so it may turn to any relay.
        return own.node().isDialable()
                ? substitutes().backup(seat, stripe, lost)
                : substitutes().forNewcomer(own.node(), own.siteOrNone(), stripe, lost);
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
     * The dialable members that take a stripe from that one: its children by the plan, lost or not, and those whose backup it is. A
     * source that cannot be dialled dials these.
     */
    public List<Seat> childrenOf(NodeId parent, Set<NodeId> lost) {
        int parentSeat = places.getOrDefault(parent, seats.size());
        return IntStream.range(0, seats.size())
                .filter(seat -> seats.get(seat).node().isDialable())
                .filter(seat -> isParent(parentSeat, seat)
                        || (!lost.isEmpty() && parentsOf(seat, lost).contains(Optional.of(parent))))
                .mapToObj(seats::get)
                .toList();
    }

    /** For each stripe who is to push it to a member that has come since the plan; see {@link Substitutes#forNewcomer}. */
    public List<Optional<NodeId>> parentsOf(NodeId newcomer, Site site, Set<NodeId> lost) {
        return IntStream.range(0, stripeCount())
                .mapToObj(stripe -> substitutes().forNewcomer(newcomer, site, stripe, lost::contains))
                .toList();
    }

    /** Whether the one seat is the parent of the other in any stripe. */
    public boolean isParent(int parent, int child) {
        return seats.get(child).parents().contains(parent);
    }
}

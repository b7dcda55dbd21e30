package dev.banyan.overlay.bulk.plan;

import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The way each stripe of one transfer shall take, as the group's root plans it: a tree for each stripe over the same members, from
 * the source. Only a hint: what does not work is repaired around. Never changes.
 */
public final class StripePlan {
    /** The parent of the source. */
    public static final int NO_PARENT = -1;

    private final Version version;
    private final List<Seat> seats;
    /** Made with the plan, mostly beside the event loop: a search among ten thousand members takes milliseconds. */
    private final Map<NodeId, Integer> places;
    /** The seats that pass on any stripe. */
    private final BitSet relaying = new BitSet();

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
            for (int parent : seat.parents()) {
                if (parent != NO_PARENT) {
                    relaying.set(parent);
                }
            }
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

    /** Whether all chunks go along a {@link StripeChain}. */
    boolean isChain() {
        return stripeCount() == 1;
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
     */
    public record Seat(NodeId node, String dataAddress, List<Integer> parents) {
        private static final int ADDRESS_CHARS_MAX = 255;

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

    /**
     * For each stripe who is to push it to the seat while some members cannot be reached: its parent, or else its backup. The orphans of a
     * member stand in a line behind their grandparent, in the order of the seats, so that it sends the stripe once as before and each of them
     * once more; those that pass on nothing by the plan, and may not want to, are behind the others. Whom a seat gets comes before it in one
     * order of the whole stripe, so members that know of different losses form no cycle. A recipient that only dials out is nobody's parent, so it
     * may turn to any relay, as a newcomer does.
     */
    public List<Optional<NodeId>> parentsOf(int seat, Set<NodeId> lost) {
        List<Optional<NodeId>> parents = parentsOf(seat);
        if (lost.isEmpty()) {
            return parents;
        }
        NodeId node = seats.get(seat).node();
        List<Optional<NodeId>> reached = new ArrayList<>();
        for (int stripe = 0; stripe < parents.size(); stripe++) {
            if (parents.get(stripe).filter(lost::contains).isEmpty()) {
                reached.add(parents.get(stripe));
            } else {
                reached.add(
                        node.isDialable()
                                ? backup(seat, stripe, lost)
                                : parentsOf(node, lost).get(stripe));
            }
        }
        return reached;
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

    /**
     * For each stripe who is to push it to a member that has come since the plan: one that passes on anyway, but not the source, another for
     * each newcomer; of a chain the last. Where nobody else passes on anything, any member that is to have the file, and the
     * source if none of them can be dialled.
     *
     * @param lost members that cannot be reached: the next one takes the place of each, the others stay
     */
    public List<Optional<NodeId>> parentsOf(NodeId newcomer, Set<NodeId> lost) {
        List<NodeId> receivers = new ArrayList<>();
        List<NodeId> relays = new ArrayList<>();
        List<NodeId> sources = new ArrayList<>();
        for (int seat = 0; seat < seats.size(); seat++) {
            if (!seats.get(seat).node().isDialable()) {
                continue;
            }
            boolean source = seats.get(seat).parents().contains(NO_PARENT);
            (source ? sources : receivers).add(seats.get(seat).node());
            if (!source && relaying.get(seat) != isChain()) {
                relays.add(seats.get(seat).node());
            }
        }
        List<NodeId> able = !relays.isEmpty() ? relays : receivers.isEmpty() ? sources : receivers;
        List<Optional<NodeId>> parents = new ArrayList<>();
        for (int stripe = 0; stripe < stripeCount(); stripe++) {
            int first = newcomer.name().hashCode() + stripe;
            parents.add(IntStream.range(0, able.size())
                    .mapToObj(next -> able.get(Math.floorMod(first + next, able.size())))
                    .filter(node -> !lost.contains(node))
                    .findFirst());
        }
        return parents;
    }

    /** Empty if all before it are lost, the source as well. */
    private Optional<NodeId> backup(int seat, int stripe, Set<NodeId> lost) {
        int orphan = seat;
        // What came over the net may have a cycle.
        for (int level = 0; level < seats.size(); level++) {
            int parent = seats.get(orphan).parents().get(stripe);
            if (parent == NO_PARENT || parent == seat) {
                return Optional.empty();
            }
            NodeId node = seats.get(parent).node();
            Optional<NodeId> found = lost.contains(node) ? inFront(orphan, stripe, lost) : Optional.of(node);
            if (found.isPresent()) {
                return found;
            }
            orphan = parent;
        }
        return Optional.empty();
    }

    /** Who stands before the seat in the line of those that have the same parent; empty if it is the first that can be reached. */
    private Optional<NodeId> inFront(int seat, int stripe, Set<NodeId> lost) {
        int parent = seats.get(seat).parents().get(stripe);
        List<NodeId> relays = new ArrayList<>();
        int leavesInFront = 0;
        boolean isRelay = relaying.get(seat);
        for (int other = 0; other < seats.size(); other++) {
            boolean before = other < seat;
            if (other == seat || seats.get(other).parents().get(stripe) != parent) {
                continue;
            }
            if (relaying.get(other)) {
                if ((before || !isRelay) && !lost.contains(seats.get(other).node())) {
                    relays.add(seats.get(other).node());
                }
            } else if (before) {
                leavesInFront++;
            }
        }
        if (relays.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(relays.get(isRelay ? relays.size() - 1 : leavesInFront % relays.size()));
    }

    /** Whether the one seat is the parent of the other in any stripe. */
    public boolean isParent(int parent, int child) {
        return seats.get(child).parents().contains(parent);
    }
}

package dev.banyan.overlay.engine.bulk.plan;

import dev.banyan.overlay.engine.bulk.plan.StripePlan.Seat;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Finds the substitute (<em>backup</em>) for a member's lost parent in a {@link StripePlan}, and the upstream of a
 * <em>newcomer</em>, a member that is not in the plan. A <em>relay</em> has children in some stripe of the plan, and a
 * <em>leaf</em> has none.
 *
 * <p>The children of a lost member, its <em>orphans</em>, form a chain below their grandparent. The grandparent thus
 * still sends only one copy of the stripe, and each orphan sends one extra copy, to the next orphan. The chain is
 * ordered by site, starting with the lost member's site, and then by seat. Leaves come last in their site, because they
 * may be unwilling to forward chunks. If some orphans in a site are relays, the leaves in that site receive the stripe
 * directly from these relays instead of extending the chain; see {@link #siblingBackup}.
 *
 * <p>All members of a stripe are totally ordered, and a member's backup always precedes that member. Members therefore
 * cannot form a cycle, even if they know of different losses.
 */
final class Substitutes {
    private final List<Seat> seats;

    /** Maps each parent's seat to its children in any stripe, in seat order. */
    private final Map<Integer, List<Integer>> children = new LinkedHashMap<>();

    private final BitSet relaySeats = new BitSet();

    private final Site[] sites;

    /** Caches, for each site, the members that serve its newcomers if no member is lost. */
    private final Map<Site, List<NodeId>> newcomerUpstreams = new LinkedHashMap<>();

    Substitutes(List<Seat> seats) {
        this.seats = seats;
        for (int seat = 0; seat < seats.size(); seat++) {
            for (int parent : seats.get(seat).parents()) {
                List<Integer> childSeats = parent == StripePlan.NO_PARENT
                        ? null
                        : children.computeIfAbsent(parent, _ -> new ArrayList<>());
                if (childSeats != null && (childSeats.isEmpty() || childSeats.getLast() != seat)) {
                    childSeats.add(seat);
                }
            }
        }
        this.sites = new Site[seats.size()];
        for (int seat = 0; seat < seats.size(); seat++) {
            sites[seat] = seats.get(seat).siteOrNone();
            relaySeats.set(seat, children.containsKey(seat));
        }
    }

    List<Integer> childrenOf(int seat) {
        return children.getOrDefault(seat, List.of());
    }

    private boolean isRelay(int seat) {
        return relaySeats.get(seat);
    }

    private Site site(int seat) {
        return sites[seat];
    }

    private NodeId node(int seat) {
        return seats.get(seat).node();
    }

    private int parent(int seat, int stripe) {
        return seats.get(seat).parents().get(stripe);
    }

    /**
     * Returns the seat's backup in a stripe, or its planned parent if that parent is not lost. The result is empty if
     * no member before the seat can serve it and the source is lost too, or if the plan has a cycle.
     */
    Optional<NodeId> backup(int seat, int stripe, Predicate<NodeId> lost) {
        int orphan = seat;
        // The walk is bounded, because a plan received from the network may have a cycle.
        for (int level = 0; level < seats.size(); level++) {
            int parent = parent(orphan, stripe);
            if (parent == StripePlan.NO_PARENT || parent == seat) {
                return Optional.empty();
            }
            Optional<NodeId> found =
                    lost.test(node(parent)) ? siblingBackup(orphan, stripe, lost) : Optional.of(node(parent));
            if (found.isPresent()) {
                return found;
            }
            orphan = parent;
        }
        return Optional.empty();
    }

    /**
     * Returns the sibling that serves as the seat's backup; empty if no usable sibling precedes the seat in the chain.
     * A relay uses the nearest relay before it in the chain. Leaves are instead spread over the siblings in their site
     * that are relays, if there are any.
     */
    private Optional<NodeId> siblingBackup(int seat, int stripe, Predicate<NodeId> lost) {
        int parent = parent(seat, stripe);
        List<Integer> relays = new ArrayList<>();
        List<Integer> earlierLeaves = new ArrayList<>();
        List<Integer> siblingsInOtherSites = new ArrayList<>();
        for (int other : childrenOf(parent)) {
            if (other == seat || parent(other, stripe) != parent) {
                continue;
            }
            if (!site(other).equals(site(seat))) {
                siblingsInOtherSites.add(other);
            } else if (!isRelay(other) && other < seat) {
                earlierLeaves.add(other);
            } else if (isRelay(other) && (other < seat || !isRelay(seat)) && !lost.test(node(other))) {
                relays.add(other);
            }
        }
        if (!relays.isEmpty()) {
            return Optional.of(
                    node(relays.get(isRelay(seat) ? relays.size() - 1 : earlierLeaves.size() % relays.size())));
        }
        // If the stripe entered this site through the lost parent, use a sibling leaf in the same site as the backup.
        // Otherwise each leaf would receive its own copy from another site.
        boolean mayUseLeafAsBackup =
                !isRelay(seat) && isSiteEntry(parent, stripe) && site(parent).equals(site(seat));
        Optional<NodeId> leaf =
                mayUseLeafAsBackup ? lastUsable(earlierLeaves, Comparator.naturalOrder(), lost) : Optional.empty();
        return leaf.isPresent() ? leaf : backupInEarlierSite(seat, parent, siblingsInOtherSites, lost);
    }

    private boolean isSiteEntry(int seat, int stripe) {
        int parent = parent(seat, stripe);
        return parent != StripePlan.NO_PARENT && !site(parent).equals(site(seat));
    }

    private Optional<NodeId> backupInEarlierSite(int seat, int parent, List<Integer> siblings, Predicate<NodeId> lost) {
        if (siblings.isEmpty()) {
            return Optional.empty();
        }
        Comparator<Integer> bySite = Comparator.<Integer>comparingInt(
                        other -> site(parent).distanceTo(site(other)))
                .thenComparing(this::site);
        List<Integer> earlier = siblings.stream()
                .filter(other -> isRelay(other) && bySite.compare(other, seat) < 0)
                .toList();
        return lastUsable(earlier, bySite.thenComparing(Comparator.naturalOrder()), lost);
    }

    private Optional<NodeId> lastUsable(List<Integer> candidates, Comparator<Integer> order, Predicate<NodeId> lost) {
        return candidates.stream()
                .filter(other -> node(other).isDialable() && !lost.test(node(other)))
                .max(order)
                .map(this::node);
    }

    /**
     * Returns the upstream of a newcomer, or the backup of a recipient that only dials out. Only members that accept
     * connections are considered, and only in the nearest site that has such members. The candidates are that site's
     * relays other than the source, and a hash of the newcomer's name selects one of them. If the plan has only one
     * stripe, its tree is a single path, and the candidates are the site's leaves instead. Without candidates, any
     * recipient in that site is used, or the source if the site has no usable recipient.
     *
     * @param lost members to skip in favour of the next candidate. A loss changes the result only for the newcomers
     *     that used the lost member
     */
    Optional<NodeId> upstreamForNewcomer(NodeId newcomer, Site site, int stripe, Predicate<NodeId> lost) {
        int startIndex = newcomer.name().hashCode() + stripe;
        Optional<NodeId> usual = firstNotLost(
                newcomerUpstreams.computeIfAbsent(site, _ -> newcomerUpstreams(site, _ -> false)), startIndex, lost);
        return usual.isPresent() || seats.getFirst().site().isEmpty()
                ? usual
                : firstNotLost(newcomerUpstreams(site, lost), startIndex, lost);
    }

    private static Optional<NodeId> firstNotLost(List<NodeId> choices, int startIndex, Predicate<NodeId> lost) {
        return IntStream.range(0, choices.size())
                .mapToObj(next -> choices.get(Math.floorMod(startIndex + next, choices.size())))
                .filter(lost.negate())
                .findFirst();
    }

    private List<NodeId> newcomerUpstreams(Site site, Predicate<NodeId> lost) {
        int[] usable = IntStream.range(0, seats.size())
                .filter(seat -> node(seat).isDialable() && !lost.test(node(seat)))
                .toArray();
        int nearest = Arrays.stream(usable)
                .map(seat -> site.distanceTo(site(seat)))
                .min()
                .orElse(0);
        boolean hasOneStripe = seats.getFirst().parents().size() == 1;
        List<NodeId> recipients = new ArrayList<>();
        List<NodeId> candidates = new ArrayList<>();
        List<NodeId> sources = new ArrayList<>();
        for (int seat : usable) {
            if (site.distanceTo(site(seat)) == nearest) {
                boolean source = seats.get(seat).parents().contains(StripePlan.NO_PARENT);
                (source ? sources : recipients).add(node(seat));
                if (!source && isRelay(seat) != hasOneStripe) {
                    candidates.add(node(seat));
                }
            }
        }
        return !candidates.isEmpty() ? candidates : recipients.isEmpty() ? sources : recipients;
    }
}

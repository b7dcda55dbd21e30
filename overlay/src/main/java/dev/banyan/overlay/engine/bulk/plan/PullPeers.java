package dev.banyan.overlay.engine.bulk.plan;

import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Chooses a member's pull peers: the additional members of its own site that it dials in order to request chunks from them.
 *
 * <p>In each site, the recipients that accept connections and have a parent in the plan form a ring. Each ring member dials up to
 * {@link #DIALLED_PEERS_MAX} of its successors, at most halfway around the ring. Thus no two members dial each other, and each accepts about as
 * many links as it dials. The members outside the ring dial members of the ring. If the source accepts connections, a sample of the
 * recipients in the source's site also dials the source. {@link TransferHeader#sourcePeerCount} limits the size of that sample,
 * separately for the ring and for the recipients that accept no connections.
 */
final class PullPeers {
    /** The maximum number of peers that one member dials, excluding the source. */
    static final int DIALLED_PEERS_MAX = 8;

    private final StripePlan plan;

    /** For each site, the ring: the seat indices of the recipients that accept connections, in ascending order. */
    private final Map<Site, List<Integer>> rings = new TreeMap<>();

    /** For each site, the seat indices of the recipients that only dial out. */
    private final Map<Site, List<Integer>> undialableSeats = new TreeMap<>();

    PullPeers(StripePlan plan) {
        this.plan = plan;
        for (int index = 0; index < plan.seats().size(); index++) {
            StripePlan.Seat seat = plan.seats().get(index);
            if (seat.parents().getFirst() != StripePlan.NO_PARENT) {
                (seat.node().isDialable() ? rings : undialableSeats)
                        .computeIfAbsent(seat.siteOrNone(), _ -> new ArrayList<>())
                        .add(index);
            }
        }
    }

    /** Returns the peers that a member should dial, excluding its parents and children in the plan. */
    List<Routing.Peer> of(NodeId member, Site site, TransferHeader header) {
        int seat = plan.seatOf(member).orElse(-1);
        List<Integer> ring = rings.getOrDefault(site, List.of());
        List<Integer> seatsOfOwnKind = member.isDialable() ? ring : undialableSeats.getOrDefault(site, List.of());
        int position = Collections.binarySearch(seatsOfOwnKind, seat);
        Set<Integer> chosen = new TreeSet<>();
        if (position >= 0 && member.isDialable()) {
            addSuccessors(ring, position, chosen);
        } else if (!ring.isEmpty()) {
            // Ring members accept a limited number of links, and may be far outnumbered by the members outside the
            // ring. Each outside member therefore dials fewer peers as the number of outside members grows.
            int count = Math.min(
                    DIALLED_PEERS_MAX, 2 * DIALLED_PEERS_MAX * ring.size() / Math.max(1, seatsOfOwnKind.size()));
            for (int i = 0; i < count; i++) {
                chosen.add(ring.get(Math.floorMod(member.digest() + i, ring.size())));
            }
        }
        // The members that dial the source are evenly spaced in their list of seats.
        int sampleSize = header.sourcePeerCount();
        if (position >= 0
                && (long) position * sampleSize % seatsOfOwnKind.size() < sampleSize
                && header.source().isDialable()) {
            plan.seatOf(header.source())
                    .filter(source -> plan.seats().get(source).siteOrNone().equals(site))
                    .ifPresent(chosen::add);
        }
        return chosen.stream()
                .filter(other -> seat < 0 || !(plan.isParent(seat, other) || plan.isParent(other, seat)))
                .map(plan.seats()::get)
                .map(StripePlan.Seat::peer)
                .toList();
    }

    /** Chooses successors on the ring at geometrically growing distances, so that few hops connect any two members. */
    private static void addSuccessors(List<Integer> ring, int position, Set<Integer> chosen) {
        int distanceMax = (2 * position < ring.size() ? ring.size() : ring.size() - 1) / 2;
        int distance = 0;
        for (int i = 1; i <= DIALLED_PEERS_MAX && distance < distanceMax; i++) {
            distance = Math.max(distance + 1, (int) StrictMath.pow(ring.size() / 2.5, (double) i / DIALLED_PEERS_MAX));
            chosen.add(ring.get((position + distance) % ring.size()));
        }
    }
}

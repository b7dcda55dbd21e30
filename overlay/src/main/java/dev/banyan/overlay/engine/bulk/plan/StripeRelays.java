package dev.banyan.overlay.engine.bulk.plan;

import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Plans a transfer in which fewer than two members per stripe are eligible as relays. Each stripe has one relay,
 * which receives the stripe from the source and forwards it to all other recipients. Every member is therefore at most
 * two hops from the source. One member may be the relay of several stripes.
 */
final class StripeRelays {
    private final NodeId source;
    private final int stripes;
    /** The relay of each stripe. A relay keeps its stripe from plan to plan for as long as it is eligible. */
    private final TreeMap<Integer, NodeId> relays = new TreeMap<>();

    StripeRelays(NodeId source, int stripes) {
        this.source = source;
        this.stripes = stripes;
    }

    /**
     * Assigns each member's parent in each stripe.
     *
     * @param eligible the eligible members: those other than the source that may have children. If there are none, the
     *     source sends to all members itself
     * @return one seat per member, in the order of {@code roster}
     */
    List<StripePlan.Seat> seats(SortedMap<NodeId, RosterMember> roster, List<NodeId> eligible) {
        assignRelays(eligible);
        List<NodeId> nodes = List.copyOf(roster.keySet());
        int sourceSeat = nodes.indexOf(source);
        List<Integer> relaySeats = new ArrayList<>();
        for (int stripe = 0; stripe < stripes; stripe++) {
            NodeId relay = relays.get(stripe);
            relaySeats.add(relay == null ? sourceSeat : nodes.indexOf(relay));
        }
        List<StripePlan.Seat> seats = new ArrayList<>();
        for (RosterMember member : roster.values()) {
            int seat = seats.size();
            List<Integer> parents = relaySeats.stream()
                    .map(relay -> seat == sourceSeat ? StripePlan.NO_PARENT : seat == relay ? sourceSeat : (int) relay)
                    .toList();
            seats.add(member.seat(parents));
        }
        return seats;
    }

    /**
     * Adopts the source's children in an earlier plan as the relays, because they already have the chunks that the
     * source has sent, whereas it might have to send them again to any other relay. Children that accept no connections
     * are not adopted. Does nothing if that plan has a different number of stripes.
     */
    void continueFrom(StripePlan plan) {
        if (plan.stripeCount() != stripes) {
            return;
        }
        int sourceSeat = plan.seatOf(source).orElseThrow();
        for (StripePlan.Seat seat : plan.seats()) {
            for (int stripe = 0; stripe < stripes; stripe++) {
                if (seat.node().isDialable() && seat.parents().get(stripe) == sourceSeat) {
                    relays.put(stripe, seat.node());
                }
            }
        }
    }

    /** Assigns each stripe without a relay to the eligible member that relays the fewest stripes. */
    private void assignRelays(List<NodeId> eligible) {
        relays.values().retainAll(eligible);
        TreeMap<NodeId, Integer> loads = new TreeMap<>();
        eligible.forEach(node -> loads.put(node, 0));
        relays.values().forEach(node -> loads.merge(node, 1, Integer::sum));
        for (int stripe = 0; stripe < stripes && !loads.isEmpty(); stripe++) {
            if (!relays.containsKey(stripe)) {
                NodeId leastLoaded = Collections.min(loads.entrySet(), Map.Entry.comparingByValue())
                        .getKey();
                relays.put(stripe, leastLoaded);
                loads.merge(leastLoaded, 1, Integer::sum);
            }
        }
    }
}

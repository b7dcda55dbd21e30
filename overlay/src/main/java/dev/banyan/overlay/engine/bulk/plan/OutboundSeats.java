package dev.banyan.overlay.engine.bulk.plan;

import dev.banyan.overlay.engine.bulk.plan.StripePlan.Seat;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Extends a plan with the recipients that accept no connections (that <em>only dial out</em>). The given plan contains
 * only the other members.
 *
 * <p>These recipients forward nothing, and are spread evenly over the relays. First, every relay is assigned the same
 * number of them, preferably its own children in the group's tree. A relay sends all stripes to its assigned
 * recipients, so each of them needs only one link.
 *
 * <p>The remaining recipients are fewer than the relays. Each of them takes each stripe from whichever relay is least
 * loaded. Their stripes are spread over several relays because, in a large group, a relay that sent a whole extra copy
 * would halve the rate of all its descendants.
 */
final class OutboundSeats {
    private final NodeId source;
    /** Maps each recipient that took all stripes from a single relay in the last plan to that relay. */
    private SortedMap<NodeId, NodeId> soleRelays = new TreeMap<>();

    OutboundSeats(NodeId source) {
        this.source = source;
    }

    private boolean isOutboundRecipient(NodeId node) {
        return !node.isDialable() && !node.equals(source);
    }

    /** Returns the roster without the recipients that only dial out; the same map if it has none. */
    SortedMap<NodeId, RosterMember> withoutOutbound(SortedMap<NodeId, RosterMember> roster) {
        if (roster.keySet().stream().noneMatch(this::isOutboundRecipient)) {
            return roster;
        }
        SortedMap<NodeId, RosterMember> others = new TreeMap<>(roster);
        others.keySet().removeIf(this::isOutboundRecipient);
        return others;
    }

    /**
     * Returns the planned seats, followed by a seat for each recipient that only dials out.
     *
     * @param planned the seats of the members that {@link #withoutOutbound} returns; they keep their indices
     * @param weak slow members, which relay only if no other member can
     */
    List<Seat> addTo(List<Seat> planned, SortedMap<NodeId, RosterMember> roster, Set<NodeId> weak) {
        if (planned.size() == roster.size()) {
            return planned;
        }
        List<RosterMember> recipients = roster.values().stream()
                .filter(member -> isOutboundRecipient(member.id()))
                .toList();
        int stripes = planned.getFirst().parents().size();
        SortedMap<NodeId, Integer> relays = relays(planned, roster, weak);
        soleRelays = assignSoleRelays(recipients, relays.keySet());

        int[] loads = new int[planned.size()];
        planned.forEach(seat -> seat.parents().stream()
                .filter(parent -> parent != StripePlan.NO_PARENT)
                .forEach(parent -> loads[parent]++));
        PriorityQueue<Integer> leastLoaded = new PriorityQueue<>(
                Comparator.<Integer>comparingInt(seat -> loads[seat]).thenComparingInt(seat -> seat));
        leastLoaded.addAll(relays.values());

        List<Seat> seats = new ArrayList<>(planned);
        for (RosterMember recipient : recipients) {
            NodeId relay = soleRelays.get(recipient.id());
            seats.add(recipient.seat(
                    relay == null
                            ? chooseRelayPerStripe(stripes, leastLoaded, loads)
                            : Collections.nCopies(stripes, relays.getOrDefault(relay, StripePlan.NO_PARENT))));
        }
        return seats;
    }

    /**
     * Returns the seat index of each relay. The source is the fallback if there is no other relay, provided that it can
     * be dialled.
     */
    private SortedMap<NodeId, Integer> relays(
            List<Seat> planned, SortedMap<NodeId, RosterMember> roster, Set<NodeId> weak) {
        SortedMap<NodeId, Integer> relays = new TreeMap<>();
        SortedMap<NodeId, Integer> sourceOnly = new TreeMap<>();
        IntStream.range(0, planned.size()).forEach(seat -> {
            NodeId node = planned.get(seat).node();
            RosterMember member = roster.get(node);
            if (node.equals(source)) {
                sourceOnly.put(node, seat);
            } else if (member != null && member.member().slots() > 0) {
                relays.put(node, seat);
            }
        });
        if (!weak.containsAll(relays.keySet())) {
            relays.keySet().removeAll(weak);
        }
        return relays.isEmpty() && source.isDialable() ? sourceOnly : relays;
    }

    /**
     * Assigns an equal number of recipients to each relay: first those that it had in the last plan, then its children
     * in the group's tree, then any others.
     */
    private SortedMap<NodeId, NodeId> assignSoleRelays(List<RosterMember> recipients, Set<NodeId> relays) {
        SortedMap<NodeId, NodeId> assigned = new TreeMap<>();
        int recipientsPerRelay = relays.isEmpty() ? 0 : recipients.size() / relays.size();
        if (recipientsPerRelay == 0) {
            return assigned;
        }
        TreeMap<NodeId, Integer> remainingQuotaByRelay = new TreeMap<>();
        relays.forEach(relay -> remainingQuotaByRelay.put(relay, recipientsPerRelay));
        recipients.forEach(m ->
                assignIfRoom(m.id(), Optional.ofNullable(soleRelays.get(m.id())), remainingQuotaByRelay, assigned));
        recipients.forEach(m -> assignIfRoom(m.id(), m.parent(), remainingQuotaByRelay, assigned));
        recipients.forEach(m -> assignIfRoom(
                m.id(), remainingQuotaByRelay.keySet().stream().findFirst(), remainingQuotaByRelay, assigned));
        return assigned;
    }

    private static void assignIfRoom(
            NodeId recipient,
            Optional<NodeId> relay,
            SortedMap<NodeId, Integer> remainingQuotaByRelay,
            SortedMap<NodeId, NodeId> assigned) {
        if (relay.isPresent()
                && remainingQuotaByRelay.containsKey(relay.get())
                && assigned.putIfAbsent(recipient, relay.get()) == null) {
            remainingQuotaByRelay.computeIfPresent(relay.get(), (_, free) -> free > 1 ? free - 1 : null);
        }
    }

    private static List<Integer> chooseRelayPerStripe(int stripes, PriorityQueue<Integer> leastLoaded, int[] loads) {
        List<Integer> parents = new ArrayList<>();
        for (int stripe = 0; stripe < stripes; stripe++) {
            Integer relay = leastLoaded.poll();
            parents.add(relay == null ? StripePlan.NO_PARENT : relay);
            if (relay != null) {
                loads[relay]++;
                leastLoaded.add(relay);
            }
        }
        return parents;
    }
}

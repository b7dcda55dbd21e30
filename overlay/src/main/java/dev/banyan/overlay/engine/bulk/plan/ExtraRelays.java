package dev.banyan.overlay.engine.bulk.plan;

import dev.banyan.tree.protocol.NodeId;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Chooses members that relay a transfer although they are not among its recipients. Such relays serve recipients that
 * only dial out. For every {@value #RECIPIENTS_PER_RELAY} of these recipients, the transfer needs one member, other
 * than the source, that can forward chunks. If the source also only dials out, it cannot connect to these recipients,
 * so at least one forwarding member is needed. Relays are added if too few of the recipients can forward chunks.
 */
public final class ExtraRelays {
    private static final int RECIPIENTS_PER_RELAY = 16;

    private ExtraRelays() {}

    /**
     * Adds the extra relays to the participants of a transfer. Members of the current plan are chosen first. Next come
     * the parents, in the group's tree, of recipients that only dial out. Parents with more such recipients are
     * preferred.
     *
     * @param participants the source and the recipients; the chosen relays are added to this map
     * @param roster all members of the group
     * @param current the transfer's current plan; null if there is none
     */
    public static void addTo(
            NavigableMap<NodeId, RosterMember> participants,
            NodeId source,
            SortedMap<NodeId, RosterMember> roster,
            @Nullable StripePlan current) {
        TreeMap<NodeId, Integer> outboundOnlyChildrenByParent = new TreeMap<>();
        int outboundOnlyCount = 0;
        int forwardingRecipientCount = 0;
        for (RosterMember member : participants.values()) {
            if (member.id().equals(source)) {
                continue;
            }
            forwardingRecipientCount += member.member().slots() > 0 ? 1 : 0;
            if (!member.id().isDialable()) {
                outboundOnlyCount++;
                member.parent().ifPresent(parent -> outboundOnlyChildrenByParent.merge(parent, 1, Integer::sum));
            }
        }
        int relaysMin = outboundOnlyCount > 0 && !source.isDialable() ? 1 : 0;
        int missingRelays = Math.max(relaysMin, outboundOnlyCount / RECIPIENTS_PER_RELAY) - forwardingRecipientCount;
        if (missingRelays <= 0) {
            return;
        }
        LinkedHashSet<NodeId> candidates = new LinkedHashSet<>();
        if (current != null) {
            current.seats().forEach(seat -> candidates.add(seat.node()));
        }
        outboundOnlyChildrenByParent.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .forEach(parent -> candidates.add(parent.getKey()));
        for (NodeId candidate : candidates) {
            RosterMember member = roster.get(candidate);
            boolean canRelay = member != null && member.member().slots() > 0;
            if (missingRelays > 0 && canRelay && participants.putIfAbsent(candidate, member) == null) {
                missingRelays--;
            }
        }
    }
}

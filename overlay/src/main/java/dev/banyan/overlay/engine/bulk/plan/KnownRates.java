package dev.banyan.overlay.engine.bulk.plan;

import dev.banyan.overlay.engine.bulk.transfer.AccessRate;
import dev.banyan.tree.protocol.NodeId;
import java.util.SortedMap;
import java.util.function.ToLongFunction;

/** The distribution of the uplink or downlink rates that members have reported. Unknown rates are excluded. */
final class KnownRates {
    private final long[] ascending;

    private KnownRates(long[] ascending) {
        this.ascending = ascending;
    }

    /**
     * Collects one rate from each member.
     *
     * @param roster the members, by ID
     * @param rate selects the uplink or downlink rate; returns 0 if it is unknown
     */
    static KnownRates of(SortedMap<NodeId, RosterMember> roster, ToLongFunction<AccessRate> rate) {
        return new KnownRates(roster.values().stream()
                .mapToLong(m -> rate.applyAsLong(m.access()))
                .filter(bitsPerSecond -> bitsPerSecond > 0)
                .sorted()
                .toArray());
    }

    /**
     * Returns a quantile of the known rates.
     *
     * @param part fraction of the members with a lower rate; at least 0 and less than 1
     * @return bits per second; 0 if nothing is known
     */
    long quantile(double part) {
        return ascending.length == 0 ? 0 : ascending[(int) (part * ascending.length)];
    }
}

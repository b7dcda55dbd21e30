package dev.banyan.overlay.engine.bulk.plan;

import dev.banyan.overlay.engine.bulk.transfer.AccessRate;
import dev.banyan.tree.protocol.NodeId;
import java.util.SortedMap;
import java.util.function.ToLongFunction;

/** The distribution of the uplink or downlink rates that members have reported, excluding unknown rates. */
final class KnownRates {
    private final long[] ascending;

    private KnownRates(long[] ascending) {
        this.ascending = ascending;
    }

    /** Collects the rate that {@code rate} selects from each member; 0 means unknown. */
    static KnownRates of(SortedMap<NodeId, RosterMember> roster, ToLongFunction<AccessRate> rate) {
        return new KnownRates(roster.values().stream()
                .mapToLong(m -> rate.applyAsLong(m.access()))
                .filter(bitsPerSecond -> bitsPerSecond > 0)
                .sorted()
                .toArray());
    }

    /** Returns a quantile of the known rates in bits per second, or 0 if none is known. The fraction is in [0, 1). */
    long quantile(double fraction) {
        return ascending.length == 0 ? 0 : ascending[(int) (fraction * ascending.length)];
    }
}

package dev.banyan.overlay.bulk.coordinator;

import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeProtocol;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/** Sums the verified bytes of a large transfer on the way to its source, so that each link carries one number per interval. */
final class ProgressSum {
    private final long intervalNanos;
    private final Map<NodeId, Long> neighbours = new TreeMap<>();
    private long ownBytes;
    private long toldBytes;
    private Optional<NodeId> toldTo = Optional.empty();
    private long nextNanos = Long.MIN_VALUE;

    ProgressSum(Duration interval) {
        this.intervalNanos = interval.toNanos();
    }

    void own(long verifiedBytes) {
        ownBytes = verifiedBytes;
    }

    void heard(NodeId neighbour, long verifiedBytes) {
        neighbours.put(neighbour, verifiedBytes);
    }

    void lose(NodeId neighbour) {
        neighbours.remove(neighbour);
        toldTo = toldTo.filter(other -> !other.equals(neighbour));
    }

    /** The sum over this node and the members behind its neighbours, except for the neighbour towards the source. */
    long bytes(Optional<NodeId> towardsSource) {
        long bytes = ownBytes;
        for (Map.Entry<NodeId, Long> neighbour : neighbours.entrySet()) {
            bytes += towardsSource.equals(Optional.of(neighbour.getKey())) ? 0 : neighbour.getValue();
        }
        return Math.max(0, bytes);
    }

    /** When {@link #takeDue} returns something, or {@link TreeProtocol#NEVER}. */
    long nextWakeNanos(Optional<NodeId> towardsSource) {
        long known = towardsSource.equals(toldTo) ? toldBytes : 0;
        return towardsSource.isPresent() && bytes(towardsSource) != known ? nextNanos : TreeProtocol.NEVER;
    }

    /** Returns the sum if it is due for the neighbour towards the source. */
    OptionalLong takeDue(Optional<NodeId> towardsSource, long nowNanos) {
        if (nowNanos < nextWakeNanos(towardsSource)) {
            return OptionalLong.empty();
        }
        towardsSource.ifPresent(neighbours::remove);
        toldTo = towardsSource;
        toldBytes = bytes(towardsSource);
        nextNanos = nowNanos + intervalNanos;
        return OptionalLong.of(toldBytes);
    }
}

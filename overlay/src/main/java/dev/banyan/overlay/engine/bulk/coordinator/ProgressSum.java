package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeProtocol;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;

/**
 * Sums the bytes that the members of a transfer have verified. {@link ResultReports#enableSumsIfLarge} decides which
 * transfers use these sums. The sums travel along the tree toward the transfer's source, so that each link carries one
 * number instead of one report per member.
 *
 * <p>When a subtree moves, its bytes must leave the sum on its old path before they enter the sum on the new path, or
 * the source would count them twice. Decreases are therefore forwarded at once. If a positive sum was sent on the old
 * path, the first sum on the new path is delayed by {@code ownInterval}, a parameter of the constructor.
 */
final class ProgressSum {
    private final long ownIntervalNanos;
    private final long relayIntervalNanos;
    private final Map<NodeId, Long> neighbourSums = new TreeMap<>();
    private long ownBytes;
    private long sentBytes;
    private Optional<NodeId> sentTo = Optional.empty();
    private long sentNanos = Long.MIN_VALUE;
    private long delayedUntilNanos = Long.MIN_VALUE;
    private boolean hasNewNeighbourSum;

    /**
     * Creates a sum of zero.
     *
     * @param ownInterval the minimum time between sending two sums if only this node has made progress
     * @param relayInterval the minimum time between sending two sums if a neighbour has sent a new sum; each hop can
     *     add this much delay
     */
    ProgressSum(Duration ownInterval, Duration relayInterval) {
        this.ownIntervalNanos = ownInterval.toNanos();
        this.relayIntervalNanos = Math.min(ownIntervalNanos, relayInterval.toNanos());
    }

    void setOwnBytes(long verifiedBytes) {
        ownBytes = verifiedBytes;
    }

    void received(NodeId neighbour, long verifiedBytes) {
        neighbourSums.put(neighbour, verifiedBytes);
        hasNewNeighbourSum = true;
    }

    void removeNeighbour(NodeId neighbour) {
        neighbourSums.remove(neighbour);
        sentTo = sentTo.filter(other -> !other.equals(neighbour));
    }

    /**
     * Returns this node's verified bytes plus the sums that its neighbours have sent, except for the sum of the
     * neighbour towards the source.
     */
    long bytes(Optional<NodeId> towardsSource) {
        long bytes = ownBytes;
        for (Map.Entry<NodeId, Long> neighbour : neighbourSums.entrySet()) {
            bytes += towardsSource.equals(Optional.of(neighbour.getKey())) ? 0 : neighbour.getValue();
        }
        return Math.max(0, bytes);
    }

    /**
     * Returns the time at which {@link #sendIfDue} must next be called, which may be in the past; {@link
     * TreeProtocol#NEVER} if there is nothing to send.
     */
    long nextWakeNanos(Optional<NodeId> towardsSource) {
        if (!towardsSource.equals(sentTo)) {
            return Long.MIN_VALUE;
        }
        long bytes = bytes(towardsSource);
        if (towardsSource.isEmpty() || bytes == sentBytes) {
            return TreeProtocol.NEVER;
        }
        return bytes < sentBytes
                ? Long.MIN_VALUE
                : Math.max(delayedUntilNanos, sentNanos + (hasNewNeighbourSum ? relayIntervalNanos : ownIntervalNanos));
    }

    /** Sends the sum if it is due, and retracts it from a neighbour that no longer leads to the source. */
    void sendIfDue(Optional<NodeId> towardsSource, long nowNanos, ObjLongConsumer<NodeId> send) {
        if (!towardsSource.equals(sentTo)) {
            if (sentBytes > 0) {
                sentTo.ifPresent(former -> send.accept(former, 0));
                delayedUntilNanos = nowNanos + ownIntervalNanos;
            }
            sentTo = towardsSource;
            sentBytes = 0;
        }
        if (nowNanos >= nextWakeNanos(towardsSource)) {
            sentBytes = bytes(towardsSource);
            sentNanos = nowNanos;
            hasNewNeighbourSum = false;
            send.accept(towardsSource.orElseThrow(), sentBytes);
        }
    }
}

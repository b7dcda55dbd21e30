package dev.banyan.overlay.records;

import dev.banyan.tree.protocol.NodeId;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Chooses the paths on which a revocation bypasses the revoked node in one group. Each path exists twice, because any one node may be the revoked
 * one. Two members, the <em>sentinels</em>, stay connected to the seeds and take revocations to all members that accept links. A member that only
 * dials out stays connected to two of those.
 *
 * @param self this node's name
 * @param members the known members, including this node
 * @param linkAddresses looks up a member's link address; empty for a member behind NAT
 */
public record RevocationPaths(String self, List<NodeId> members, Function<NodeId, Optional<String>> linkAddresses) {
    private static final int REDUNDANCY = 2;
    private static final int SEEDS_MAX = 3;

    /** Whether this node is a sentinel. Core nodes are preferred, because every revocation is taken to them. */
    public boolean isSentinel() {
        return sentinels().anyMatch(member -> member.name().equals(self));
    }

    private Stream<NodeId> sentinels() {
        return members.stream()
                .filter(NodeId::isDialable)
                .sorted(Comparator.comparing(NodeId::isEdge).thenComparing(NodeId::name))
                .limit(REDUNDANCY);
    }

    /** The link addresses of the other members, in a stable order that differs between nodes and so spreads their load. */
    public Stream<String> peers() {
        return members.stream()
                .filter(member -> member.isDialable() && !member.name().equals(self))
                .sorted(Comparator.comparingLong(this::rank))
                .flatMap(member -> linkAddresses.apply(member).stream());
    }

    private long rank(NodeId member) {
        return new SplittableRandom(
                        ((long) self.hashCode() << Integer.SIZE) + member.name().hashCode())
                .nextLong();
    }

    /**
     * The link addresses to which this edge node stays connected.
     *
     * @param seeds the link addresses of the issuer and the seeds
     */
    public List<String> standby(boolean isDialable, List<String> seeds) {
        if (!isDialable) {
            List<String> peers = peers().limit(REDUNDANCY).toList();
            return peers.size() == REDUNDANCY
                    ? peers
                    : Stream.concat(peers.stream(), seeds.stream().limit(SEEDS_MAX))
                            .distinct()
                            .toList();
        }
        if (!isSentinel()) {
            return List.of();
        }
        List<String> sentinels = sentinels()
                .flatMap(member -> linkAddresses.apply(member).stream())
                .toList();
        return seeds.stream()
                .filter(seed -> !sentinels.contains(seed))
                .limit(SEEDS_MAX)
                .toList();
    }
}

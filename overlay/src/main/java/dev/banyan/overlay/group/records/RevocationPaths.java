package dev.banyan.overlay.group.records;

import dev.banyan.tree.protocol.NodeId;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Chooses the standby links of one group: links outside the tree, over which a certificate's revocation spreads even if
 * the revoked node does not forward it. Each path exists twice, because any one node may be revoked. Two members, the
 * sentinels, stay connected to the seeds and forward revocations to all members that accept links. A member that only
 * dials out stays connected to two members that accept links. A site behind NAT has two sentinels of its own, which
 * stay connected to one public member each and forward revocations to the rest of the site.
 *
 * @param self this node's name
 * @param members the known members, including this node
 * @param linkAddresses looks up a member's link address; empty for a member behind NAT
 * @param natSite the names of the members in this node's site, including this node, if the site is behind NAT; otherwise empty
 * @param isMetered whether a member pays for its traffic, and so keeps no standby link
 */
public record RevocationPaths(
        String self,
        List<NodeId> members,
        Function<NodeId, Optional<String>> linkAddresses,
        Set<String> natSite,
        Predicate<NodeId> isMetered) {
    private static final int REDUNDANCY = 2;
    private static final int SEEDS_MAX = 3;

    /** Whether this node is a sentinel. Core nodes are preferred as sentinels: they get every revocation directly. */
    public boolean isSentinel() {
        return sentinels().anyMatch(member -> member.name().equals(self));
    }

    private Stream<NodeId> sentinels() {
        return members.stream()
                .filter(member -> natSite.isEmpty()
                        ? member.isDialable() && linkAddresses.apply(member).isPresent()
                        : natSite.contains(member.name()))
                .filter(isMetered.negate())
                .sorted(Comparator.comparing(NodeId::isEdge).thenComparing(NodeId::name))
                .limit(REDUNDANCY);
    }

    /**
     * The link addresses of the other members that accept links and are not metered. The order is stable, but differs
     * between nodes, so that they do not all choose the same members.
     */
    public Stream<String> peerAddresses() {
        return peerAddresses(self);
    }

    private Stream<String> peerAddresses(String chooser) {
        return members.stream()
                .filter(member -> member.isDialable() && !member.name().equals(self) && !isMetered.test(member))
                .sorted(Comparator.comparingLong(member -> rank(chooser, member)))
                .flatMap(member -> linkAddresses.apply(member).stream());
    }

    private static long rank(String chooser, NodeId member) {
        return new SplittableRandom(((long) chooser.hashCode() << Integer.SIZE)
                        + member.name().hashCode())
                .nextLong();
    }

    /**
     * The link addresses to which this edge node stays connected.
     *
     * @param seeds the link addresses of the certificate issuer and the seeds
     */
    public List<String> standbyAddresses(boolean isDialable, List<String> seeds) {
        if (!isDialable) {
            List<String> peers = peerAddresses().limit(REDUNDANCY).toList();
            return peers.size() == REDUNDANCY
                    ? peers
                    : Stream.concat(peers.stream(), seeds.stream().limit(SEEDS_MAX))
                            .distinct()
                            .toList();
        }
        if (!isSentinel()) {
            return List.of();
        }
        if (!natSite.isEmpty()) {
            return standbyAddressesBehindNat(seeds);
        }
        List<String> sentinels = sentinels()
                .flatMap(member -> linkAddresses.apply(member).stream())
                .toList();
        return seeds.stream()
                .filter(seed -> !sentinels.contains(seed))
                .limit(SEEDS_MAX)
                .toList();
    }

    /** Both sentinels of a site sort the public members the same way, and each picks the one at its own index. */
    private List<String> standbyAddressesBehindNat(List<String> seeds) {
        List<String> sentinels = sentinels().map(NodeId::name).toList();
        List<String> addresses = Stream.concat(peerAddresses(sentinels.getFirst()), seeds.stream())
                .distinct()
                .limit(REDUNDANCY)
                .toList();
        return sentinels.size() < REDUNDANCY || addresses.size() < REDUNDANCY
                ? addresses
                : List.of(addresses.get(sentinels.indexOf(self)));
    }
}

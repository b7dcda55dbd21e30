package dev.banyan.overlay.node;

import dev.banyan.overlay.ClusterView;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.base.BoundedMap;
import dev.banyan.overlay.group.records.RecordService;
import dev.banyan.overlay.group.records.RecordSignatures;
import dev.banyan.overlay.group.records.RecordVisits;
import dev.banyan.overlay.group.records.RevocationPaths;
import dev.banyan.overlay.group.records.RevocationSweep;
import dev.banyan.overlay.group.records.RevocationSweep.Target;
import dev.banyan.overlay.group.records.core.DurableRecord;
import dev.banyan.overlay.group.records.core.RecordStamp;
import dev.banyan.overlay.net.security.Revocation;
import dev.banyan.overlay.node.member.GroupMember;
import dev.banyan.tree.protocol.NodeId;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Delivers certificate revocations to all known nodes, and tracks which nodes have confirmed storing them. Thread-safe. */
public final class Revocations {
    /** A revocation, and the progress of its delivery. */
    public record Spread(Revocation revocation, RevocationSweep.Progress progress) {
        private Spread withUnconfirmed(String name) {
            return new Spread(revocation, progress.withUnconfirmed(name));
        }
    }

    private static final int SWEEPS_MAX = 32;

    private final NodeTrust.Wiring wiring;
    private final String self;
    private final RecordService records;
    private final RecordVisits visits;
    private final RecordExchange exchange;
    /** The delivery of each revocation, by the digest of its record, oldest first. Guarded by its own monitor. */
    private final Map<String, RevocationSweep> sweeps = new BoundedMap<>(SWEEPS_MAX);

    private volatile Supplier<List<Target>> enrolled = List::of;

    Revocations(NodeTrust.Wiring wiring, RecordService records, RecordVisits visits, RecordExchange exchange) {
        this.wiring = wiring;
        this.self = wiring.settings().name();
        this.records = records;
        this.visits = visits;
        this.exchange = exchange;
    }

    /** Sets the supplier of the nodes that the issuer has enrolled. A revocation must reach all of them. */
    void setEnrolledNodes(Supplier<List<Target>> nodes) {
        enrolled = nodes;
    }

    /**
     * Stores and enforces a signed revocation, and delivers it to all known nodes that have not confirmed it.
     * Call this method repeatedly to follow the progress.
     *
     * @return fails with an {@link OverlayException} if the record is not a revocation by a trusted CA, or revokes this
     *     node
     */
    public CompletionStage<Spread> revoke(DurableRecord record) {
        Revocation revocation = RecordSignatures.revocationIn(record).orElse(null);
        if (revocation == null || revocation.name().equalsIgnoreCase(self)) {
            return CompletableFuture.failedStage(new OverlayException(
                    revocation == null
                            ? "the record is not a revocation"
                            : "node " + self + " cannot revoke itself; run the command on another node"));
        }
        RevocationSweep sweep = sweepOf(record);
        boolean isNew = wiring.tls()
                .filter(own -> !own.trust().revocationsOf(revocation.name()).contains(revocation))
                .isPresent();
        CompletableFuture<Boolean> submitted = records.submit(record);
        // RecordService runs requests in order, so isUnsaved sees the result of submit.
        CompletableFuture<Boolean> unsaved = records.isUnsaved(record.id());
        CompletableFuture<Spread> spread = submitted.thenCombine(wiring.view().get(), (valid, cluster) -> {
            if (!valid) {
                throw new OverlayException("the revocation is not signed by a CA in banyan.security.trusted of node "
                        + self + "; use the cluster's CA");
            }
            if (isNew && wiring.settings().edge().isEdge()) {
                // On an edge node, targets() omits the core nodes outside its groups. So also send the record to
                // the anchors: the issuer, the known core nodes and the seeds.
                var _ = exchange.visitAnchors();
            }
            return new Spread(revocation, sweep.advance(targets(revocation, cluster.members()), visits::visit));
        });
        return spread.thenCombine(
                unsaved, (delivery, isUnsaved) -> isUnsaved ? delivery.withUnconfirmed(self) : delivery);
    }

    /**
     * Delivers a new revocation directly to other nodes if the revoked node could block its replication along the tree.
     * This is done only by the revoked node's parent and by the sentinels, which are the members that {@link
     * RevocationPaths} chooses to keep links outside the tree.
     */
    void deliverIfResponsible(DurableRecord record, Revocation revocation, boolean isParentOfRevoked) {
        List<RevocationPaths> sentinelGroups = wiring.revocationPaths()
                .filter(group -> revokesMember(revocation, group) && group.isSentinel())
                .toList();
        if (!isParentOfRevoked && sentinelGroups.isEmpty()) {
            return;
        }
        // Sentinels are needed because a revoked root has no parent to deliver the revocation. The sentinels of a site
        // behind NAT deliver only within that site.
        Predicate<Target> isResponsibleFor = target -> isParentOfRevoked
                || sentinelGroups.stream()
                        .anyMatch(group ->
                                group.natSite().isEmpty() || group.natSite().contains(target.name()));
        sweepOf(record)
                .advance(
                        targets(revocation, List.of()).stream()
                                .filter(isResponsibleFor)
                                .toList(),
                        visits::visit);
    }

    /**
     * Whether the revocation names a member of the group. False if it only replaces a machine, because a whole fleet
     * might be replaced at once, and each replacement would otherwise cause a delivery to all nodes.
     */
    private static boolean revokesMember(Revocation revocation, RevocationPaths group) {
        return !revocation.replaced()
                && group.members().stream().anyMatch(member -> member.name().equalsIgnoreCase(revocation.name()));
    }

    /** Records that the peer has stored each revocation whose stamp matches {@code isHeld}. */
    void recordConfirmations(String peer, Predicate<RecordStamp> isHeld) {
        synchronized (sweeps) {
            sweeps.values().forEach(sweep -> sweep.onPeerHolds(peer, isHeld));
        }
    }

    private RevocationSweep sweepOf(DurableRecord record) {
        synchronized (sweeps) {
            return sweeps.computeIfAbsent(record.stamp().digest(), _ -> new RevocationSweep(record.stamp()));
        }
    }

    private Collection<Target> targets(Revocation revocation, List<ClusterView.Member> coreNodes) {
        Map<String, Target> targets = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        enrolled.get().forEach(node -> targets.put(node.name(), node));
        wiring.cores()
                .forEach(core ->
                        targets.put(core.name(), new Target(core.name(), Optional.of(core.linkAddress()), false)));
        for (GroupMember group : wiring.groups()) {
            Set<String> natSite = group.natSiteMembers();
            for (NodeId member : group.memberIds()) {
                // A member that cannot be dialled gets no address here; it confirms when it contacts the issuer.
                Optional<String> address = member.isDialable()
                                && (!group.connectivityOf(member).isBehindNat() || natSite.contains(member.name()))
                        ? group.linkAddressOf(member)
                                .or(() -> Optional.ofNullable(targets.get(member.name()))
                                        .flatMap(Target::address))
                        : Optional.empty();
                targets.put(member.name(), new Target(member.name(), address, true));
            }
        }
        // A core node whose link address is not known here must confirm as well.
        coreNodes.stream()
                .filter(ClusterView.Member::reachable)
                .forEach(core -> targets.putIfAbsent(core.name(), new Target(core.name(), Optional.empty(), true)));
        targets.remove(self);
        targets.remove(revocation.name());
        // Omit members that were revoked earlier; they stay in the member list for a minute.
        targets.values().removeIf(target -> isStillRevoked(target.name()));
        return targets.values();
    }

    private boolean isStillRevoked(String name) {
        return wiring.tls().orElseThrow().trust().revocationsOf(name).stream()
                        .anyMatch(revocation -> !revocation.replaced() && !hasRestartedSince(name, revocation.at()))
                && enrolled.get().stream().noneMatch(node -> node.name().equalsIgnoreCase(name));
    }

    private boolean hasRestartedSince(String name, Instant time) {
        return wiring.groups().stream()
                .flatMap(group -> group.memberIds().stream())
                .anyMatch(member -> member.name().equalsIgnoreCase(name) && member.incarnation() > time.toEpochMilli());
    }
}

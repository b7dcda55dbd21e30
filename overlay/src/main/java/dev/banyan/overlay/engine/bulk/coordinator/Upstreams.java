package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.overlay.engine.bulk.plan.Routing;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Uses a transfer's plan to choose this node's upstreams and the peers that it dials. A planned
 * parent is <em>lost</em> if a dial or link to it has failed, and is then replaced by a backup from the plan.
 */
record Upstreams(
        Neighbourhood neighbourhood,
        TransferLifecycle lifecycle,
        DialReports reports,
        Consumer<CoordinatorEffect> effects) {
    /** Applies a new plan. {@code selected} is true if the root has named this node as a recipient in a selection. */
    void applyPlan(TransferRecord transfer, Routing routing, boolean selected, long nowNanos) {
        transfer.routing = routing;
        transfer.unreachablePlannedPeers.removeIf(lost -> routing.peer(lost).isEmpty());
        transfer.reachedPeers.removeIf(reached -> routing.peer(reached).isEmpty());
        transfer.failedDials.keySet().removeIf(failed -> routing.peer(failed).isEmpty());
        if (!transfer.takesPart && !transfer.isEvictedFromCache) {
            if (selected && transfer.header.recipients().isSelection()) {
                lifecycle.joinAsSelectedRecipient(transfer);
            } else if (routing.seated()) {
                lifecycle.joinAsRelay(transfer);
            }
        }
        choosePeers(transfer, routing, nowNanos);
        if (!transfer.upstreams.isEmpty()) {
            emitUpstreams(transfer, routing);
        }
    }

    /** Records that a bulk link has opened, so that a lost peer can be an upstream again. */
    void onLinkOpened(TransferRecord transfer, NodeId peer, boolean dialled, long nowNanos) {
        transfer.openLinks.merge(peer, 1, Integer::sum);
        if (dialled) {
            reports.dialSucceeded(transfer, peer);
        }
        if (transfer.routing == null || transfer.routing.peer(peer).isPresent()) {
            transfer.reachedPeers.add(peer);
        }
        if (transfer.unreachablePlannedPeers.remove(peer)) {
            refreshPeers(transfer, nowNanos);
        }
    }

    /**
     * Marks a peer as lost after a failed dial or link, and chooses a replacement. At the source, this applies only to
     * a peer that the source dials. At other nodes, it applies only to an upstream.
     */
    void markLost(TransferRecord transfer, NodeId peer, long nowNanos) {
        boolean planned = transfer.isSource
                ? transfer.plannedPeers.containsKey(peer)
                : transfer.upstreams.contains(Optional.of(peer));
        if (planned && transfer.unreachablePlannedPeers.add(peer)) {
            refreshPeers(transfer, nowNanos);
        }
    }

    /**
     * Records a failed dial. The peer counts as lost unless a link to it is open, for example because the peer has
     * dialled this node.
     */
    void dialFailed(TransferRecord transfer, NodeId peer, long nowNanos) {
        boolean isOnlyForPulls =
                transfer.pullPeers.stream().anyMatch(other -> other.node().equals(peer))
                        && !transfer.upstreams.contains(Optional.of(peer));
        // If this node has reached only tree neighbours and this peer is not one, report the failure even if the plan
        // does not use the connection. The root would otherwise try the connection in a later plan.
        boolean suggestsFirewall = reports.isIsolated(transfer) && neighbourhood.role(peer) == null;
        if (suggestsFirewall || (transfer.plannedPeers.containsKey(peer) && !isOnlyForPulls)) {
            reports.dialFailed(transfer, peer, nowNanos);
        }
        if (!transfer.openLinks.containsKey(peer)) {
            markLost(transfer, peer, nowNanos);
        }
    }

    /**
     * Excludes a peer from the upstreams for the rest of the transfer, after corrupt data or a protocol violation. The
     * source is exempt because it has no backup: the source is dialled again until the chunk arrives intact or this
     * node's transfer fails.
     */
    void banUpstream(TransferRecord transfer, NodeId peer, long nowNanos) {
        if (!peer.equals(transfer.header.source()) && transfer.bannedUpstreams.add(peer)) {
            refreshPeers(transfer, nowNanos);
        }
    }

    void startPulling(TransferRecord transfer, long nowNanos) {
        transfer.isPulling = true;
        refreshPeers(transfer, nowNanos);
    }

    private void refreshPeers(TransferRecord transfer, long nowNanos) {
        Routing routing = transfer.routing;
        if (routing == null) {
            return;
        }
        List<Optional<NodeId>> before = transfer.upstreams;
        choosePeers(transfer, routing, nowNanos);
        if (!transfer.upstreams.equals(before)) {
            emitUpstreams(transfer, routing);
        }
    }

    private void emitUpstreams(TransferRecord transfer, Routing routing) {
        boolean crossesSites =
                transfer.upstreams.stream().flatMap(Optional::stream).anyMatch(peer -> isInOtherSite(routing, peer));
        List<Optional<NodeId>> parents = crossesSites ? routing.upstreams(new TreeSet<>()) : List.of();
        List<Optional<NodeId>> preferred = new ArrayList<>();
        for (int stripe = 0; stripe < transfer.upstreams.size(); stripe++) {
            Optional<NodeId> parent = stripe < parents.size() ? parents.get(stripe) : Optional.empty();
            preferred.add(transfer.upstreams
                    .get(stripe)
                    .filter(peer -> !isInOtherSite(routing, peer) || mayCrossSitesAtOnce(transfer, routing, parent)));
        }
        effects.accept(new CoordinatorEffect.SetPlannedParents(transfer.header.id(), preferred));
    }

    /**
     * Whether this node may use an upstream in another site at once. If not, this node uses that upstream only after a
     * timeout without progress (see {@code CrossSitePolicy}). The delay avoids sending a stripe into a site twice, and
     * applies in two cases.
     *
     * <p>First, a member that is not in the plan yet waits for the next plan, which sends the stripe into the site once
     * for all new members. Second, a member waits if its link to its parent has broken. If that parent has failed, the
     * root chooses another member to receive the stripe for the site. If the parent has not failed, the stripe still
     * enters the site as planned.
     */
    private static boolean mayCrossSitesAtOnce(TransferRecord transfer, Routing routing, Optional<NodeId> parent) {
        boolean parentLinkBroke = parent.filter(transfer.reachedPeers::contains)
                .filter(transfer.unreachablePlannedPeers::contains)
                .isPresent();
        return routing.seated() && !parentLinkBroke;
    }

    private boolean isInOtherSite(Routing routing, NodeId peer) {
        return routing.peer(peer)
                .flatMap(Routing.Peer::site)
                .filter(site -> !site.equals(neighbourhood.site))
                .isPresent();
    }

    /** Recomputes the upstreams and the peers to dial, and closes the links that are no longer needed. */
    private void choosePeers(TransferRecord transfer, Routing routing, long nowNanos) {
        List<NodeId> before = List.copyOf(transfer.plannedPeers.keySet());
        transfer.plannedPeers.clear();
        if (!transfer.takesPart) {
            return;
        }
        if (!transfer.isSource) {
            chooseUpstreamsAndPullPeers(transfer, routing, nowNanos);
        } else if (!neighbourhood.self.isDialable()) {
            routing.childrenToDialAsSource(transfer.unreachablePlannedPeers)
                    .forEach(child -> addPlannedPeer(transfer, routing, child));
        }
        routing.dialledChildren().forEach(child -> addPlannedPeer(transfer, routing, child));
        for (NodeId peer : before) {
            if (transfer.discardDialStateIfUnused(peer)) {
                effects.accept(new CoordinatorEffect.CloseBulkLinks(transfer.header.id(), peer));
            }
        }
    }

    private void chooseUpstreamsAndPullPeers(TransferRecord transfer, Routing routing, long nowNanos) {
        TreeSet<NodeId> excluded = new TreeSet<>(transfer.unreachablePlannedPeers);
        excluded.addAll(transfer.bannedUpstreams);
        transfer.upstreams = routing.upstreams(excluded);
        TreeSet<NodeId> parents = new TreeSet<>();
        if (routing.seated()) {
            routing.upstreams(new TreeSet<>()).forEach(parent -> parent.ifPresent(parents::add));
        }
        for (NodeId parent : parents) {
            // Normally the child dials. If two members are each other's parents in different stripes, the one with the
            // lower ID dials. It does so even if the peer has sent it corrupt data, because the peer may still need
            // this node's stripe.
            boolean dials = routing.isChild(parent)
                    ? neighbourhood.self.compareTo(parent) < 0
                    : !transfer.bannedUpstreams.contains(parent);
            if (dials && !routing.isDialledBy(parent)) {
                addPlannedPeer(transfer, routing, parent);
            }
        }
        for (Optional<NodeId> upstream : transfer.upstreams) {
            upstream.filter(backup -> !parents.contains(backup) && !routing.isChild(backup))
                    .ifPresent(backup -> addPlannedPeer(transfer, routing, backup));
        }
        Optional<List<Routing.Peer>> pullPeers =
                transfer.isPulling ? routing.pullPeers(transfer.header) : Optional.of(List.of());
        transfer.pullPeers = pullPeers.orElse(transfer.pullPeers);
        for (Routing.Peer peer : transfer.pullPeers) {
            if (!transfer.bannedUpstreams.contains(peer.node())
                    && !peer.node().name().equals(neighbourhood.self.name())) {
                transfer.plannedPeers.put(peer.node(), peer.dataAddress());
            }
        }
        if (transfer.upstreams.contains(Optional.<NodeId>empty())) {
            transfer.routes.scheduleRequest(nowNanos);
        } else if (pullPeers.isEmpty() && transfer.pullPeers.isEmpty()) {
            transfer.routes.askForPullPeers(nowNanos);
        }
    }

    /**
     * Adds a peer to those that this node dials. Skips peers that accept no connections. Also skips this node's own
     * identity from before a restart, which a plan may still name.
     */
    private void addPlannedPeer(TransferRecord transfer, Routing routing, NodeId node) {
        routing.peer(node)
                .filter(_ -> node.isDialable() && !node.name().equals(neighbourhood.self.name()))
                .ifPresent(peer -> transfer.plannedPeers.put(node, peer.dataAddress()));
    }
}

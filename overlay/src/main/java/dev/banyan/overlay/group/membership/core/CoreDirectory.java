package dev.banyan.overlay.group.membership.core;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The facts that core nodes share for edge nodes: their link addresses, and whether edge nodes have been admitted.
 *
 * <p>The facts travel in the {@link CoreGreeting} of discovery probes. Each member exchanges them with a few hubs, the members with
 * the lowest addresses. The hubs pass each new {@linkplain CoreGreeting#edgeEpoch epoch} on to all. Nothing is sent while all agree.
 *
 * <p>A pure state machine, not thread-safe.
 */
public final class CoreDirectory {
    /** Beyond this many core nodes, operators are advised to run the others as edge nodes. */
    public static final int RECOMMENDED_CORE_NODES_MAX = 20;

    /** The number of hubs, and the maximum number of members that are probed at once. */
    private static final int HUBS = 8;

    private final CoreCluster.Core self;
    private final boolean formsClusterAlone;
    private final TreeMap<String, CoreGreeting> greetings = new TreeMap<>();

    private long epoch;
    private boolean isClusterMember;
    /** Sorted by address. */
    private List<ClusterPeer> peers = List.of();

    /** The addresses of the reachable members, not downed, that run a release which this node refuses. */
    private List<String> outdated = List.of();

    private int probeCursor;

    /**
     * @param epoch the epoch that the node has saved; see {@link CoreGreeting#edgeEpoch}
     * @param formerPeers the number of other members that the node's previous incarnation knew
     * @param hasSeeds whether the node has seeds other than itself
     */
    public CoreDirectory(CoreCluster.Core self, long epoch, int formerPeers, boolean hasSeeds) {
        this.formsClusterAlone = formerPeers == 0 && !hasSeeds;
        this.self = self;
        this.epoch = epoch;
    }

    /** The advice for a cluster of this many core nodes; empty if it is small enough. */
    public static Optional<String> sizeAdvice(int coreNodes) {
        return coreNodes <= RECOMMENDED_CORE_NODES_MAX
                ? Optional.empty()
                : Optional.of("the cluster has " + coreNodes
                        + " core nodes, which all connect to each other; beyond about " + RECOMMENDED_CORE_NODES_MAX
                        + ", keep 3 to 7 and run the others as edge nodes (banyan.role = edge)");
    }

    /** See {@link CoreGreeting#edgeEpoch}. */
    public long epoch() {
        return epoch;
    }

    /** Whether edge nodes have been admitted, which an odd epoch signifies. */
    public boolean hasEdges() {
        return epoch % 2 == 1;
    }

    /** See {@link CoreCluster#isOutdatedMember}. */
    public boolean isOutdatedMember(String controlAddress) {
        return outdated.contains(controlAddress);
    }

    /** This node and the other members whose link addresses are known, sorted by control address. */
    public List<CoreCluster.Core> cores() {
        List<CoreCluster.Core> cores = new ArrayList<>();
        cores.add(self);
        for (ClusterPeer peer : peers) {
            CoreGreeting greeting = greetings.get(peer.address());
            if (greeting != null) {
                cores.add(new CoreCluster.Core(peer.name(), peer.address(), greeting.linkAddress()));
            }
        }
        cores.sort(Comparator.comparing(CoreCluster.Core::controlAddress));
        return List.copyOf(cores);
    }

    public CoreGreeting greeting() {
        return new CoreGreeting(epoch, self.linkAddress(), hasEdges());
    }

    // ---- the cluster

    /** A new ActorSystem has started, and is in no cluster yet. */
    public void systemStarted() {
        isClusterMember = false;
        peers = List.of();
        outdated = List.of();
        greetings.clear();
    }

    /** The cluster has changed; see {@link MembershipCore#clusterChanged}. */
    public void clusterChanged(boolean isMember, List<ClusterPeer> others) {
        isClusterMember = isMember;
        peers = others.stream()
                .sorted(Comparator.comparing(ClusterPeer::address))
                .toList();
        greetings.keySet().removeIf(address -> !isPeer(address));
        // Omit downed and unreachable members: a successor of another version may already have the same address.
        outdated = peers.stream()
                .filter(peer -> peer.outdated() && peer.reachable() && !peer.hasStatusDown())
                .map(ClusterPeer::address)
                .toList();
    }

    /** Forgets a removed member's greeting, because its successor at that address may have another link port. */
    public void memberRemoved(String address) {
        greetings.remove(address);
    }

    /** A node has sent or answered a probe. Adopts its epoch if higher, and keeps its greeting if it is a member. */
    public void greetingReceived(String address, CoreGreeting greeting) {
        epoch = Math.max(epoch, greeting.edgeEpoch());
        if (isPeer(address)) {
            greetings.put(address, greeting);
        }
    }

    private boolean isPeer(String address) {
        return peers.stream().anyMatch(peer -> peer.address().equals(address));
    }

    /** Returns a few members to probe, because their link address or their epoch is not known to be current. */
    public List<String> membersToProbe() {
        List<String> unsynchronised = unsynchronisedPeers();
        List<String> probed = new ArrayList<>();
        for (int i = 0; i < Math.min(HUBS, unsynchronised.size()); i++) {
            probed.add(unsynchronised.get(Math.floorMod(probeCursor++, unsynchronised.size())));
        }
        return probed;
    }

    /** See {@link CoreCluster#awaitsResponses}. */
    public boolean awaitsResponses() {
        return !greetings.keySet().containsAll(unsynchronisedPeers());
    }

    private List<String> unsynchronisedPeers() {
        List<String> reachable = peers.stream()
                .filter(peer -> isClusterMember && peer.active() && peer.reachable() && !peer.outdated())
                .map(ClusterPeer::address)
                .toList();
        boolean isHub = reachable.size() < HUBS || self.controlAddress().compareTo(reachable.get(HUBS - 1)) < 0;
        return reachable.stream()
                .limit(isHub && epoch > 0 ? reachable.size() : HUBS)
                .filter(address -> !hasSameEpoch(address))
                .toList();
    }

    private boolean hasSameEpoch(String address) {
        CoreGreeting greeting = greetings.get(address);
        return greeting != null && greeting.edgeEpoch() == epoch;
    }

    // ---- edge nodes

    /** See {@link CoreCluster#edgeRefusalReason}. */
    public Optional<String> edgeRefusalReason() {
        return hasEdges() || isClusterMember || formsClusterAlone
                ? Optional.empty()
                : Optional.of("the core node has not joined its cluster yet");
    }

    /** See {@link CoreCluster#admitEdge}. */
    public Optional<String> admitEdge() {
        Optional<String> refusal = edgeRefusalReason();
        if (refusal.isEmpty() && !hasEdges()) {
            epoch++;
        }
        return refusal;
    }
}

package dev.banyan.overlay.membership.core;

import dev.banyan.overlay.text.NameList;
import dev.banyan.tree.protocol.WireVersions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a core node knows of the other core nodes on behalf of edge nodes: their link addresses, which of them are too old for edge nodes,
 * and whether edge nodes have been admitted.
 *
 * <p>Edge nodes and old nodes never share a cluster. Edge nodes wait while an old node is a member. After the first one has been admitted,
 * this node no longer speaks the old protocol version, and downs an old node that slipped in meanwhile.
 *
 * <p>The facts travel in the {@link CoreGreeting} of probes. Each member exchanges them with a few hubs, the members with the lowest
 * addresses, and the hubs pass a new epoch on to all. Nothing is sent while all agree.
 *
 * <p>A pure state machine, not thread-safe. Time is monotonic.
 */
public final class CoreDirectory {
    /** Beyond so many core nodes, operators are advised to run the others as edge nodes. */
    public static final int ADVISED_MAX = 20;

    /** Also the most members that are probed at once. */
    private static final int HUBS = 8;

    /** Three announcements of a root. What was heard of an edge node or an old node counts for so long. */
    private static final Duration RECENT = Duration.ofSeconds(30);

    private static final int NAMED_MAX = 10;

    private static final int OLD_ADDRESSES_MAX = 1024;

    private final CoreCluster.Core self;
    private final int formerPeers;
    private final boolean foundsAlone;
    private final TreeMap<String, CoreGreeting> greetings = new TreeMap<>();
    /** The addresses at which an old node was seen last, in or outside the cluster; earliest first. */
    private final Set<String> oldAddresses = new LinkedHashSet<>();

    private long epoch;
    private boolean member;
    private long memberNanos;
    /** By address. */
    private List<ClusterPeer> peers = List.of();
    /** Old members of a cluster that this node was cut off from, until it has half as many members around it again. */
    private List<String> oldOutOfReach = List.of();

    private int formerSize;
    private @Nullable String oldStranger;
    private long oldStrangerNanos;
    private @Nullable Long edgeNanos;
    private int turn;

    /**
     * @param epoch as the node has saved it; see {@link CoreGreeting#edgeEpoch}
     * @param formerPeers the number of other members that the node's previous incarnation knew
     * @param hasSeeds whether it has seeds other than itself
     */
    public CoreDirectory(CoreCluster.Core self, long epoch, int formerPeers, boolean hasSeeds) {
        this.foundsAlone = formerPeers == 0 && !hasSeeds;
        this.self = self;
        this.epoch = epoch;
        this.formerPeers = formerPeers;
    }

    /** The advice for a cluster of so many core nodes; empty if it is small enough. */
    public static Optional<String> advice(int coreNodes) {
        return coreNodes <= ADVISED_MAX
                ? Optional.empty()
                : Optional.of(
                        "the cluster has " + coreNodes + " core nodes, which all connect to each other; beyond about "
                                + ADVISED_MAX + ", keep 3 to 7 and run the others as edge nodes (banyan.role = edge)");
    }

    /** See {@link CoreGreeting#edgeEpoch}. */
    public long epoch() {
        return epoch;
    }

    /** Whether edge nodes have been admitted. */
    public boolean hasEdges() {
        return epoch % 2 == 1;
    }

    /** The protocol versions that this node speaks now. */
    public WireVersions versions() {
        return hasEdges() ? new WireVersions(WireVersions.EDGES, WireVersions.OWN.newest()) : WireVersions.OWN;
    }

    /** See {@link CoreCluster#refuses}. A downed node keeps its trees, and sends their mail from outside the cluster. */
    public boolean refuses(String controlAddress) {
        return hasEdges() && oldAddresses.contains(controlAddress);
    }

    /** See {@link CoreCluster#hasOldNodes}. One that has left the cluster still counts, because it may have been downed alive. */
    public boolean hasOldNodes() {
        return !hasEdges() && !oldAddresses.isEmpty();
    }

    private void seen(String address, boolean old) {
        oldAddresses.remove(address);
        if (old && oldAddresses.add(address) && oldAddresses.size() > OLD_ADDRESSES_MAX) {
            oldAddresses.remove(oldAddresses.iterator().next());
        }
    }

    /** This node and the other members whose link addresses are known, by control address. */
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

    /** Returns this node's greeting; {@code edgeMembers} says whether one of its groups has an edge node as a member. */
    public CoreGreeting greeting(long nowNanos, boolean edgeMembers) {
        return new CoreGreeting(
                epoch, self.linkAddress(), edgeMembers || (edgeNanos != null && isRecent(edgeNanos, nowNanos)));
    }

    private static boolean isRecent(long nanos, long nowNanos) {
        return nowNanos - nanos < RECENT.toNanos();
    }

    // ---- the cluster

    /** A new ActorSystem runs, which is in no cluster. */
    public void started() {
        if (!oldMembers().isEmpty()) {
            oldOutOfReach = labels(oldMembers());
            formerSize = peers.size() + 1;
        }
        member = false;
        peers = List.of();
        greetings.clear();
    }

    /** The cluster has changed; see {@link MembershipCore#changed}. */
    public void changed(long nowNanos, boolean isMember, List<ClusterPeer> others) {
        memberNanos = member ? memberNanos : nowNanos;
        member = isMember;
        peers = others.stream()
                .sorted(Comparator.comparing(ClusterPeer::address))
                .toList();
        greetings.keySet().removeIf(address -> !isPeer(address));
        // A downed member may already have a successor of another version at its address.
        peers.stream()
                .filter(peer -> !peer.down())
                .forEach(peer -> seen(peer.address(), peer.protocol() < WireVersions.EDGES));
        if (member && 2 * (peers.size() + 1) >= formerSize) {
            oldOutOfReach = List.of();
        }
    }

    /** A member was removed. Its successor at that address may have another link port. */
    public void removed(String address) {
        greetings.remove(address);
    }

    /** A node of version 5 or later has sent or answered a probe. */
    public void greeted(String address, CoreGreeting greeting) {
        epoch = Math.max(epoch, greeting.edgeEpoch());
        seen(address, false);
        if (isPeer(address)) {
            greetings.put(address, greeting);
        }
        if (address.equals(oldStranger)) {
            oldStranger = null;
        }
    }

    /** An old node has sent or answered a probe, as a member of a cluster that may be about to merge with this one. */
    public void greetedByOld(long nowNanos, String address) {
        seen(address, true);
        if (!isPeer(address)) {
            oldStranger = address;
            oldStrangerNanos = nowNanos;
        } else if (address.equals(oldStranger)) {
            oldStranger = null;
        }
    }

    private boolean isPeer(String address) {
        return peers.stream().anyMatch(peer -> peer.address().equals(address));
    }

    /** Returns a few members to probe, because their link address or their epoch is not known to be current. */
    public List<String> toProbe() {
        List<String> behind = behind();
        List<String> probed = new ArrayList<>();
        for (int i = 0; i < Math.min(HUBS, behind.size()); i++) {
            probed.add(behind.get(Math.floorMod(turn++, behind.size())));
        }
        return probed;
    }

    /** See {@link CoreCluster#awaitsResponses}. */
    public boolean awaitsResponses() {
        return !greetings.keySet().containsAll(behind());
    }

    private List<String> behind() {
        List<String> reachable = currentMembers().stream()
                .filter(peer -> member && peer.active() && peer.reachable())
                .map(ClusterPeer::address)
                .toList();
        boolean isHub = reachable.size() < HUBS || self.controlAddress().compareTo(reachable.get(HUBS - 1)) < 0;
        return reachable.stream()
                .limit(isHub && epoch > 0 ? reachable.size() : HUBS)
                .filter(address -> !agrees(address))
                .toList();
    }

    /** Whether the member is known to have this node's epoch. */
    boolean agrees(String address) {
        CoreGreeting greeting = greetings.get(address);
        return greeting != null && greeting.edgeEpoch() == epoch;
    }

    /** The other members that can work with edge nodes and are not on their way out. */
    List<ClusterPeer> currentMembers() {
        return peers.stream()
                .filter(peer -> peer.protocol() >= WireVersions.EDGES && !peer.down() && !peer.leaves())
                .toList();
    }

    private List<ClusterPeer> oldMembers() {
        return peers.stream()
                .filter(peer -> peer.protocol() < WireVersions.EDGES && !peer.down())
                .toList();
    }

    /** Returns the old members that have joined while the first edge node was being admitted, and must be downed. */
    public List<ClusterPeer> toEvict() {
        return member && hasEdges() ? oldMembers() : List.of();
    }

    // ---- edge nodes

    /** See {@link CoreCluster#edgeObstacle}. */
    public Optional<String> edgeObstacle(long nowNanos) {
        List<ClusterPeer> old = oldMembers();
        if (!old.isEmpty()) {
            return tooOld(labels(old));
        }
        if (hasEdges()) {
            return Optional.empty();
        }
        // Admission shuts old nodes out for good, so it requires a view of the whole cluster.
        if (!member && !foundsAlone) {
            return Optional.of("the core node has not joined its cluster yet");
        }
        if (!oldOutOfReach.isEmpty()) {
            return tooOld(oldOutOfReach).map(text -> text + "; if they are gone for good, restart this core node");
        }
        if (oldStranger != null && isRecent(oldStrangerNanos, nowNanos) && !isPeer(oldStranger)) {
            return tooOld(List.of("the node at " + oldStranger));
        }
        if (isRecent(memberNanos, nowNanos) && 2 * (peers.size() + 1) < formerPeers + 1) {
            return Optional.of("the core node has just started, and waits up to " + RECENT.toSeconds()
                    + " s for the rest of its cluster");
        }
        return Optional.empty();
    }

    private static Optional<String> tooOld(List<String> nodes) {
        return Optional.of("edge nodes cannot join while the cluster has nodes of an earlier release: upgrade "
                + shortened(nodes));
    }

    private static List<String> labels(List<ClusterPeer> peers) {
        return peers.stream()
                .map(peer -> peer.name() + " at " + peer.address() + (peer.reachable() ? "" : " (unreachable)"))
                .sorted()
                .toList();
    }

    static String shortened(List<String> nodes) {
        return NameList.abbreviated(nodes, NAMED_MAX);
    }

    /** See {@link CoreCluster#admitEdge}. */
    public Optional<String> admitEdge(long nowNanos) {
        Optional<String> obstacle = edgeObstacle(nowNanos);
        if (obstacle.isEmpty()) {
            edgeNanos = nowNanos;
            advanceTo(true);
        }
        return obstacle;
    }

    void advanceTo(boolean edges) {
        if (hasEdges() != edges && epoch < CoreGreeting.EPOCH_MAX) {
            epoch++;
        }
    }
}

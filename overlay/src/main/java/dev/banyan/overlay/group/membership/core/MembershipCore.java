package dev.banyan.overlay.group.membership.core;

import dev.banyan.overlay.base.text.NameList;
import dev.banyan.tree.protocol.Effects;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.WireVersions;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides when and where a core node joins, founds (starts) or rejoins its Pekko cluster. A node that is cut off from the majority
 * ({@link Downing}) or downed (declared dead) gets a new ActorSystem, and searches again.
 *
 * <ul>
 *   <li>A searching node probes its seeds and the members that it has known ({@link ProbeSchedule}), and joins the
 *       first compatible node that is in a cluster.
 *   <li>If it finds no cluster at startup, the seed with the lowest address founds one. A node is a seed if it is on its
 *       own list, or if another node probes it. Any other node keeps waiting, except that a former member founds a
 *       cluster after {@code found-after}. A silent seed that may be running postpones this ({@link FoundingCheck}).
 *   <li>If it finds no cluster after a downing, the root of the tree founds one, because each partition has exactly one root. A
 *       node in no group founds one itself, after a staggered delay.
 *   <li>A member probes the known addresses outside its cluster, a few at a time. When two clusters meet, the members
 *       of the smaller one move to the larger one. If the clusters have downed each other, one member moves first
 *       ({@link #portChecked}).
 *   <li>A node that is short of CPU time waits longer before it downs others ({@link #advanceTime}).
 * </ul>
 *
 * <p>Not thread-safe. Outlives the ActorSystem. Time never decreases.
 */
public final class MembershipCore {
    private static final int PROBED_AT_ONCE = ProbeSchedule.PROBED_AT_ONCE;

    /** The maximum number of times that this node asks other members for their groups, per ActorSystem. */
    private static final int GROUP_QUERY_ROUNDS_MAX = 5;

    /** How many times longer a node waits while short of CPU time. Bounded, so that it still downs dead members. */
    private static final int STARVED_SLOWDOWN = 8;

    private static final int NAMES_SHOWN_MAX = 10;

    private final NodeId self;
    private final MembershipSettings settings;
    private final JoinAddresses joinAddresses;
    private final ClusterSearch search;
    private final Downing downing;
    /** The root that this node follows in each group; the first group's root founds the cluster after a downing. */
    private final TreeMap<String, NodeId> roots = new TreeMap<>();

    /** The members that were downed while this ActorSystem has run, and have sent no probe or response since. */
    private final Set<String> downedPeers = new LinkedHashSet<>();
    /** For each downed member that does not respond, by address: when its port was first found open. */
    private final TreeMap<String, Long> portOpenSinceNanos = new TreeMap<>();

    private final TreeSet<String> othersGroups = new TreeSet<>();

    private final Effects<MembershipEffect> effects = new Effects<>();
    /** See {@link Downing#blockingRemoval}. */
    private List<String> blockingRemoval = List.of();

    private List<String> savedAddresses = List.of();
    private List<ClusterPeer> peers = List.of();
    private Set<String> peerAddresses = new TreeSet<>();
    /** Why this node is about to leave its cluster and rebuild (replace its ActorSystem); null if it is staying. */
    private @Nullable String moveReason;

    private boolean started;
    private boolean inCluster;
    private boolean rebuilding;
    private boolean hasEverRebuilt;
    private boolean leaving;
    private boolean downedSelf;
    private int probeCursor;
    private int seedCursor;
    private int groupQueryRounds;
    private long rebuildStartNanos;
    private long probedNanos;
    private long joinedNanos;
    private long downSelfAtNanos;
    private long nameConflictSinceNanos = Long.MAX_VALUE;
    private long lastAdvanceNanos;
    /** The time that has not counted towards downing, because this node was starved (short of CPU time). */
    private long discountedNanos;

    /**
     * Creates the core. If there are neither seeds nor former members, the node founds a cluster when it starts.
     *
     * @param former the control addresses of the members that the node's previous incarnation knew
     * @param seedWait how long a seed waits for a response before it founds the cluster
     */
    public MembershipCore(
            NodeId self, SeedList seeds, List<String> former, MembershipSettings settings, Duration seedWait) {
        this.self = self;
        this.settings = settings;
        this.joinAddresses = new JoinAddresses(self, seeds, former, settings.rememberedMembers());
        this.search = new ClusterSearch(self, settings, seedWait, joinAddresses, roots, effects);
        this.downing = new Downing(settings.downAfter());
    }

    /** Sets the result of the latest lookup, which the next {@link #started} or {@link #tick} uses. */
    public void setSeeds(SeedList seeds) {
        joinAddresses.setSeeds(seeds);
    }

    /** How soon the seeds should be looked up again: {@code whileSearching}, until the node has settled in a cluster. */
    public Duration lookupInterval(long nowNanos, Duration whileSearching) {
        return inCluster && !isRecentFounder(nowNanos) ? settings.probeInterval() : whileSearching;
    }

    /** Nodes that start together with different seeds can found several clusters, which should merge while they are small. */
    private boolean isRecentFounder(long nowNanos) {
        return search.hasFounded()
                && !hasEverRebuilt
                && nowNanos - joinedNanos < settings.probeInterval().toNanos();
    }

    /** A new ActorSystem has started, which is in no cluster. */
    public List<MembershipEffect> started(long nowNanos) {
        inCluster = false;
        rebuilding = false;
        downedSelf = false;
        moveReason = null;
        allReachable();
        setPeers(List.of());
        downedPeers.clear();
        groupQueryRounds = 0;
        portOpenSinceNanos.clear();
        nameConflictSinceNanos = Long.MAX_VALUE;
        started = true;
        lastAdvanceNanos = nowNanos;
        search.begin(nowNanos);
        return effects.take();
    }

    /**
     * The cluster changed.
     *
     * @param isMember whether this node is a member, up or weakly up
     * @param others all other members
     */
    public List<MembershipEffect> clusterChanged(long nowNanos, boolean isMember, List<ClusterPeer> others) {
        reportOutdatedMembers(others);
        setPeers(others);
        peers.forEach(joinAddresses::remember);
        if (isMember && !inCluster) {
            inCluster = true;
            joinedNanos = nowNanos;
            probedNanos = nowNanos;
            if (hasEverRebuilt) {
                effects.add(new MembershipEffect.Restored(peers.size() + 1, nowNanos - rebuildStartNanos));
            }
            search.end();
        }
        return effects.take();
    }

    /**
     * If a member runs a release that is too old, stops this node if it is starting, and otherwise warns. Downing that
     * member would be useless, because other nodes would admit it again.
     */
    private void reportOutdatedMembers(List<ClusterPeer> others) {
        List<String> known = describeOutdated(peers);
        List<String> added = describeOutdated(others).stream()
                .filter(peer -> !known.contains(peer))
                .toList();
        if (added.isEmpty() || leaving) {
            return;
        }
        String text = "a member that is too old, " + NameList.abbreviated(added, NAMES_SHOWN_MAX) + ": "
                + WireVersions.UPGRADE_ADVICE;
        effects.add(
                inCluster || hasEverRebuilt
                        ? new MembershipEffect.Warn("node " + self.name() + " ignores " + text)
                        : new MembershipEffect.StopNode("its cluster has " + text));
    }

    private static List<String> describeOutdated(List<ClusterPeer> members) {
        return members.stream()
                .filter(peer -> peer.outdated() && peer.active() && peer.reachable())
                .map(peer -> peer.name() + " at " + peer.address() + " (Banyan " + peer.version() + ")")
                .toList();
    }

    private void setPeers(List<ClusterPeer> others) {
        for (ClusterPeer former : peers) {
            if (former.hasStatusDown() && downedPeers.size() < settings.rememberedMembers()) {
                downedPeers.add(former.address());
            }
        }
        peers = List.copyOf(others);
        peerAddresses = new TreeSet<>();
        peers.forEach(peer -> peerAddresses.add(peer.address()));
        downedPeers.removeAll(peerAddresses);
    }

    /**
     * Accounts for the time since the last call. Call it before {@link #someUnreachable} and {@link #tick}, with the same {@code nowNanos}.
     *
     * <p>A starved node processes heartbeats and responses late, so their absence says little about the others. If it left its cluster or founded
     * another one, the new ActorSystems would add to the load that caused the delay, and nodes on one machine would never settle.
     *
     * @param starved whether this node was short of CPU time; if so, only a fraction of the elapsed time counts
     */
    public void advanceTime(long nowNanos, boolean starved) {
        if (starved) {
            long discount = (nowNanos - lastAdvanceNanos) / STARVED_SLOWDOWN * (STARVED_SLOWDOWN - 1);
            discountedNanos += discount;
            search.postponeRefounding(discount);
        }
        lastAdvanceNanos = nowNanos;
    }

    public void allReachable() {
        downing.allReachable();
        blockingRemoval = List.of();
    }

    /** Some member is unreachable. Must be called at least once a second while that lasts. */
    public List<MembershipEffect> someUnreachable(long nowNanos, ReachabilitySnapshot reachability) {
        if (isStayingMember()) {
            Downing.Verdict verdict = downing.decide(nowNanos - discountedNanos, reachability);
            if (!verdict.down().isEmpty()) {
                effects.add(new MembershipEffect.Down(List.copyOf(verdict.down())));
            }
            blockingRemoval = Downing.blockingRemoval(reachability);
            if (verdict.down().isEmpty() && !verdict.downSelf() && !blockingRemoval.isEmpty()) {
                effects.add(new MembershipEffect.CheckPorts(
                        blockingRemoval.stream().limit(PROBED_AT_ONCE).toList()));
            }
            if (verdict.downSelf()) {
                search.markCutOff();
                moveReason = "it could not reach the majority of its cluster for "
                        + settings.downAfter().toSeconds() + " s";
                downSelfAtNanos = nowNanos;
            }
        }
        return effects.take();
    }

    /** This node is no longer in the cluster. */
    public List<MembershipEffect> selfRemoved(long nowNanos) {
        if (!leaving) {
            String ownReason = moveReason;
            rebuild(nowNanos, ownReason != null ? ownReason : "the cluster considered this node dead and downed it");
        }
        return effects.take();
    }

    private void rebuild(long nowNanos, String cause) {
        if (!rebuilding) {
            rebuilding = true;
            hasEverRebuilt = true;
            inCluster = false;
            rebuildStartNanos = nowNanos;
            effects.add(new MembershipEffect.Rebuild(cause));
        }
    }

    /** The node is being stopped, so its removal from the cluster is expected. */
    public void markLeaving() {
        leaving = true;
    }

    /** Sets the root that this node follows in each of its groups. */
    public void setRoots(Map<String, NodeId> rootsByGroup) {
        roots.clear();
        roots.putAll(rootsByGroup);
    }

    /** Receives another member's groups, in response to {@link MembershipEffect.AskGroups}. */
    public void groupsReceived(Collection<String> groups) {
        othersGroups.addAll(groups);
    }

    /** Receives a {@link MembershipEffect.Diagnose} result: why the diagnosed node cannot admit this one, if known. */
    public List<MembershipEffect> diagnosed(String address, Optional<String> obstacle) {
        if (!inCluster || obstacle.isEmpty()) {
            search.diagnosed(address, obstacle);
        }
        return effects.take();
    }

    /**
     * A probe or response has shown that a node has no protocol version in common with this one, so neither joins the
     * other.
     *
     * @param obstacle says which of the two must be upgraded
     */
    public List<MembershipEffect> incompatible(String address, String obstacle) {
        downedPeers.remove(address);
        search.incompatible(address, obstacle);
        return effects.take();
    }

    /** Another node has responded to a probe. {@code other} is its cluster, with no members if it is in none. */
    public List<MembershipEffect> probeAnswered(long nowNanos, String address, ClusterSize other) {
        return onProbeOrResponse(nowNanos, address, other, true);
    }

    /** Another node has sent a probe. The parameters are those of {@link #probeAnswered}. */
    public List<MembershipEffect> probedBy(long nowNanos, String address, ClusterSize other) {
        return onProbeOrResponse(nowNanos, address, other, false);
    }

    private List<MembershipEffect> onProbeOrResponse(
            long nowNanos, String address, ClusterSize other, boolean isResponse) {
        downedPeers.remove(address);
        search.probeExchanged(nowNanos, address, other.members() > 0, isSearching(), isResponse);
        boolean isOutsideCluster = !peerAddresses.contains(address) && !address.equals(self.address());
        if (isStayingMember() && isOutsideCluster && other.isLargerThan(size())) {
            search.setTarget(address);
            moveReason = "another partition of the cluster is larger: " + other.members() + " members at " + address
                    + ", " + size().members() + " in this one";
            // Staggered, so that the members of a large partition do not all leave it at once.
            downSelfAtNanos =
                    nowNanos + (peers.isEmpty() ? 0 : ClusterSearch.staggerNanos(self, settings.probeInterval()));
        }
        return effects.take();
    }

    /**
     * Receives a result of {@link MembershipEffect.CheckPorts}. Two clusters that have downed each other ignore each other's probes.
     * If a downed member's port stays open, this node therefore moves to that member's cluster with a new ActorSystem.
     */
    public List<MembershipEffect> portChecked(long nowNanos, String address, PortState state) {
        if (isSearching()) {
            search.portChecked(nowNanos, address, state);
            return effects.take();
        }
        search.seedChecked(
                nowNanos,
                address,
                state == PortState.OPEN
                        && !downedPeers.contains(address)
                        && seedsOutsideCluster().contains(address));
        if (state == PortState.REFUSED && isStayingMember() && blockingRemoval.contains(address)) {
            // Its process has ended. Until it is downed, a node that has restarted at its former address cannot join.
            effects.add(new MembershipEffect.Down(List.of(address)));
        } else if (state != PortState.OPEN || !downedPeers.contains(address)) {
            portOpenSinceNanos.remove(address);
        } else if (isStayingMember()) {
            long since = portOpenSinceNanos.computeIfAbsent(address, _ -> nowNanos);
            // Wait first: a node that has merely restarted will join this cluster. The two sides wait for different
            // times, because they would miss each other if both moved at once.
            int intervals = self.address().compareTo(address) > 0 ? 2 : 6;
            if (nowNanos - since >= intervals * settings.probeInterval().toNanos()) {
                search.setTarget(address);
                moveReason = address + " is reachable again after both partitions of the cluster had downed each other";
                downSelfAtNanos = nowNanos;
            }
        }
        return effects.take();
    }

    /**
     * This node has quarantined the node at this address, or vice versa. They exchange no message until one of them has a new ActorSystem.
     * A member gets one when it is downed. Nobody downs a node that is still searching, so it must decide to rebuild by
     * itself.
     */
    public void quarantined(long nowNanos, String address) {
        if (isSearching() && peers.isEmpty()) {
            search.quarantined(nowNanos, address);
        }
    }

    private boolean hasHighestAddress() {
        return peers.stream()
                .filter(ClusterPeer::reachable)
                .allMatch(peer -> peer.address().compareTo(self.address()) < 0);
    }

    /**
     * Returns the size of this node's cluster, counting only reachable members so that no node moves to a dead cluster. The size
     * is 0 while this node is outside a cluster, or about to leave it. A node that is admitted but not up yet counts as inside:
     * while a dead member is undetected nobody becomes up, so such nodes can be the only ones left to admit others.
     */
    public ClusterSize size() {
        if (leaving || rebuilding || moveReason != null || (!inCluster && !search.hasFounded() && peers.isEmpty())) {
            return new ClusterSize(0, self.address());
        }
        int members = 1;
        String lowest = self.address();
        for (ClusterPeer peer : peers) {
            if (peer.reachable()) {
                members++;
                lowest = peer.address().compareTo(lowest) < 0 ? peer.address() : lowest;
            }
        }
        return new ClusterSize(members, lowest);
    }

    private boolean isStayingMember() {
        return inCluster && !leaving && moveReason == null;
    }

    private boolean isSearching() {
        return started && !inCluster && !rebuilding && !leaving;
    }

    /** Must be called at least once a second. */
    public List<MembershipEffect> tick(long nowNanos) {
        if (!started || rebuilding || leaving) {
            return List.of();
        }
        if (moveReason != null && !downedSelf && search.hasTargetIn(peerAddresses)) {
            // The target has joined this cluster instead.
            moveReason = null;
            search.setTarget(null);
        } else if (moveReason != null) {
            downSelfThenRebuild(nowNanos, moveReason);
        } else if (inCluster) {
            saveAddresses();
            askGroups();
            checkNameConflict(nowNanos);
            probeOtherPartitions(nowNanos);
        } else {
            search.blockingQuarantinedAddress(nowNanos)
                    .ifPresentOrElse(
                            address -> rebuild(
                                    nowNanos, "the control connection to " + address + " has failed permanently"),
                            () -> search.tick(nowNanos));
        }
        return effects.take();
    }

    /** Downs this node so that its peers do not wait for it. Rebuilds if it is not removed within a probe interval. */
    private void downSelfThenRebuild(long nowNanos, String reason) {
        if (!downedSelf && nowNanos >= downSelfAtNanos) {
            downedSelf = true;
            effects.add(new MembershipEffect.DownSelf());
        } else if (downedSelf
                && nowNanos - downSelfAtNanos >= settings.probeInterval().toNanos()) {
            rebuild(nowNanos, reason);
        }
    }

    /** Learns the groups of other members, so that a node that is alone in its group can list the groups that exist. */
    private void askGroups() {
        boolean isRootOfAnyGroup =
                roots.values().stream().anyMatch(r -> r.name().equals(self.name()));
        if (isRootOfAnyGroup && othersGroups.isEmpty() && groupQueryRounds < GROUP_QUERY_ROUNDS_MAX) {
            List<String> asked = peers.stream()
                    .filter(peer -> peer.active() && peer.reachable())
                    .map(ClusterPeer::address)
                    .limit(PROBED_AT_ONCE)
                    .toList();
            if (!asked.isEmpty()) {
                groupQueryRounds++;
                effects.add(new MembershipEffect.AskGroups(asked));
            }
        }
    }

    private void saveAddresses() {
        if (!savedAddresses.equals(joinAddresses.remembered())) {
            savedAddresses = joinAddresses.remembered();
            effects.add(new MembershipEffect.SaveAddresses(savedAddresses));
        }
    }

    private void probeOtherPartitions(long nowNanos) {
        List<String> seeds = seedsOutsideCluster();
        if (seeds.size() > PROBED_AT_ONCE && hasHighestAddress()) {
            // A registry may list many dead nodes, among which the probes alone would take minutes to find a live one.
            search.scanSeeds(nowNanos, seeds);
        }
        if (nowNanos - probedNanos < settings.probeInterval().toNanos()) {
            if (isRecentFounder(nowNanos) && !seeds.isEmpty()) {
                effects.add(new MembershipEffect.Probe(
                        seeds.stream().limit(PROBED_AT_ONCE).toList()));
            }
            return;
        }
        probedNanos = nowNanos;
        List<String> outsideAddresses = joinAddresses.candidates(roots.values(), peerAddresses::contains).stream()
                .filter(address -> !peerAddresses.contains(address))
                .toList();
        Set<String> probed = new LinkedHashSet<>();
        if (!seeds.isEmpty() && outsideAddresses.size() > 2 * PROBED_AT_ONCE) {
            // A seed that has lost its state founds a cluster of its own, so probe one seed in every round, however
            // many addresses there are.
            probed.add(seeds.get(Math.floorMod(seedCursor++, seeds.size())));
        }
        for (int i = probed.size(); i < Math.min(PROBED_AT_ONCE, outsideAddresses.size()); i++) {
            probed.add(outsideAddresses.get(Math.floorMod(probeCursor++, outsideAddresses.size())));
        }
        if (!probed.isEmpty()) {
            effects.add(new MembershipEffect.Probe(List.copyOf(probed)));
        }
        // Only the member with the highest address checks ports, so that only one member moves first.
        if (!downedPeers.isEmpty() && hasHighestAddress()) {
            // Addresses that were open are checked again first, until they close or respond.
            List<String> addressesToCheck = Stream.concat(portOpenSinceNanos.keySet().stream(), probed.stream())
                    .filter(downedPeers::contains)
                    .distinct()
                    .limit(PROBED_AT_ONCE)
                    .toList();
            if (!addressesToCheck.isEmpty()) {
                effects.add(new MembershipEffect.CheckPorts(addressesToCheck));
            }
        }
    }

    private List<String> seedsOutsideCluster() {
        return joinAddresses.seeds(peerAddresses::contains).stream()
                .filter(seed -> !peerAddresses.contains(seed) && !seed.equals(self.address()))
                .toList();
    }

    /** See {@link ClusterSearch#candidates}. */
    public List<String> candidates() {
        return search.candidates();
    }

    /** Describes the search for the operator; empty if the node is a member. */
    public String describeWait(long nowNanos) {
        return inCluster || !started ? "" : search.describeWait(nowNanos);
    }

    /** Describes why this node cannot join; empty for a member. See {@link ClusterSearch#obstacle}. */
    public Optional<String> obstacle() {
        return inCluster ? Optional.empty() : search.obstacle();
    }

    /** The groups of the few other members that were asked. */
    public Set<String> othersGroups() {
        return new TreeSet<>(othersGroups);
    }

    private void checkNameConflict(long nowNanos) {
        ClusterPeer sameName = peers.stream()
                .filter(p -> p.name().equals(self.name()) && p.older() && p.active() && p.reachable())
                .findFirst()
                .orElse(null);
        if (sameName == null) {
            nameConflictSinceNanos = Long.MAX_VALUE;
        } else if (nameConflictSinceNanos == Long.MAX_VALUE) {
            nameConflictSinceNanos = nowNanos;
        } else if (nowNanos - nameConflictSinceNanos
                >= settings.nameConflictAfter().toNanos()) {
            nameConflictSinceNanos = Long.MAX_VALUE;
            effects.add(
                    new MembershipEffect.StopNode(
                            "another node named " + self.name() + " is running at " + sameName.address()
                                    + "; names must be unique in a cluster: rename this node (banyan.name) or stop the other"
                                    + " one; if this machine is a clone of an enrolled one, run 'banyan node reset' here, and join again"));
        }
    }

    public boolean isMember() {
        return inCluster;
    }

    /** The other members, as of the last {@link #clusterChanged}. */
    public List<ClusterPeer> peers() {
        return peers;
    }
}

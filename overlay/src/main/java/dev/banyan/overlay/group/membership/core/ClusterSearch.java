package dev.banyan.overlay.group.membership.core;

import dev.banyan.overlay.base.text.WarningBackoff;
import dev.banyan.tree.protocol.Effects;
import dev.banyan.tree.protocol.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Finds a cluster for a node that is in none: probes candidate addresses, and joins a cluster or founds a new one. Warns
 * the operator while it waits. {@link MembershipCore} states the rules.
 */
final class ClusterSearch {
    private static final int DIAGNOSES_MAX = 4;

    /** How long a node searches before it checks why the first candidates do not admit it (a diagnosis). */
    private static final Duration FIRST_DIAGNOSIS_DELAY = Duration.ofSeconds(3);

    /** How long a node leaves the founding to a lower address after that one's last message. Spans several probes. */
    private static final Duration DEFERRAL = Duration.ofSeconds(5);

    private static final long NEVER = Long.MAX_VALUE;

    /** A join that has not completed in this time is abandoned, and the node joins the next member that responds. */
    private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(10);

    /** The maximum number of incompatible nodes that are recorded and logged. */
    private static final int INCOMPATIBLE_MAX = 100;

    /** The maximum number of seeds whose ports are checked before a cluster is founded. */
    private static final int PORT_CHECKS_MAX = 16;

    private final NodeId self;
    private final MembershipSettings settings;
    private final Duration seedWait;
    private final JoinAddresses joinAddresses;
    private final SortedMap<String, NodeId> roots;
    private final Effects<MembershipEffect> effects;
    private final ProbeSchedule probes;
    private final FoundingCheck foundingCheck;

    /** By address: why the node there cannot admit this one. */
    private final TreeMap<String, String> obstacles = new TreeMap<>();
    /** By address: a message that says whether that node or this one must be upgraded. Each is logged once. */
    private final TreeMap<String, String> incompatible = new TreeMap<>();
    /** The candidates that have responded that they are in no cluster. */
    private final TreeSet<String> clusterless = new TreeSet<>();

    /** The addresses at which the cluster may be, the most likely first. */
    private List<String> candidates = List.of();

    private Set<String> candidateSet = new LinkedHashSet<>();
    private @Nullable String targetAddress;
    private boolean wasMember;
    private boolean cutOffFromMajority;
    private boolean founded;
    private boolean targetTimedOut;
    /** Whether this node is among its own seeds, or another node is looking for its cluster here. */
    private boolean isSeed;

    private long searchStartNanos;
    /** When a starting node stops waiting for silent candidates. */
    private long foundingDueNanos;
    /** When a former member began to wait before founding, or a starting node began to wait only for a lower address. */
    private long waitStartNanos;

    private long deferUntilNanos;
    private long diagnosedNanos;
    private long warnedNanos;
    private long warningIntervalNanos;
    private @Nullable Long memberRespondedNanos;
    private @Nullable Long joinRequestedNanos;
    private @Nullable String quarantinedAddress;
    private long quarantinedNanos;

    /**
     * @param seedWait how long a seed waits for a response before it founds the cluster
     * @param roots a live view of the root of each group; the root of the first group founds the cluster after a downing
     */
    ClusterSearch(
            NodeId self,
            MembershipSettings settings,
            Duration seedWait,
            JoinAddresses joinAddresses,
            SortedMap<String, NodeId> roots,
            Effects<MembershipEffect> effects) {
        this.self = self;
        this.settings = settings;
        this.seedWait = seedWait;
        this.joinAddresses = joinAddresses;
        this.roots = roots;
        this.effects = effects;
        this.foundingCheck = new FoundingCheck(
                settings.foundAfter(), seed -> joinAddresses.formerCount() > 0 || isLower(seed), effects);
        this.probes = new ProbeSchedule(
                settings.probeInterval(), 31 * self.incarnation() + self.name().hashCode(), effects);
    }

    /** Starts a search for a new ActorSystem's cluster. Founds a cluster at once if there is no candidate. */
    void begin(long nowNanos) {
        founded = false;
        targetTimedOut = false;
        memberRespondedNanos = null;
        joinRequestedNanos = null;
        quarantinedAddress = null;
        clusterless.clear();
        obstacles.clear();
        isSeed = false;
        foundingCheck.reset();
        searchStartNanos = nowNanos;
        foundingDueNanos = joinAddresses.formerCount() > 0
                ? nowNanos + settings.foundAfter().toNanos() + ProbeSchedule.passNanos(joinAddresses.formerCount())
                : NEVER;
        waitStartNanos = nowNanos;
        deferUntilNanos = nowNanos;
        warnedNanos = nowNanos;
        warningIntervalNanos = MembershipSettings.WARNING_INTERVAL.toNanos();
        diagnosedNanos = nowNanos + FIRST_DIAGNOSIS_DELAY.toNanos() - MembershipSettings.WARNING_INTERVAL.toNanos();
        probes.reset(nowNanos);
        refreshCandidates(nowNanos);
        if (candidates.isEmpty() && !joinAddresses.awaitsDiscovery()) {
            foundCluster();
        } else {
            probes.probe(nowNanos, candidates);
            if (!wasMember && advertisesLoopbackToRemotePeer(candidates)) {
                warn("is looking for its cluster at " + abbreviated(candidates) + ", but " + loopbackAdvice());
            }
        }
    }

    /** Ends the search, because the node has become a member. */
    void end() {
        targetAddress = null;
        cutOffFromMajority = false;
        wasMember = true;
    }

    /** Whether the node has founded a cluster, of which it might not be a member yet. */
    boolean hasFounded() {
        return founded;
    }

    /** Shortens the wait before founding, because this node has already failed to reach the majority for a while. */
    void markCutOff() {
        cutOffFromMajority = true;
    }

    /** Delays the founding by a former member. A starting node needs no delay, as it checks its seeds' ports first. */
    void postponeRefounding(long nanos) {
        if (wasMember) {
            waitStartNanos += nanos;
        }
    }

    /** Directs the next search to the cluster of the node at this address; null for any cluster. */
    void setTarget(@Nullable String address) {
        targetAddress = address;
    }

    boolean hasTargetIn(Set<String> addresses) {
        return targetAddress != null && addresses.contains(targetAddress);
    }

    /**
     * Another node has sent a discovery probe, or a response to one.
     *
     * @param inCluster whether that node is in a cluster
     * @param searching whether this node is searching for one
     * @param isResponse false for a probe, which does not prove that its sender is in no cluster: it might have been
     *     queued before the sender founded one
     */
    void probeExchanged(long nowNanos, String address, boolean inCluster, boolean searching, boolean isResponse) {
        incompatible.remove(address);
        probes.answered(nowNanos, address);
        if (inCluster) {
            memberRespondedNanos = nowNanos;
            clusterless.remove(address);
            if (searching) {
                joinIfDue(nowNanos, address);
            }
            return;
        }
        if (!isResponse) {
            becomeSeed(nowNanos);
        } else if (candidateSet.contains(address)) {
            clusterless.add(address);
        }
        // Defer only to candidates: this node's probes make them seeds, whereas another prober may never found a
        // cluster.
        if (candidateSet.contains(address) && isLower(address)) {
            deferUntilNanos = nowNanos + DEFERRAL.toNanos();
        }
    }

    private boolean isLower(String address) {
        return address.compareTo(self.address()) < 0;
    }

    private void becomeSeed(long nowNanos) {
        isSeed = true;
        foundingDueNanos = Math.min(foundingDueNanos, nowNanos + seedWait.toNanos());
    }

    /** Requests a join. Until a target times out, other addresses are ignored, as the former cluster responds too. */
    private void joinIfDue(long nowNanos, String address) {
        boolean wanted = targetAddress == null || targetTimedOut || address.equals(targetAddress);
        boolean due = joinRequestedNanos == null || nowNanos - joinRequestedNanos >= JOIN_TIMEOUT.toNanos();
        if (!founded && wanted && due) {
            joinRequestedNanos = nowNanos;
            effects.add(new MembershipEffect.Join(address));
        }
    }

    /** Records whether a port is open, and may then found a cluster; see {@link MembershipCore#portChecked}. */
    void portChecked(long nowNanos, String address, PortState state) {
        probes.portChecked(nowNanos, address, state == PortState.OPEN);
        if (foundingCheck.portChecked(nowNanos, address, state)) {
            foundIfDue(nowNanos);
        }
    }

    /** On a member, looks for running nodes among seeds outside its cluster. Call periodically. */
    void scanSeeds(long nowNanos, List<String> seeds) {
        probes.scanPorts(nowNanos, seeds);
    }

    /** Like {@link #portChecked}, on a member. */
    void seedChecked(long nowNanos, String address, boolean isOpenSeed) {
        probes.portChecked(nowNanos, address, isOpenSeed);
    }

    /** Records the first candidate to be cut off by a quarantine; see {@link MembershipCore#quarantined}. */
    void quarantined(long nowNanos, String address) {
        if (quarantinedAddress == null && candidateSet.contains(address)) {
            quarantinedAddress = address;
            quarantinedNanos = nowNanos;
        }
    }

    /** Returns the quarantined address that keeps this node out of its cluster, once other addresses have had time to admit it. */
    Optional<String> blockingQuarantinedAddress(long nowNanos) {
        return Optional.ofNullable(quarantinedAddress)
                .filter(_ ->
                        nowNanos - quarantinedNanos >= settings.probeInterval().toNanos())
                .filter(_ -> !founded && !hasRecentMemberResponse(nowNanos));
    }

    /** Records and logs that a node has an incompatible version; see {@link MembershipCore#incompatible}. */
    void incompatible(String address, String obstacle) {
        if (incompatible.size() < INCOMPATIBLE_MAX && incompatible.put(address, obstacle) == null) {
            warn("ignores an incompatible node: " + obstacle);
        }
    }

    /** Records and logs why a node cannot admit this one, if known; see {@link MembershipCore#diagnosed}. */
    void diagnosed(String address, Optional<String> obstacle) {
        if (obstacle.isEmpty()) {
            obstacles.remove(address);
        } else if (obstacles.put(address, obstacle.get()) == null) {
            warn("cannot join its cluster at " + address + ": " + obstacle.get());
        }
    }

    /** Called periodically while the node is not a member. */
    void tick(long nowNanos) {
        refreshCandidates(nowNanos);
        long waited = nowNanos - searchStartNanos;
        if (targetAddress != null
                && !targetTimedOut
                && waited >= settings.foundAfter().toNanos()) {
            targetTimedOut = true;
        } else {
            foundIfDue(nowNanos);
        }
        // Probe at every tick, so that a cluster that has just been founded is noticed before this node founds another.
        if (!founded) {
            probes.probe(nowNanos, candidates);
        }
        // A member that responds is compatible and will admit this node, so no diagnosis is needed in that case.
        if (nowNanos - diagnosedNanos >= MembershipSettings.WARNING_INTERVAL.toNanos()
                && !hasRecentMemberResponse(nowNanos)) {
            diagnosedNanos = nowNanos;
            effects.add(new MembershipEffect.Diagnose(
                    candidates.stream().limit(DIAGNOSES_MAX).toList()));
        }
        if (nowNanos - warnedNanos >= warningIntervalNanos) {
            warnedNanos = nowNanos;
            warningIntervalNanos = WarningBackoff.nextIntervalNanos(warningIntervalNanos);
            warn(describeWait(nowNanos));
        }
    }

    private void foundIfDue(long nowNanos) {
        // A former member has kept its address and responses reach it, so it need not check any ports.
        if (!founded
                && (wasMember
                        ? nowNanos - waitStartNanos >= refoundingDelayNanos() && !hasRecentMemberResponse(nowNanos)
                        : mayFoundAtStart(nowNanos))) {
            foundCluster();
        }
    }

    private boolean mayFoundAtStart(long nowNanos) {
        if (nowNanos >= deferUntilNanos) {
            // A lower address that has fallen silent may have founded a cluster since its last response.
            clusterless.headSet(self.address()).clear();
        }
        boolean isDue =
                nowNanos >= foundingDueNanos || (isSeed && candidates.stream().allMatch(this::hasNoCluster));
        FoundingCheck.Verdict verdict = isDue && !joinAddresses.awaitsDiscovery() && !hasRecentMemberResponse(nowNanos)
                ? foundingCheck.decide(nowNanos, seedsPossiblyInCluster())
                : FoundingCheck.Verdict.HOLD;
        if (verdict == FoundingCheck.Verdict.HOLD) {
            waitStartNanos = nowNanos;
        }
        // The deferral is limited, because a node of 0.3.0 founds no cluster unless it is among its own seeds.
        long deferralMaxNanos = settings.foundAfter().toNanos() + staggerNanos(self, settings.foundAfter());
        return verdict == FoundingCheck.Verdict.CLEAR
                && (nowNanos >= deferUntilNanos || nowNanos - waitStartNanos >= deferralMaxNanos);
    }

    /** Whether the node at this address has responded, and has no cluster that this node could join. */
    private boolean hasNoCluster(String address) {
        return clusterless.contains(address) || incompatible.containsKey(address);
    }

    /**
     * Returns the seeds that have not ruled out being in a cluster. Incompatible seeds are omitted. Seeds with a
     * diagnosed obstacle are included only if they are a clear majority of the diagnosed candidates, which suggests
     * that this node is the misconfigured one.
     */
    private List<String> seedsPossiblyInCluster() {
        boolean mostCannotAdmit = 2 * obstacles.size() > Math.min(candidates.size(), DIAGNOSES_MAX) + 1;
        return candidates.stream()
                .limit(Math.min(
                        PORT_CHECKS_MAX,
                        Math.max(
                                DIAGNOSES_MAX,
                                joinAddresses.seeds(this::hasNoCluster).size())))
                .filter(address -> !hasNoCluster(address))
                .filter(address -> mostCannotAdmit || !obstacles.containsKey(address))
                .toList();
    }

    private void foundCluster() {
        if (!founded) {
            founded = true;
            effects.add(new MembershipEffect.FoundCluster());
        }
    }

    /**
     * Whether a cluster member has recently sent a probe or a response. That member may delay the join until this
     * node's previous incarnation is removed.
     */
    private boolean hasRecentMemberResponse(long nowNanos) {
        return memberRespondedNanos != null
                && nowNanos - memberRespondedNanos
                        <= 2 * settings.probeInterval().toNanos();
    }

    private void refreshCandidates(long nowNanos) {
        Set<String> all = new LinkedHashSet<>();
        if (targetAddress != null) {
            all.add(targetAddress);
        }
        all.addAll(joinAddresses.candidates(wasMember ? roots.values() : List.of(), this::hasNoCluster));
        all.remove(self.address());
        candidateSet = all;
        candidates = List.copyOf(all);
        clusterless.retainAll(all);
        if (joinAddresses.isOwnSeed() && !joinAddresses.awaitsDiscovery()) {
            becomeSeed(nowNanos);
        }
    }

    /** The addresses at which this node is looking, or last looked, for a cluster. */
    List<String> candidates() {
        return candidates;
    }

    /** How long a node that has lost its cluster waits before it founds one. */
    private long refoundingDelayNanos() {
        long foundAfterNanos = settings.foundAfter().toNanos();
        // A node that was cut off has already waited while it could not reach the majority.
        long rootWaitNanos = cutOffFromMajority ? foundAfterNanos / 3 : foundAfterNanos;
        if (roots.isEmpty() || roots.values().iterator().next().isEdge()) {
            // No root will found a cluster, because an edge node never does. A node whose target has vanished waits
            // longer, to try all other candidates.
            return (targetTimedOut ? 2 * foundAfterNanos : rootWaitNanos) + staggerNanos(self, settings.foundAfter());
        }
        // Only the root founds. Compare names, because a node that has rejoined a group has a new incarnation there.
        return self.name().equals(roots.values().iterator().next().name()) ? rootWaitNanos : NEVER;
    }

    /** A fraction of the duration that depends on the node's name, so that nodes do not all act at once. */
    static long staggerNanos(NodeId self, Duration within) {
        int parts = 64;
        return within.toNanos() * Math.floorMod(self.name().hashCode(), parts) / parts;
    }

    // ---- messages for the operator

    private void warn(String what) {
        effects.add(new MembershipEffect.Warn("node " + self.name() + " " + what));
    }

    /** Describes the search, as the rest of a sentence that starts with the node's name. */
    String describeWait(long nowNanos) {
        return "has not been in a cluster for " + TimeUnit.NANOSECONDS.toSeconds(nowNanos - searchStartNanos)
                + " s: none of "
                + abbreviated(candidates) + " has admitted it; still trying"
                + describeObstacles().map(known -> ". " + known).orElse("")
                + (advertisesLoopbackToRemotePeer(candidates) ? ", but " + loopbackAdvice() : "")
                + describeSeedsWithOpenPorts(nowNanos)
                + (joinAddresses.awaitsDiscovery() ? ". The application's discovery has not returned a list yet" : "")
                + ". Check that banyan.seed-nodes lists a running node, as the host:port that it advertises or a"
                + " name for that address, and that both nodes have certificates from the same CA or both have none"
                + " (banyan.security)";
    }

    private String describeSeedsWithOpenPorts(long nowNanos) {
        List<String> open = seedsPossiblyInCluster().stream()
                .filter(seed -> foundingCheck.isOpen(seed) && !obstacles.containsKey(seed))
                .toList();
        return open.isEmpty() || hasRecentMemberResponse(nowNanos)
                ? ""
                : ". It founds no cluster yet, because connections to " + abbreviated(open)
                        + " succeed; responses must be able to reach " + self.address()
                        + ", which after a change of IP address takes until DNS caches expire";
    }

    /** Describes the known obstacles; empty unless a diagnosis has found one or all candidates are incompatible. */
    Optional<String> obstacle() {
        boolean certain = !obstacles.isEmpty() || incompatible.keySet().containsAll(candidates);
        return certain ? describeObstacles() : Optional.empty();
    }

    private Optional<String> describeObstacles() {
        List<String> known = new ArrayList<>(obstacles.values());
        candidates.stream()
                .filter(incompatible::containsKey)
                .map(incompatible::get)
                .forEach(known::add);
        return known.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", known));
    }

    private static String abbreviated(List<String> addresses) {
        int shownMax = 10;
        return addresses.size() <= shownMax
                ? addresses.toString()
                : addresses.subList(0, shownMax) + " and " + (addresses.size() - shownMax) + " more";
    }

    /** Resolves no host name, so it recognises only the usual spellings. */
    private static boolean isLoopback(String address) {
        return address.startsWith("127.") || address.startsWith("[::1]:") || address.startsWith("localhost:");
    }

    private boolean advertisesLoopbackToRemotePeer(List<String> peers) {
        return isLoopback(self.address()) && !peers.stream().allMatch(ClusterSearch::isLoopback);
    }

    private String loopbackAdvice() {
        return "it advertises " + self.address()
                + ", which is reachable only from this machine: set banyan.control.host and banyan.link.host"
                + " to an address that other nodes can reach";
    }
}

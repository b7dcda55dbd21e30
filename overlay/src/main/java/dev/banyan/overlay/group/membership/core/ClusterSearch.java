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
 * How a node that is in no cluster finds one: whom it probes, where it joins, when it founds one, and what it tells its operator until then.
 * {@link MembershipCore} says what the rules are for.
 */
final class ClusterSearch {
    /** Most places that are asked at once what is in the way. */
    private static final int LOOKED_AT_ONCE = 4;

    /** Time for a cluster nearby to take a node in, before this one looks what is in the way. */
    private static final Duration FIRST_LOOK = Duration.ofSeconds(3);

    /** So many seeds and former members found the cluster one after the other; those behind them, none of whom is likely, at random. */
    private static final int TURNS_MAX = 10;

    /** A member that answered and does not take this node in for so long gives way to the next one that answers. */
    private static final Duration JOIN_PATIENCE = Duration.ofSeconds(10);

    /** So many nodes that must be upgraded are named; whoever has more of them knows by then. */
    private static final int UNFIT_MAX = 100;

    /** The most seeds whose ports are checked before a cluster is founded. */
    private static final int CHECKED_MAX = 16;

    private final NodeId self;
    private final MembershipSettings settings;
    private final Duration firstTurn;
    private final JoinPlaces places;
    private final SortedMap<String, NodeId> roots;
    private final Effects<MembershipEffect> effects;
    private final ProbeSchedule probes;
    private final FoundingCheck founding;

    /** Why these places cannot take this node in; by address. */
    private final TreeMap<String, String> obstacles = new TreeMap<>();
    /** Which node must be upgraded, by the address of the other one; told once each. */
    private final TreeMap<String, String> unfit = new TreeMap<>();
    /** Places that answered that they are in no cluster. */
    private final Set<String> idle = new TreeSet<>();
    /** When each earlier seed was first seen searching. */
    private final TreeMap<String, Long> yieldedSince = new TreeMap<>();

    /** Where the cluster may be, the most likely address first. */
    private List<String> asked = List.of();

    private Set<String> askedSet = new LinkedHashSet<>();
    private @Nullable String target;
    private boolean wasMember;
    private boolean cutOff;
    private boolean founded;
    private boolean widened;
    private boolean held;
    private long sinceNanos;
    private long turnsBeganNanos;
    private long lookedNanos;
    private long complainedNanos;
    private long complaintIntervalNanos;
    private @Nullable Long answeredNanos;
    private @Nullable Long joinedNanos;
    private @Nullable String quarantined;
    private long quarantinedNanos;

    /**
     * @param firstTurn how long the first seed waits for an answer before it founds the cluster
     * @param roots the root that this node follows in each group, as they are at any time; the first group's root is the one that founds
     * @param effects gets what is to be done
     */
    ClusterSearch(
            NodeId self,
            MembershipSettings settings,
            Duration firstTurn,
            JoinPlaces places,
            SortedMap<String, NodeId> roots,
            Effects<MembershipEffect> effects) {
        this.self = self;
        this.settings = settings;
        this.firstTurn = firstTurn;
        this.places = places;
        this.roots = roots;
        this.effects = effects;
        this.founding = new FoundingCheck(settings.foundAfter(), places.expectsCluster(), effects);
        this.probes = new ProbeSchedule(
                settings.hailEvery(), 31 * self.incarnation() + self.name().hashCode(), effects);
    }

    /** An ActorSystem runs that is in no cluster. */
    void begin(long nowNanos) {
        founded = false;
        widened = false;
        answeredNanos = null;
        joinedNanos = null;
        quarantined = null;
        idle.clear();
        yieldedSince.clear();
        obstacles.clear();
        held = false;
        founding.begin();
        sinceNanos = nowNanos;
        turnsBeganNanos = nowNanos;
        complainedNanos = nowNanos;
        complaintIntervalNanos = settings.complainEvery().toNanos();
        lookedNanos = nowNanos + FIRST_LOOK.toNanos() - settings.complainEvery().toNanos();
        probes.begin(nowNanos);
        listPlaces();
        if (asked.isEmpty()) {
            found();
        } else {
            probes.probe(nowNanos, asked);
            if (!wasMember && isOutOfReachOf(asked)) {
                warn("is looking for its cluster at " + shortened(asked) + ", but " + outOfReach());
            }
        }
    }

    /** The node is a member. */
    void end() {
        target = null;
        cutOff = false;
        wasMember = true;
    }

    /** Whether the node has founded a cluster, of which it may not yet be a member. */
    boolean hasFounded() {
        return founded;
    }

    /** The next search begins since this node did not reach the larger part of its cluster, and so has looked for the others already. */
    void cutOff() {
        cutOff = true;
    }

    /** Lets a former member wait longer before it founds a cluster. A starting node checks the ports of its seeds instead. */
    void postponeRefounding(long nanos) {
        if (wasMember) {
            turnsBeganNanos += nanos;
        }
    }

    /** The next search is for the cluster of that node; null: for any. */
    void aimAt(@Nullable String address) {
        target = address;
    }

    /** Whether the next search is for the cluster of one of these. */
    boolean isAimedAtOneOf(Set<String> addresses) {
        return target != null && addresses.contains(target);
    }

    /**
     * Another node was probed and answers, or it probes.
     *
     * @param inCluster whether it is in a cluster
     * @param searching whether this node looks for one
     * @param isResponse false for a probe, which may have been queued before its sender founded a cluster
     */
    void met(long nowNanos, String address, boolean inCluster, boolean searching, boolean isResponse) {
        unfit.remove(address);
        probes.answered(nowNanos, address);
        if (inCluster) {
            answeredNanos = nowNanos;
            idle.remove(address);
            if (searching) {
                joinAt(nowNanos, address);
            }
        } else if (askedSet.contains(address)) {
            if (isResponse) {
                idle.add(address);
            }
            yieldTo(nowNanos, address);
        }
    }

    /**
     * An earlier seed founds a cluster as soon as it learns that this node has none, so this node's turn restarts. That is bounded and staggered,
     * because the other node may have a different list of seeds, and wait for this one.
     */
    private void yieldTo(long nowNanos, String address) {
        if (!wasMember && places.isEarlierSeed(address)) {
            long since = yieldedSince.computeIfAbsent(address, seed -> nowNanos);
            if (nowNanos - since < settings.foundAfter().toNanos() + staggered(self, settings.foundAfter())) {
                turnsBeganNanos = nowNanos;
            }
        }
    }

    /** Who moves to the larger part of its cluster joins there and nowhere else, for those left behind answer as well. */
    private void joinAt(long nowNanos, String address) {
        boolean wanted = target == null || widened || address.equals(target);
        boolean due = joinedNanos == null || nowNanos - joinedNanos >= JOIN_PATIENCE.toNanos();
        if (!founded && wanted && due && askedSet.contains(address)) {
            joinedNanos = nowNanos;
            effects.add(new MembershipEffect.Join(address));
        }
    }

    /** See {@link MembershipCore#portChecked}. */
    void portChecked(long nowNanos, String address, PortState state) {
        probes.checked(nowNanos, address, state == PortState.OPEN);
        if (founding.checked(nowNanos, address, state)) {
            foundIfDue(nowNanos);
        }
    }

    /** See {@link MembershipCore#quarantined}. */
    void quarantined(long nowNanos, String address) {
        if (quarantined == null && askedSet.contains(address)) {
            quarantined = address;
            quarantinedNanos = nowNanos;
        }
    }

    /** Returns the quarantined address that keeps this node out of its cluster, once other addresses have had time to admit it. */
    Optional<String> blockedAt(long nowNanos) {
        return Optional.ofNullable(quarantined)
                .filter(address ->
                        nowNanos - quarantinedNanos >= settings.hailEvery().toNanos())
                .filter(address -> !founded && !isAnswered(nowNanos));
    }

    /** See {@link MembershipCore#unfit}. */
    void unfit(String address, String obstacle) {
        if (unfit.size() < UNFIT_MAX && unfit.put(address, obstacle) == null) {
            warn("ignores an incompatible node: " + obstacle);
        }
    }

    /** See {@link MembershipCore#looked}. */
    void looked(String address, Optional<String> obstacle) {
        if (obstacle.isEmpty()) {
            obstacles.remove(address);
        } else if (obstacles.put(address, obstacle.get()) == null) {
            warn("cannot join its cluster at " + address + ": " + obstacle.get());
        }
    }

    /** Time has passed, and the node is still no member. */
    void tick(long nowNanos) {
        if (wasMember) {
            // The roots may have changed.
            listPlaces();
        }
        long waited = nowNanos - sinceNanos;
        if (target != null && !widened && waited >= settings.foundAfter().toNanos()) {
            widened = true;
        } else {
            foundIfDue(nowNanos);
        }
        // More often than a member does: a cluster that was founded a moment ago must be noticed before this node
        // founds another one.
        if (!founded) {
            probes.probe(nowNanos, asked);
        }
        // Whoever answers understands this node, and takes it in as soon as it can.
        if (nowNanos - lookedNanos >= settings.complainEvery().toNanos() && !isAnswered(nowNanos)) {
            lookedNanos = nowNanos;
            effects.add(new MembershipEffect.Look(
                    asked.stream().limit(LOOKED_AT_ONCE).toList()));
        }
        if (nowNanos - complainedNanos >= complaintIntervalNanos) {
            complainedNanos = nowNanos;
            complaintIntervalNanos = WarningBackoff.nextIntervalNanos(complaintIntervalNanos);
            warn(waitsFor(nowNanos));
        }
    }

    private void foundIfDue(long nowNanos) {
        if (founded || nowNanos - turnsBeganNanos < foundsAfter() || isAnswered(nowNanos)) {
            return;
        }
        // A former member has kept its address, so responses reach it.
        FoundingCheck.Verdict verdict = founding.judge(nowNanos, wasMember ? List.of() : silentSeeds());
        if (verdict == FoundingCheck.Verdict.HOLD) {
            held = true;
        } else if (verdict == FoundingCheck.Verdict.CLEAR && held) {
            // Other seeds may have waited for the same event, so all take turns again.
            held = false;
            turnsBeganNanos = nowNanos;
        } else if (verdict == FoundingCheck.Verdict.CLEAR) {
            found();
        }
    }

    /** Seeds that can never admit this node count only as a majority, which suggests that this node is the misconfigured one. */
    private List<String> silentSeeds() {
        boolean outvoted = 2 * obstacles.size() > Math.min(asked.size(), LOOKED_AT_ONCE) + 1;
        return asked.stream()
                .limit(Math.min(
                        CHECKED_MAX, Math.max(LOOKED_AT_ONCE, places.seeds().size())))
                .filter(place -> !idle.contains(place) && !unfit.containsKey(place))
                .filter(place -> outvoted || !obstacles.containsKey(place))
                .toList();
    }

    private void found() {
        if (!founded) {
            founded = true;
            effects.add(new MembershipEffect.Found());
        }
    }

    /** A member may not let this node in at once, as long as it waits for the end of this node's former life. */
    private boolean isAnswered(long nowNanos) {
        return answeredNanos != null
                && nowNanos - answeredNanos <= 2 * settings.hailEvery().toNanos();
    }

    private void listPlaces() {
        Set<String> all = new LinkedHashSet<>();
        if (target != null) {
            all.add(target);
        }
        all.addAll(wasMember ? places.toComeBackTo(roots.values()) : places.first());
        all.remove(self.address());
        askedSet = all;
        asked = List.copyOf(all);
    }

    /** How long this node waits for others before it founds a cluster; for ever if that is not its business. */
    private long foundsAfter() {
        long late = settings.foundAfter().toNanos();
        long turnNanos = late / 3;
        if (!wasMember && places.isFirst()) {
            // It need not wait where all others have said that they are in no cluster, or never take it in.
            return asked.stream().allMatch(place -> idle.contains(place) || unfit.containsKey(place))
                    ? 0
                    : firstTurn.toNanos();
        }
        long staggered = staggered(self, settings.foundAfter());
        if (!wasMember) {
            int turn = places.turn().orElse(0);
            return turn == 0
                    ? Long.MAX_VALUE
                    : turn <= TURNS_MAX ? turn * turnNanos : TURNS_MAX * turnNanos + staggered;
        }
        // Those who were cut off have looked for the others for long enough.
        long alone = cutOff ? turnNanos : late;
        if (roots.isEmpty() || roots.values().iterator().next().isEdge()) {
            // An edge node founds no cluster, so there is no root to wait for.
            // Whoever went to a larger part that is gone asks everybody else first.
            return (widened ? 2 * late : alone) + staggered;
        }
        // By name: in a group that it has joined anew the node has another life.
        return self.name().equals(roots.values().iterator().next().name()) ? alone : Long.MAX_VALUE;
    }

    /** A part of that time, not the same for all nodes, so that many do not do a thing at one moment. */
    static long staggered(NodeId self, Duration within) {
        int parts = 64;
        return within.toNanos() * Math.floorMod(self.name().hashCode(), parts) / parts;
    }

    // ---- what the operator is told

    private void warn(String what) {
        effects.add(new MembershipEffect.Warn("node " + self.name() + " " + what));
    }

    /** What the node waits for, in words. */
    String waitsFor(long nowNanos) {
        return "has not been in a cluster for " + TimeUnit.NANOSECONDS.toSeconds(nowNanos - sinceNanos) + " s: none of "
                + shortened(asked) + " has admitted it; still trying"
                + hindrances().map(known -> ". " + known).orElse("")
                + (isOutOfReachOf(asked) ? ", but " + outOfReach() : "")
                + unresponsive(nowNanos)
                + ". Check that banyan.seed-nodes lists a running node, as the exact host:port that it"
                + " advertises, and that both nodes have certificates from the same CA or both have none"
                + " (banyan.security)";
    }

    private String unresponsive(long nowNanos) {
        List<String> open = silentSeeds().stream()
                .filter(seed -> founding.isOpen(seed) && !obstacles.containsKey(seed))
                .toList();
        return open.isEmpty() || isAnswered(nowNanos)
                ? ""
                : ". It founds no cluster yet, because connections to " + shortened(open)
                        + " succeed; responses must be able to reach " + self.address()
                        + ", which after a change of IP address takes until DNS caches expire";
    }

    /** Why no place that was looked at can take this node in, in words; empty if that is not certain. */
    Optional<String> obstacle() {
        boolean certain = !obstacles.isEmpty() || unfit.keySet().containsAll(asked);
        return certain ? hindrances() : Optional.empty();
    }

    private Optional<String> hindrances() {
        List<String> known = new ArrayList<>(obstacles.values());
        asked.stream().filter(unfit::containsKey).map(unfit::get).forEach(known::add);
        return known.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", known));
    }

    private static String shortened(List<String> addresses) {
        int most = 10;
        return addresses.size() <= most
                ? addresses.toString()
                : addresses.subList(0, most) + " and " + (addresses.size() - most) + " more";
    }

    /** Names are not looked up here: that of a loopback address is mostly this one. */
    private static boolean isLoopback(String address) {
        return address.startsWith("127.") || address.startsWith("[::1]:") || address.startsWith("localhost:");
    }

    private boolean isOutOfReachOf(List<String> places) {
        return isLoopback(self.address()) && !places.stream().allMatch(ClusterSearch::isLoopback);
    }

    private String outOfReach() {
        return "it advertises " + self.address()
                + ", which is reachable only from this machine: set banyan.control.host and banyan.link.host"
                + " to an address that other nodes can reach";
    }
}

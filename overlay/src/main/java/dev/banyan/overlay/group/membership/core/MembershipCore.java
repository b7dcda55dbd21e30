package dev.banyan.overlay.group.membership.core;

import dev.banyan.overlay.base.text.NameList;
import dev.banyan.tree.protocol.Effects;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import dev.banyan.tree.protocol.WireVersions;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides where a node joins its cluster and what happens when it falls out of it. Whoever is cut off from the larger part of the cluster
 * ({@link Downing}) or downed gets a new ActorSystem and comes back here.
 *
 * <ul>
 *   <li>A node that starts probes its seeds and the members that its former life knew; one that was downed also every member it knew ({@link ProbeSchedule}). It joins
 *       at the first that answers that it is in a cluster. Nodes that speak no common version never get so far.
 *   <li>If none of them is in a cluster when nodes start, seeds and former members found one, each when its turn comes: the first of them
 *       that is there takes in the others. A seed that is silent but may be running postpones this ({@link FoundingCheck}).
 *   <li>If none of them is in a cluster after a downing, the root of the island founds one, so that the island can take in new nodes: a tree
 *       has exactly one root. A node in no group has no root to wait for and founds one itself, not at the same moment as others.
 *   <li>A member probes, a few at a time, the addresses it knows that are not in its cluster. Of two clusters that meet, the members
 *       of the smaller one move to the larger one. Where each has taken the other for dead, they hear nothing of each other but that; then
 *       one member goes over, and the others meet through it.
 *   <li>A node that is short of CPU time takes longer to give up on others ({@link #elapsed}).
 * </ul>
 *
 * <p>Single-threaded; outlives the ActorSystem. Time enters with the inputs and never decreases.
 */
public final class MembershipCore {
    private static final int PROBED_AT_ONCE = ProbeSchedule.PROBED_AT_ONCE;

    /** Other members are asked so often, once a second, which groups they are in. */
    private static final int GROUP_QUESTIONS_MAX = 5;

    /** How many times longer a starved node waits. Bounded, so that it still removes dead members. */
    private static final int STARVED_SLOWDOWN = 8;

    private static final int NAMED_MAX = 10;

    private final NodeId self;
    private final MembershipSettings settings;
    private final JoinPlaces places;
    private final ClusterSearch search;
    private final Downing downing;
    /** The root that this node follows in each group; the first group's root is the one that founds. */
    private final TreeMap<String, NodeId> roots = new TreeMap<>();

    /** Addresses of members that were downed in the life of this ActorSystem, and have not been heard of since. */
    private final Set<String> givenUp = new LinkedHashSet<>();
    /** Since when somebody listens there who does not answer. */
    private final TreeMap<String, Long> muteSince = new TreeMap<>();

    /** Groups that other members are in, as far as some were asked. */
    private final TreeSet<String> othersGroups = new TreeSet<>();

    private final Effects<MembershipEffect> effects = new Effects<>();
    private List<String> kept = List.of();
    private List<ClusterPeer> peers = List.of();
    private Set<String> addresses = new TreeSet<>();
    private @Nullable String movesBecause;
    private boolean started;
    private boolean member;
    private boolean rebuilding;
    private boolean rebuilt;
    private boolean leaving;
    private boolean downedSelf;
    private int probeTurn;
    private int seedTurn;
    private int groupQuestions;
    private long lostNanos;
    private long probedNanos;
    private long movesNanos;
    private long conflictNanos = Long.MAX_VALUE;
    private long accountedNanos;
    /** The time that has not counted towards downing, because this node was starved. */
    private long discountedNanos;

    /**
     * @param self this node
     * @param seeds where to join first, {@code host:port} each
     * @param former members that the node's former life knew; without any and without seeds the node founds a cluster
     * @param firstTurn how long the first seed waits for an answer before it founds the cluster
     */
    public MembershipCore(
            NodeId self, List<String> seeds, List<String> former, MembershipSettings settings, Duration firstTurn) {
        this.self = self;
        this.settings = settings;
        this.places = new JoinPlaces(self, seeds, former, settings.rememberedMembers());
        this.search = new ClusterSearch(self, settings, firstTurn, places, roots, effects);
        this.downing = new Downing(settings.downAfter());
    }

    /** An ActorSystem runs, the first one or one that replaces another; the node is no member of any cluster. */
    public List<MembershipEffect> started(long nowNanos) {
        member = false;
        rebuilding = false;
        downedSelf = false;
        movesBecause = null;
        downing.calm();
        peersAre(List.of());
        givenUp.clear();
        groupQuestions = 0;
        muteSince.clear();
        conflictNanos = Long.MAX_VALUE;
        started = true;
        accountedNanos = nowNanos;
        search.begin(nowNanos);
        return effects.take();
    }

    /**
     * The cluster changed.
     *
     * @param isMember whether this node is a member, up or weakly up
     * @param others all other members
     */
    public List<MembershipEffect> changed(long nowNanos, boolean isMember, List<ClusterPeer> others) {
        refuseOutdated(others);
        peersAre(others);
        peers.forEach(places::remember);
        if (isMember && !member) {
            member = true;
            probedNanos = nowNanos;
            if (rebuilt) {
                effects.add(new MembershipEffect.Restored(peers.size() + 1, nowNanos - lostNanos));
            }
            search.end();
        }
        return effects.take();
    }

    /**
     * Such members can only have been admitted by others. Downing them would not help, since they would return. A starting node therefore
     * stops, and one that is already serving only warns.
     */
    private void refuseOutdated(List<ClusterPeer> others) {
        List<String> known = outdated(peers);
        List<String> added =
                outdated(others).stream().filter(peer -> !known.contains(peer)).toList();
        if (added.isEmpty() || leaving) {
            return;
        }
        String text = "a member that is too old, " + NameList.abbreviated(added, NAMED_MAX) + ": "
                + WireVersions.UPGRADE_STEP;
        effects.add(
                member || rebuilt
                        ? new MembershipEffect.Warn("node " + self.name() + " ignores " + text)
                        : new MembershipEffect.GiveUp("its cluster has " + text));
    }

    private static List<String> outdated(List<ClusterPeer> members) {
        return members.stream()
                .filter(peer -> peer.outdated() && peer.active() && peer.reachable())
                .map(peer -> peer.name() + " at " + peer.address() + " (Banyan " + peer.version() + ")")
                .toList();
    }

    private void peersAre(List<ClusterPeer> others) {
        for (ClusterPeer former : peers) {
            if (former.down() && givenUp.size() < settings.rememberedMembers()) {
                givenUp.add(former.address());
            }
        }
        peers = List.copyOf(others);
        addresses = new TreeSet<>();
        peers.forEach(peer -> addresses.add(peer.address()));
        givenUp.removeAll(addresses);
    }

    /**
     * Accounts for the time since the last call; precedes {@link #troubled} and {@link #tick}, with the same time.
     *
     * <p>A starved node processes heartbeats and responses late, so their absence says little about the others. If it left its cluster or founded
     * another one, the new ActorSystems would add to the load that caused the delay, and nodes on one machine would never settle.
     *
     * @param starved whether this node was short of CPU time, so that only a fraction of that time counts
     */
    public void elapsed(long nowNanos, boolean starved) {
        if (starved) {
            long discount = (nowNanos - accountedNanos) / STARVED_SLOWDOWN * (STARVED_SLOWDOWN - 1);
            discountedNanos += discount;
            search.postponeRefounding(discount);
        }
        accountedNanos = nowNanos;
    }

    /** Everybody in the cluster reaches everybody. */
    public void calm() {
        downing.calm();
    }

    /** Somebody in the cluster does not reach somebody; to be told at least once a second as long as that is so. */
    public List<MembershipEffect> troubled(long nowNanos, ClusterPicture picture) {
        if (isSettled()) {
            Downing.Verdict verdict = downing.judge(nowNanos - discountedNanos, picture);
            if (!verdict.down().isEmpty()) {
                effects.add(new MembershipEffect.Down(List.copyOf(verdict.down())));
            }
            if (verdict.downSelf()) {
                search.cutOff();
                movesBecause = "it could not reach the majority of its cluster for "
                        + settings.downAfter().toSeconds() + " s";
                movesNanos = nowNanos;
            }
        }
        return effects.take();
    }

    /** This node is no longer in the cluster. */
    public List<MembershipEffect> removed(long nowNanos) {
        if (!leaving) {
            String own = movesBecause;
            rebuild(nowNanos, own != null ? own : "the cluster considered this node dead and downed it");
        }
        return effects.take();
    }

    private void rebuild(long nowNanos, String cause) {
        if (!rebuilding) {
            rebuilding = true;
            rebuilt = true;
            member = false;
            lostNanos = nowNanos;
            effects.add(new MembershipEffect.Rebuild(cause));
        }
    }

    /** The node is being stopped: whatever the cluster does now is meant. */
    public void leaving() {
        leaving = true;
    }

    /** Something happened to this node's place in a group's tree. */
    public void treeChanged(String group, TreeEvent event) {
        if (event instanceof TreeEvent.RootChanged changed) {
            roots.put(group, changed.root());
        } else if (event instanceof TreeEvent.Left) {
            roots.remove(group);
        }
    }

    /** The groups that this node is in. */
    public Set<String> groups() {
        return new TreeSet<>(roots.keySet());
    }

    /** Another member is in these groups; follows {@link MembershipEffect.AskGroups}. */
    public void groupsTold(Collection<String> groups) {
        othersGroups.addAll(groups);
    }

    /**
     * What was found at a place that does not take this node in; follows {@link MembershipEffect.Look}.
     *
     * @param obstacle why it never will, in words; empty if that is not certain
     */
    public List<MembershipEffect> looked(String address, Optional<String> obstacle) {
        if (!member || obstacle.isEmpty()) {
            search.looked(address, obstacle);
        }
        return effects.take();
    }

    /**
     * The node at this address was probed and answers, or it probes, and speaks no version of the protocol that this one speaks: neither joins
     * the other.
     *
     * @param obstacle which of both must be upgraded, in words
     */
    public List<MembershipEffect> unfit(String address, String obstacle) {
        givenUp.remove(address);
        search.unfit(address, obstacle);
        return effects.take();
    }

    /**
     * Another node has responded to a probe.
     *
     * @param address where it is
     * @param other its cluster, perhaps another one than that of this node; nobody if it is in none
     */
    public List<MembershipEffect> met(long nowNanos, String address, ClusterSize other) {
        return heardFrom(nowNanos, address, other, true);
    }

    /** Another node has sent a probe. The parameters are those of {@link #met}. */
    public List<MembershipEffect> probedBy(long nowNanos, String address, ClusterSize other) {
        return heardFrom(nowNanos, address, other, false);
    }

    private List<MembershipEffect> heardFrom(long nowNanos, String address, ClusterSize other, boolean isResponse) {
        givenUp.remove(address);
        search.met(nowNanos, address, other.members() > 0, isSearching(), isResponse);
        boolean stranger = !addresses.contains(address) && !address.equals(self.address());
        if (isSettled() && stranger && other.isLargerThan(size())) {
            search.aimAt(address);
            movesBecause = "another partition of the cluster is larger: " + other.members() + " members at " + address
                    + ", " + size().members() + " in this one";
            // So that a large splinter does not fall silent at one moment.
            movesNanos = nowNanos + ClusterSearch.staggered(self, settings.hailEvery());
        }
        return effects.take();
    }

    /**
     * Whether somebody listens at an address whose node this part of the cluster gave up; follows {@link MembershipEffect.CheckPorts}. Where both have
     * given up each other, each drops all that the other says until it has another ActorSystem. So the two clusters never meet unless somebody
     * goes over.
     */
    public List<MembershipEffect> portChecked(long nowNanos, String address, PortState state) {
        if (isSearching()) {
            search.portChecked(nowNanos, address, state);
        } else if (state != PortState.OPEN || !givenUp.contains(address)) {
            muteSince.remove(address);
        } else if (isSettled()) {
            long since = muteSince.computeIfAbsent(address, a -> nowNanos);
            // One that starts there joins this cluster meanwhile. Were both to go at one moment, neither would find the
            // other.
            int patience = self.address().compareTo(address) > 0 ? 2 : 6;
            if (nowNanos - since >= patience * settings.hailEvery().toNanos()) {
                search.aimAt(address);
                movesBecause =
                        address + " is reachable again after both partitions of the cluster had downed each other";
                movesNanos = nowNanos;
            }
        }
        return effects.take();
    }

    /**
     * Pekko has quarantined the node at this address, or that node this one. They exchange no message until one of them has a new ActorSystem.
     * Between members, downing sees to that; a node that is still searching replaces its own.
     */
    public void quarantined(long nowNanos, String address) {
        if (isSearching() && peers.isEmpty()) {
            search.quarantined(nowNanos, address);
        }
    }

    private boolean isLastOfItsPart() {
        return peers.stream()
                .filter(ClusterPeer::reachable)
                .allMatch(peer -> peer.address().compareTo(self.address()) < 0);
    }

    /**
     * The cluster that this node is in, as far as it is alive: nobody should move to the dead. Nobody at all before it is in one, and when it is
     * about to go itself.
     */
    public ClusterSize size() {
        if (leaving || rebuilding || movesBecause != null || (!member && !search.hasFounded())) {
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

    /** Whether this node is in a cluster and stays there. */
    private boolean isSettled() {
        return member && !leaving && movesBecause == null;
    }

    /** Whether this node looks for a cluster. */
    private boolean isSearching() {
        return started && !member && !rebuilding && !leaving;
    }

    /** Time has passed; at least once a second. */
    public List<MembershipEffect> tick(long nowNanos) {
        if (!started || rebuilding || leaving) {
            return List.of();
        }
        if (movesBecause != null && !downedSelf && search.isAimedAtOneOf(addresses)) {
            // The other one has come here.
            movesBecause = null;
            search.aimAt(null);
        } else if (movesBecause != null) {
            move(nowNanos, movesBecause);
        } else if (member) {
            keep();
            askGroups();
            checkName(nowNanos);
            probe(nowNanos);
        } else {
            search.blockedAt(nowNanos)
                    .ifPresentOrElse(
                            address -> rebuild(
                                    nowNanos, "the control connection to " + address + " has failed permanently"),
                            () -> search.tick(nowNanos));
        }
        return effects.take();
    }

    /** Steps out, so that those who stay behind do not wait for it; goes all the same if the cluster does not let it go. */
    private void move(long nowNanos, String because) {
        if (!downedSelf && nowNanos >= movesNanos) {
            downedSelf = true;
            effects.add(new MembershipEffect.DownSelf());
        } else if (downedSelf && nowNanos - movesNanos >= settings.hailEvery().toNanos()) {
            rebuild(nowNanos, because);
        }
    }

    /** So that a node that is the only one in its group can say which groups there are. */
    private void askGroups() {
        boolean root = roots.values().stream().anyMatch(r -> r.name().equals(self.name()));
        if (root && othersGroups.isEmpty() && groupQuestions < GROUP_QUESTIONS_MAX) {
            List<String> asked = peers.stream()
                    .filter(peer -> peer.active() && peer.reachable())
                    .map(ClusterPeer::address)
                    .limit(PROBED_AT_ONCE)
                    .toList();
            if (!asked.isEmpty()) {
                groupQuestions++;
                effects.add(new MembershipEffect.AskGroups(asked));
            }
        }
    }

    private void keep() {
        if (!kept.equals(places.remembered())) {
            kept = places.remembered();
            effects.add(new MembershipEffect.Remember(kept));
        }
    }

    private void probe(long nowNanos) {
        if (nowNanos - probedNanos < settings.hailEvery().toNanos()) {
            return;
        }
        probedNanos = nowNanos;
        List<String> strangers = places.toComeBackTo(roots.values()).stream()
                .filter(place -> !addresses.contains(place))
                .toList();
        Set<String> probed = new LinkedHashSet<>();
        List<String> seeds = places.seeds().stream().filter(strangers::contains).toList();
        if (!seeds.isEmpty() && strangers.size() > 2 * PROBED_AT_ONCE) {
            // A seed that has lost its state founds a cluster of its own, and must not wait its turn among thousands.
            probed.add(seeds.get(Math.floorMod(seedTurn++, seeds.size())));
        }
        for (int i = probed.size(); i < Math.min(PROBED_AT_ONCE, strangers.size()); i++) {
            probed.add(strangers.get(Math.floorMod(probeTurn++, strangers.size())));
        }
        if (!probed.isEmpty()) {
            effects.add(new MembershipEffect.Probe(List.copyOf(probed)));
        }
        if (!givenUp.isEmpty() && isLastOfItsPart()) {
            // The same ones until they are closed or answer, then others.
            List<String> portChecked = Stream.concat(muteSince.keySet().stream(), probed.stream())
                    .filter(givenUp::contains)
                    .distinct()
                    .limit(PROBED_AT_ONCE)
                    .toList();
            if (!portChecked.isEmpty()) {
                effects.add(new MembershipEffect.CheckPorts(portChecked));
            }
        }
    }

    /** What the node waits for, in words; empty if it is a member. */
    public String waitsFor(long nowNanos) {
        return member || !started ? "" : search.waitsFor(nowNanos);
    }

    /** Why no place that was looked at can take this node in, in words; empty if that is not certain. */
    public Optional<String> obstacle() {
        return member ? Optional.empty() : search.obstacle();
    }

    /** Groups that other members of the cluster are in, as far as some of them were asked. */
    public Set<String> othersGroups() {
        return new TreeSet<>(othersGroups);
    }

    private void checkName(long nowNanos) {
        ClusterPeer twin = peers.stream()
                .filter(p -> p.name().equals(self.name()) && p.older() && p.active() && p.reachable())
                .findFirst()
                .orElse(null);
        if (twin == null) {
            conflictNanos = Long.MAX_VALUE;
        } else if (conflictNanos == Long.MAX_VALUE) {
            conflictNanos = nowNanos;
        } else if (nowNanos - conflictNanos >= settings.nameConflictAfter().toNanos()) {
            conflictNanos = Long.MAX_VALUE;
            effects.add(
                    new MembershipEffect.GiveUp(
                            "another node named " + self.name() + " is running at " + twin.address()
                                    + "; names must be unique in a cluster: rename this node (banyan.name) or stop the other"
                                    + " one; if this machine is a clone of an enrolled one, run 'banyan node reset' here, and join again"));
        }
    }

    /** Whether the node is a member of a cluster now. */
    public boolean isMember() {
        return member;
    }

    /** The other members, as last told. */
    public List<ClusterPeer> peers() {
        return peers;
    }
}

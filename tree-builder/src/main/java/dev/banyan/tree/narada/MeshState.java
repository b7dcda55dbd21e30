package dev.banyan.tree.narada;

import dev.banyan.tree.protocol.BuilderState;
import dev.banyan.tree.protocol.NodeId;
import java.time.Duration;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The state shared by the components of {@link Narada}. */
final class MeshState extends BuilderState {
    /** The time for which changes are batched before they are sent ahead of the periodic refresh. */
    private static final Duration EARLY_REFRESH_DELAY = Duration.ofMillis(500);

    /**
     * A member seeks links to this many of its nearest members, even if the links shorten no routes. Links to the
     * nearest members connect the members at one location to each other. Without such links, all their mesh links would
     * cross the location's physical access link. In the simulation described at {@link NaradaSettings#MAX_DEGREE}, a
     * value of 0 put 11 copies of a packet on the busiest physical link, with 4,150 bytes/s of control traffic per
     * member. A value of 2 gave 11 copies and 5,190 bytes/s, and 3 gave 9 copies and 5,670 bytes/s.
     */
    private static final int NEAR_LINKS = 3;

    /** Longer round-trip times are discarded as implausible. */
    private static final long MAX_RTT_NANOS = 60_000_000_000L;
    /** The utility of a link to a member for which {@link #isNear} is true. */
    static final double NEAR_UTILITY = Double.POSITIVE_INFINITY;

    final NaradaSettings settings;
    final MeshMembers members;
    /** The links by peer. At most {@link NaradaSettings#MAX_DEGREE}, plus up to the same number of links to leaving members. */
    final TreeMap<NodeId, Neighbour> neighbours = new TreeMap<>();

    final Counters counters = new Counters();

    /** Whether this member is leaving the group. */
    boolean leaving;

    boolean routesStale;
    /** The time of the refresh that {@link #refreshSoon} has scheduled, or NEVER. */
    long earlyRefreshNanos = NEVER;

    private int lastProbeNonce;

    MeshState(NodeId self, NaradaSettings settings, RandomGenerator random) {
        super(self, random);
        this.settings = settings;
        this.members = new MeshMembers(this);
    }

    /** Counts of events since the start, which show tests what a member has done without sending a message. */
    static final class Counters {
        /** Messages ignored because they contain an invalid value or size. */
        long malformed;
        /** Members that this member declared dead. */
        long deaths;
    }

    @Nullable
    Neighbour neighbour(KnownMember member) {
        return neighbours.get(member.id);
    }

    /** Returns the number of mesh links, excluding those to leaving members. */
    int degree() {
        int degree = 0;
        for (Neighbour neighbour : neighbours.values()) {
            if (!neighbour.leaving) {
                degree++;
            }
        }
        return degree;
    }

    /** Links created no later than this are old enough to drop; see {@link NaradaSettings#TRIAL_REFRESHES}. */
    long trialCutoffNanos() {
        return now - NaradaSettings.TRIAL_REFRESHES * settings.refreshNanos();
    }

    /** Whether the candidate is among the {@link #NEAR_LINKS} nearest live members, by known round-trip times. */
    boolean isNear(KnownMember candidate) {
        long rttNanos = candidate.roundTripNanos();
        if (rttNanos == 0) {
            return false;
        }
        int nearSlotsLeft = NEAR_LINKS;
        for (KnownMember other : members.listed()) {
            // This is called for many candidates in a row, so stop as soon as enough nearer members are found.
            if (nearSlotsLeft == 0) {
                return false;
            }
            if (other != candidate && other != members.self() && other.isLiving()) {
                long otherNanos = other.roundTripNanos();
                nearSlotsLeft -= otherNanos > 0 && otherNanos < rttNanos ? 1 : 0;
            }
        }
        return nearSlotsLeft > 0;
    }

    /** Schedules an early refresh (a state update to the neighbours), after a short delay that batches changes. */
    void refreshSoon() {
        if (earlyRefreshNanos == NEVER) {
            earlyRefreshNanos = now + EARLY_REFRESH_DELAY.toNanos();
        }
    }

    /** Records a measured round-trip time, unless it is implausible. */
    void recordRtt(KnownMember member, long rttNanos) {
        if (rttNanos <= 0 || rttNanos > MAX_RTT_NANOS) {
            return;
        }
        offersDue |= !member.rtt.isKnown();
        member.rtt.add(rttNanos);
        routesStale |= neighbours.containsKey(member.id);
    }

    /**
     * Sends a probe, which measures the round-trip time to the member. A reply to an earlier probe of that member is
     * ignored from now on.
     *
     * @param withCosts whether the reply should include the costs of the member's routes
     */
    void probe(KnownMember member, boolean withCosts) {
        member.probeNonce = ++lastProbeNonce;
        member.probeSentNanos = now;
        send(member.id, new MeshMessage.Probe(member.probeNonce, withCosts, members.digest()));
    }
}

package dev.banyan.tree.attach;

import dev.banyan.tree.protocol.Connectivity;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Detects and reports the effects of NAT and firewalls on an edge node.
 *
 * <p>The node lowers its rank in the root election if a seed finds it to be behind NAT, or if it is a root whose tree fails to
 * merge with another, which shows that one of the two roots cannot connect to the other tree.
 *
 * <p>An edge node may advertise a port that others cannot reach. It still receives attach requests over the connections
 * that it has opened, and reserves slots for children that never dial. As the root, it heads a tree that no node can
 * join. Nor can it displace a child, because that child must dial it. After {@link #MISSED_DIALS_MAX} expected dials
 * have not arrived, the node gives up its slots and its rank until it restarts or rejoins, and its parents give it an
 * outbound slot if one is free. Missed dials are not counted behind NAT, or once another node has connected to this
 * one.
 */
final class Reachability {
    /** Missed incoming dials after which this node deems itself unreachable. One might only mean that a child died. */
    private static final int MISSED_DIALS_MAX = 3;

    private static final int STEPPED_DOWN_PREFERENCE = Integer.MIN_VALUE;

    /**
     * The amount by which a member lowers its root preference if it is behind NAT or cannot merge its tree. It then
     * ranks below every configurable preference, but above the members that are penalised for a fan-out of 0.
     */
    private static final int DEMOTION = 5_000;

    /**
     * The time after which a root lowers its rank if its tree has not merged with another tree that it knows of. Roots
     * poll for other trees every few seconds, so trees that can merge do so sooner.
     */
    private static final Duration MERGE_TIMEOUT = Duration.ofSeconds(12);

    /**
     * The time after which {@link #outsider} is replaced by the next member of another tree that this root hears of. It
     * is longer than {@link #MERGE_TIMEOUT}, even when that timeout is extended under overload.
     */
    private static final Duration FORGET_OUTSIDER_AFTER = Duration.ofMinutes(1);

    /**
     * The duration after which a parent search is reported as stalled. Longer than a member's restart, and than the
     * delays when many nodes start together.
     */
    private static final Duration STALLED_AFTER = Duration.ofSeconds(30);

    /** Replaces {@link #STALLED_AFTER} for an undialable node that found only full members, as waiting is futile. */
    private static final Duration STALLED_IF_FULL_AFTER = Duration.ofSeconds(10);

    private final AttachParts parts;
    private final AttachContext context;
    private final BooleanSupplier hasBeenDialled;
    private final int configuredPreference;
    private int missedDials;
    private boolean demotedForFailedMerge;

    /** A member of another tree that this root has known of since {@link #outsiderKnownSinceNanos}. */
    private @Nullable NodeId outsider;

    private long outsiderKnownSinceNanos;

    /** The start time of the last search that was reported as stalled. */
    private long reportedSearchNanos = Long.MIN_VALUE;

    Reachability(AttachParts parts, BooleanSupplier hasBeenDialled) {
        this.parts = parts;
        this.context = parts.context;
        this.hasBeenDialled = hasBeenDialled;
        this.configuredPreference = context.self.rank().preference();
    }

    /** Whether the member has given up its slots and rank because it is unreachable. */
    static boolean hasSteppedDown(Member member) {
        return member.rank().preference() == STEPPED_DOWN_PREFERENCE;
    }

    /** Records that a displaced child has not dialled this node in time. Ignored under overload. */
    void handoverTimedOut() {
        if (!context.starved && context.overload.factor() == 1) {
            recordMissedDials(1);
        }
    }

    /** Records that {@code count} expected children have not dialled in time. Steps down after too many misses. */
    void recordMissedDials(int count) {
        if (count == 0
                || !context.id().isEdge()
                || context.self.isBehindNat()
                || context.self.slots() == 0
                || hasBeenDialled.getAsBoolean()) {
            return;
        }
        missedDials += count;
        if (missedDials >= MISSED_DIALS_MAX) {
            stepDown();
        }
    }

    private void stepDown() {
        context.self = context.self.withPreferenceAndSlots(STEPPED_DOWN_PREFERENCE, 0);
        parts.children.cancelReservations();
        context.publish(new TreeEvent.FoundUnreachable(context.id()));
        parts.changes.ownDescriptionChanged("this node cannot be reached");
    }

    /**
     * Applies the result of a seed's attempt to connect to this node.
     *
     * @param publicAddress this node's address outside the NAT; empty if the node is not behind NAT
     */
    void natTested(String publicAddress) {
        Connectivity before = context.self.connectivityOrDirect();
        if (!before.publicAddress().equals(publicAddress)) {
            context.self = context.self.withConnectivity(new Connectivity(publicAddress, before.metered()));
            updateRank();
            parts.sites.natChanged();
            parts.changes.ownDescriptionChanged("the public address of this node has changed");
        }
    }

    /**
     * Called on a root that has learned of a higher-ranked root, or has a message from a core node outside its tree. An
     * edge node lowers its rank if it hears of the same outsider again after {@link #MERGE_TIMEOUT}.
     *
     * @param member that root or core node
     * @param informant the source of the information. The informant is polled next, because it may be the only reachable member of
     *     the other tree
     */
    void heardOfOtherTree(NodeId member, NodeId informant) {
        if (demotedForFailedMerge || !context.id().isEdge() || context.self.isBehindNat()) {
            return;
        }
        parts.rootDuty.addToNextPoll(informant);
        long apartNanos = context.now() - outsiderKnownSinceNanos;
        if (outsider == null || parts.roster.contains(outsider) || apartNanos > FORGET_OUTSIDER_AFTER.toNanos()) {
            outsider = member;
            outsiderKnownSinceNanos = context.now();
        } else if (member.equals(outsider) && apartNanos >= context.extendedNanos(MERGE_TIMEOUT)) {
            demotedForFailedMerge = true;
            updateRank();
            parts.changes.ownDescriptionChanged("this root cannot merge its tree with another one");
        }
    }

    void attachedToParent() {
        outsider = null;
    }

    private void updateRank() {
        if (!hasSteppedDown(context.self)) {
            boolean ranksLow = demotedForFailedMerge || context.self.isBehindNat();
            context.self = context.self.withPreferenceAndSlots(
                    ranksLow ? configuredPreference - DEMOTION : configuredPreference, context.self.slots());
        }
    }

    /**
     * Called after each failed round of a search that continues until it finds a parent. An edge node publishes an
     * event, once per search, after {@link #STALLED_AFTER} or {@link #STALLED_IF_FULL_AFTER}.
     *
     * @param fullMembers the number of members that had no free slot and redirected this node
     */
    void searchRoundFailed(int fullMembers) {
        long searchingNanos = parts.search.searchingNanos();
        long beganNanos = context.now() - searchingNanos;
        Duration limit = fullMembers > 0 && !context.id().isDialable() ? STALLED_IF_FULL_AFTER : STALLED_AFTER;
        if (context.id().isEdge() && searchingNanos >= limit.toNanos() && beganNanos != reportedSearchNanos) {
            reportedSearchNanos = beganNanos;
            context.publish(new TreeEvent.SearchStalled(context.id(), fullMembers));
        }
    }
}

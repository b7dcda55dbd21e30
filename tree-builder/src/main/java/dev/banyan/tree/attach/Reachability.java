package dev.banyan.tree.attach;

import dev.banyan.tree.protocol.Connectivity;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Notices the effects of NAT and firewalls on an edge node, and reports them.
 *
 * <p>A node that a seed has found to be behind NAT ranks below the others as a root. So does a root whose tree stays apart from another one,
 * because one of the two roots evidently cannot connect to the other tree.
 *
 * <p>An edge that advertises a link port which nobody can reach still receives requests, on the mail links that it has opened. It grants
 * slots that are never used and, as the best-ranked member, remains the root of a tree that nobody can join. As a newcomer in a full
 * tree, it waits in vain for the children whose places it asks for. Such a node gives up its slots and its rank for the rest of its
 * incarnation, and its parents give it an outbound slot.
 */
final class Reachability {
    /** A single unused reservation may be due to a child that died. */
    private static final int LAPSES_MAX = 3;

    private static final int STEPPED_DOWN_PREFERENCE = Integer.MIN_VALUE;

    /** Ranks a member below every configurable preference, but above the members without slots. */
    private static final int DEMOTION = 5_000;

    /** Trees whose roots can connect merge within a few polls. */
    private static final Duration APART_MAX = Duration.ofSeconds(12);

    /** Exceeds {@link #APART_MAX} even under overload. */
    private static final Duration FORGET_OUTSIDER_AFTER = Duration.ofMinutes(1);

    /** Outlasts the restart of a member, and the rush when many nodes start together. */
    private static final Duration STALLED_AFTER = Duration.ofSeconds(30);

    /** Applies if a node that only dials out finds no free slot, which waiting does not change. */
    private static final Duration SLOTLESS_AFTER = Duration.ofSeconds(10);

    private final AttachParts parts;
    private final AttachContext context;
    private final BooleanSupplier hasBeenDialled;
    private final int preference;
    private int lapses;
    private boolean demoted;

    /** A member of another tree that this root has heard of, and when it first did. */
    private @Nullable NodeId outsider;

    private long apartSinceNanos;

    /** When the last search that was reported as stalled began. */
    private long reportedSearchNanos = Long.MIN_VALUE;

    Reachability(AttachParts parts, BooleanSupplier hasBeenDialled) {
        this.parts = parts;
        this.context = parts.context;
        this.hasBeenDialled = hasBeenDialled;
        this.preference = context.self.rank().preference();
    }

    /** Whether that member has found that nobody can connect to it. */
    static boolean hasSteppedDown(Member member) {
        return member.rank().preference() == STEPPED_DOWN_PREFERENCE;
    }

    /** A member that was asked to move below this node has not connected in time. Under overload, it may merely be slow. */
    void handoverLapsed() {
        if (!context.starved && context.overload.factor() == 1) {
            reservationsLapsed(1);
        }
    }

    /** So many members were granted a slot and have not connected in time. */
    void reservationsLapsed(int count) {
        if (count == 0
                || !context.id().isEdge()
                || context.self.isBehindNat()
                || context.self.slots() == 0
                || hasBeenDialled.getAsBoolean()) {
            return;
        }
        lapses += count;
        if (lapses >= LAPSES_MAX) {
            stepDown();
        }
    }

    private void stepDown() {
        context.self = context.self.ranked(STEPPED_DOWN_PREFERENCE, 0);
        parts.children.cancelReservations();
        context.tell(new TreeEvent.FoundUnreachable(context.id()));
        parts.changes.selfChanged("this node cannot be reached");
    }

    /** A seed has tested whether it can connect to this node. */
    void natTested(String publicAddress) {
        Connectivity before = context.self.connectivityOrDirect();
        if (!before.publicAddress().equals(publicAddress)) {
            context.self = context.self.with(new Connectivity(publicAddress, before.metered()));
            rank();
            parts.sites.natChanged();
            parts.changes.selfChanged("the public address of this node has changed");
        }
    }

    /**
     * This node is a root, and has heard of a better root or from a core node outside its tree.
     *
     * @param informant is asked again with the next poll, because it may be the only member of that tree within reach
     */
    void heardOfOtherTree(NodeId member, NodeId informant) {
        if (demoted || !context.id().isEdge() || context.self.isBehindNat()) {
            return;
        }
        parts.rootDuty.pollNext(informant);
        long apartNanos = context.now() - apartSinceNanos;
        if (outsider == null || parts.roster.contains(outsider) || apartNanos > FORGET_OUTSIDER_AFTER.toNanos()) {
            outsider = member;
            apartSinceNanos = context.now();
        } else if (member.equals(outsider) && apartNanos >= context.patient(APART_MAX)) {
            demoted = true;
            rank();
            parts.changes.selfChanged("this root cannot merge its tree with another one");
        }
    }

    /** This node has attached to a parent. */
    void treesMerged() {
        outsider = null;
    }

    private void rank() {
        if (!hasSteppedDown(context.self)) {
            boolean ranksLow = demoted || context.self.isBehindNat();
            context.self = context.self.ranked(ranksLow ? preference - DEMOTION : preference, context.self.slots());
        }
    }

    /** A round of the search for a parent has found none. */
    void searchExhausted(int fullMembers) {
        long searchingNanos = parts.search.searchingNanos();
        long beganNanos = context.now() - searchingNanos;
        Duration patience = fullMembers > 0 && !context.id().isDialable() ? SLOTLESS_AFTER : STALLED_AFTER;
        if (context.id().isEdge() && searchingNanos >= patience.toNanos() && beganNanos != reportedSearchNanos) {
            reportedSearchNanos = beganNanos;
            context.tell(new TreeEvent.SearchStalled(context.id(), fullMembers));
        }
    }
}

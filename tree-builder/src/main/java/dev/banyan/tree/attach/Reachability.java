package dev.banyan.tree.attach;

import dev.banyan.tree.attach.ParentSearch.Goal;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.Rank;
import dev.banyan.tree.protocol.TreeEvent;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Notices the effects of NAT and firewalls on an edge node, and reports them.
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

    /** Outlasts the restart of a member, and the rush when many nodes start together. */
    private static final Duration STALLED_AFTER = Duration.ofSeconds(30);

    /** Applies if a node that only dials out finds no free slot, which waiting does not change. */
    private static final Duration SLOTLESS_AFTER = Duration.ofSeconds(10);

    private final AttachParts parts;
    private final AttachContext context;
    private final BooleanSupplier hasBeenDialled;
    private int lapses;
    /** When the last search that was reported as stalled began. */
    private long reportedSearchNanos = Long.MIN_VALUE;

    Reachability(AttachParts parts, BooleanSupplier hasBeenDialled) {
        this.parts = parts;
        this.context = parts.context;
        this.hasBeenDialled = hasBeenDialled;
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
        if (count == 0 || !context.id().isEdge() || context.self.slots() == 0 || hasBeenDialled.getAsBoolean()) {
            return;
        }
        lapses += count;
        if (lapses >= LAPSES_MAX) {
            stepDown();
        }
    }

    private void stepDown() {
        Member self = context.self;
        context.self = new Member(
                self.id(),
                new Rank(STEPPED_DOWN_PREFERENCE, self.rank().age(), self.id()),
                0,
                self.dataAddress(),
                self.site());
        parts.children.cancelReservations();
        context.tell(new TreeEvent.FoundUnreachable(self.id()));
        // A request that is under way carries the old rank and slots.
        Optional<Goal> needed = parts.search.goal().filter(Goal::persistent);
        parts.search.cancel("this node cannot be reached");
        if (parts.place.isRoot()) {
            // With the new rank, it joins the next root that it hears of.
            parts.place.becomeRoot();
        } else {
            parts.place.renew();
        }
        needed.ifPresent(goal -> parts.search.begin(goal, List.of()));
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

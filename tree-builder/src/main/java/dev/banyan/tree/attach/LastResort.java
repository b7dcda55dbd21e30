package dev.banyan.tree.attach;

import dev.banyan.tree.attach.ParentChoice.Choice;
import dev.banyan.tree.protocol.NodeId;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Finds a parent for a node that cannot connect to any member with a free slot. After a delay, the node asks a full
 * member for one of its outbound slots, which are extra slots meant for children that accept no connections. Only
 * unreachable edge nodes trigger this, so a group without edge nodes never uses this class.
 */
final class LastResort {
    private final AttachContext context;
    private final CandidateTable table;
    private final Place place;

    /** The members that were asked in the current round. */
    private final Set<NodeId> asked = new TreeSet<>();

    /**
     * When the search was first blocked (see {@link #choose}); {@link Long#MAX_VALUE} if it has not been blocked since this node attached.
     */
    private long blockedSinceNanos = Long.MAX_VALUE;

    /** Whether this node has used the last resort before, in which case it does not wait again. */
    private boolean usedBefore;

    LastResort(AttachContext context, CandidateTable table, Place place) {
        this.context = context;
        this.table = table;
        this.place = place;
    }

    void resetBlockedTime() {
        blockedSinceNanos = Long.MAX_VALUE;
    }

    void roundEnded() {
        asked.clear();
    }

    /**
     * Returns the nearest full member that has not been asked in this round, and marks it as asked. Returns empty
     * unless this node accepts connections and the search is blocked, that is, a redirect has listed an unreachable
     * edge node. Before the last resort is first used, the search must have been blocked for {@link
     * AttachSettings#claimAfter}, or longer under overload.
     */
    Optional<Choice> choose(
            Map<NodeId, List<ChildHint>> redirects, Predicate<NodeId> isUnreachable, Predicate<NodeId> isExcluded) {
        boolean isBlocked = redirects.values().stream()
                .flatMap(List::stream)
                .anyMatch(hint -> hint.child().isEdge() && isUnreachable.test(hint.child()));
        if (!isBlocked || !context.id().isDialable()) {
            return Optional.empty();
        }
        blockedSinceNanos = Math.min(blockedSinceNanos, context.now());
        if (!usedBefore && context.now() - blockedSinceNanos < context.extendedNanos(context.settings.claimAfter())) {
            return Optional.empty();
        }
        usedBefore = true;
        Optional<NodeId> nearest = redirects.keySet().stream()
                .filter(node -> !asked.contains(node) && !isExcluded.test(node) && isAttachedToAcceptableRoot(node))
                .min(Comparator.comparingLong(table::recentRttNanos));
        nearest.ifPresent(asked::add);
        return nearest.map(Choice::ofLastResort);
    }

    private boolean isAttachedToAcceptableRoot(NodeId node) {
        Position position = table.position(node);
        return position != null && position.attached() && ParentChoice.hasAcceptableRoot(position, place);
    }
}

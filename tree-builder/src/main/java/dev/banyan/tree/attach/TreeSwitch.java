package dev.banyan.tree.attach;

import dev.banyan.tree.attach.ParentSearch.Goal;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent.Cause;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Moves an edge node with its subtree to another tree of the group, whose root ranks higher. Normally the node's own root
 * joins that tree, but a firewall may allow only this node, and not its root, to connect to that tree.
 */
final class TreeSwitch {
    /** The time to wait before moving. If this node's root can reach the other tree, the trees merge meanwhile. */
    private static final Duration MOVE_DELAY = Duration.ofSeconds(8);

    private static final int PROBED_MEMBERS_MAX = 3;

    private final AttachParts parts;
    private final AttachContext context;
    private final Place place;

    /** The peers to probe when this node moves: the higher-ranked root, and the member that reported that root. */
    private List<NodeId> peersToProbe = List.of();

    private @Nullable Member betterRoot;
    private long moveAtNanos = Long.MAX_VALUE;

    TreeSwitch(AttachParts parts) {
        this.parts = parts;
        this.context = parts.context;
        this.place = parts.place;
    }

    /** Probes some of the given members for their root, if this is an attached edge node other than the root. */
    void probeIntroducedMembers(List<NodeId> members) {
        if (context.id().isEdge() && place.isAttached() && !place.isRoot()) {
            members.stream()
                    .limit(PROBED_MEMBERS_MAX)
                    .forEach(member -> context.send(member, new AttachMessage.ProbeRequest(0)));
        }
    }

    /**
     * Schedules an edge node's move to the tree of a higher-ranked root that {@code from} has reported. A scheduled
     * move is replaced only for a root that ranks higher still.
     */
    void scheduleMove(Member root, NodeId from) {
        if (context.id().isEdge() && (betterRoot == null || root.rank().isBetterThan(betterRoot.rank()))) {
            betterRoot = root;
            peersToProbe = root.id().equals(from) ? List.of(from) : List.of(root.id(), from);
            moveAtNanos = context.now() + context.jittered(context.extendedNanos(MOVE_DELAY));
        }
    }

    long nextWakeNanos() {
        return moveAtNanos;
    }

    void tick() {
        Member better = betterRoot;
        if (better == null || context.now() < moveAtNanos) {
            return;
        }
        Member ownRoot = place.root();
        boolean mayMove = ownRoot != null
                && better.rank().isBetterThan(ownRoot.rank())
                && place.isAttached()
                && !place.isRoot()
                && !parts.departure.isLeaving();
        if (mayMove && parts.search.isActive()) {
            moveAtNanos = context.now() + context.settings.probeTimeout().toNanos();
            return;
        }
        betterRoot = null;
        moveAtNanos = Long.MAX_VALUE;
        if (mayMove) {
            parts.search.beginAmong(Goal.once(Cause.BETTER_ROOT, Urgency.JOIN), peersToProbe);
        }
    }
}

package dev.banyan.server.admin.backend;

import dev.banyan.overlay.ClusterView;
import dev.banyan.overlay.TreeSnapshot;
import dev.banyan.server.admin.json.Health;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides the result of the health check. A node must be a cluster member and attached to the tree. A core node must also have
 * <i>arrived</i>: all core nodes reach it, and it is in their tree. Once it has arrived, this is not checked again until it rejoins the
 * cluster, so that one node's failure does not make the others unready. An edge node instead needs a seed that
 * responds, a parent or a child. Thread-safe.
 */
final class Readiness {
    /**
     * How long a core node waits to learn of others in its group before it concludes that it is the only one. It cannot
     * tell sooner, because cluster members that are in other groups do not respond.
     */
    private static final long DISCOVERY_NANOS = Duration.ofSeconds(5).toNanos();

    /**
     * What a node knows at one moment.
     *
     * @param coreNodes the names of the group's core nodes according to the cluster, oldest first
     * @param hasClusterResponded whether the other core nodes have responded; on an edge node, whether any seed responds
     */
    record Facts(ClusterView cluster, TreeSnapshot tree, List<String> coreNodes, boolean hasClusterResponded) {}

    private final boolean isEdge;
    private @Nullable Long memberSinceNanos;
    private boolean arrived;

    Readiness(boolean isEdge) {
        this.isEdge = isEdge;
    }

    synchronized boolean hasArrived() {
        return arrived;
    }

    synchronized Health evaluate(long nowNanos, Facts facts) {
        List<String> problems = new ArrayList<>();
        TreeSnapshot tree = facts.tree();
        if (facts.cluster().state() != ClusterView.State.MEMBER) {
            problems.add("not a member of the cluster: " + facts.cluster().state());
            memberSinceNanos = null;
            arrived = false;
        } else if (isEdge) {
            if (!facts.hasClusterResponded()
                    && tree.parent().isEmpty()
                    && tree.children().isEmpty()) {
                problems.add("no seed responds, and no other member is connected");
            }
        } else if (!arrived) {
            long since = memberSinceNanos == null ? nowNanos : memberSinceNanos;
            memberSinceNanos = since;
            if (!facts.hasClusterResponded()) {
                problems.add("not yet reached by every core node");
            }
            if (tree.attached() && tree.parent().isEmpty() && mayBeInSeparateTree(facts, nowNanos - since)) {
                problems.add("not yet in one tree with the other core nodes");
            }
            arrived = problems.isEmpty() && tree.attached();
        }
        if (!tree.attached()) {
            problems.add("not attached to the group's tree");
        }
        return new Health(problems.isEmpty(), problems);
    }

    /** Whether the tree of this node, which is a root, lacks or may lack the group's oldest live core node. */
    private static boolean mayBeInSeparateTree(Facts facts, long memberForNanos) {
        List<String> live = facts.cluster().members().stream()
                .filter(member ->
                        member.reachable() && List.of("Up", "WeaklyUp").contains(member.status()))
                .map(ClusterView.Member::name)
                .toList();
        List<String> coreNodes =
                facts.coreNodes().stream().filter(live::contains).toList();
        String self = facts.tree().self();
        if (coreNodes.stream().allMatch(self::equals)) {
            return !live.stream().allMatch(self::equals) && memberForNanos < DISCOVERY_NANOS;
        }
        String oldest = coreNodes.getFirst();
        return !oldest.equals(self)
                && facts.tree().subtree().stream().noneMatch(node -> node.name().equals(oldest));
    }
}

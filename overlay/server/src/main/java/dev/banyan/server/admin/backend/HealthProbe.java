package dev.banyan.server.admin.backend;

import dev.banyan.overlay.ClusterView;
import dev.banyan.overlay.node.OverlayNode;
import dev.banyan.overlay.node.member.GroupMember;
import dev.banyan.server.admin.json.Health;
import dev.banyan.tree.protocol.NodeId;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** Collects the facts from which {@link Readiness} decides a node's health. Thread-safe. */
public final class HealthProbe {
    private static final int POLL_INTERVAL_SECONDS = 2;

    private final OverlayNode node;
    private final GroupMember group;
    private final Readiness readiness;
    /** Cached, because each call of toCompletableFuture() adds a callback that is retained until the node stops. */
    private final CompletableFuture<?> ended;

    private HealthProbe(OverlayNode node, GroupMember group) {
        this.node = node;
        this.group = group;
        this.readiness = new Readiness(node.settings().edge().isEdge());
        this.ended = node.ended().toCompletableFuture();
    }

    public static HealthProbe start(OverlayNode node, GroupMember group) {
        HealthProbe probe = new HealthProbe(node, group);
        probe.pollUntilStopped();
        return probe;
    }

    /** Polls a core node's membership, so that {@link Readiness} notices each join and rejoin. Call once. */
    private void pollUntilStopped() {
        if (ended.isDone() || node.settings().edge().isEdge()) {
            return;
        }
        node.cluster().whenComplete((cluster, _) -> {
            if (cluster != null) {
                if (!readiness.hasArrived() || cluster.state() != ClusterView.State.MEMBER) {
                    // Update Readiness now, so that its state does not depend on how often clients request health
                    // checks.
                    var _ = check();
                }
            }
            CompletableFuture.delayedExecutor(
                            POLL_INTERVAL_SECONDS,
                            TimeUnit.SECONDS,
                            node.system().executionContext())
                    .execute(this::pollUntilStopped);
        });
    }

    /** Returns the node's health. Also updates {@link Readiness}, which remembers whether the node has arrived. */
    CompletionStage<Health> check() {
        // Read the membership first, so that if it shows the node as admitted, the other facts are no older.
        return node.cluster()
                .thenCompose(cluster -> group.tree().thenCombine(node.hasClusterResponded(), (tree, hasResponded) -> {
                    List<String> coreNodes = group.lifecycle().session().knownMembers().stream()
                            .map(NodeId::name)
                            .toList();
                    return readiness.evaluate(
                            System.nanoTime(), new Readiness.Facts(cluster, tree, coreNodes, hasResponded));
                }));
    }
}

package dev.banyan.testkit;

import com.typesafe.config.ConfigFactory;
import dev.banyan.overlay.Group;
import dev.banyan.overlay.MemberInfo;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.node.FaultInjector;
import dev.banyan.overlay.node.NodeFreeze;
import dev.banyan.overlay.node.OverlayNode;
import dev.banyan.tree.protocol.NodeId;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A node of a {@link BanyanCluster}, with the faults that have been applied to it. Guarded by the cluster's lock. */
final class TestNode {
    private final OverlayNode overlay;
    private final CompletableFuture<Group> joined;
    private @Nullable NodeFreeze freeze;

    TestNode(OverlayNode overlay, String group) {
        this.overlay = overlay;
        this.joined = overlay.join(group).toCompletableFuture();
    }

    /** Returns a test node's settings: the application's own, overridden by the testkit's node.conf. */
    static OverlaySettings settings(String name, Path directory) {
        return NodeFreeze.prepare(OverlaySettings.of(ConfigFactory.parseResources(TestNode.class, "node.conf")))
                .withName(name)
                .with("banyan.state-directory", directory.resolve("state"))
                .with("banyan.bulk.receive-directory", receiveDirectory(directory));
    }

    static Path receiveDirectory(Path directory) {
        return directory.resolve("received");
    }

    OverlayNode overlay() {
        return overlay;
    }

    String name() {
        return overlay.name();
    }

    boolean isCore() {
        return !overlay.settings().edge().isEdge();
    }

    /** False once the node has been killed or closed. */
    boolean isRunning() {
        return !overlay.isStopped();
    }

    boolean isResponsive() {
        return isRunning() && freeze == null;
    }

    /** Returns the joined group; empty until the node has a position in the tree, or if joining has failed. */
    Optional<Group> group() {
        return joined.isCompletedExceptionally() || !joined.isDone() ? Optional.empty() : Optional.of(joined.join());
    }

    /** The names of the members that the node lists. */
    Set<String> members() {
        return group().stream()
                .flatMap(group -> group.members().stream())
                .map(MemberInfo::name)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The names of the group's core nodes that this core node reaches in Pekko Cluster. May lag behind {@link #members}. */
    Set<String> clusterMembers() {
        return group().stream()
                .flatMap(group -> overlay.member(group.name()).lifecycle().session().knownMembers().stream())
                .map(NodeId::name)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    void freeze() {
        if (freeze == null) {
            freeze = NodeFreeze.freeze(overlay);
        }
    }

    void thaw() {
        if (freeze != null) {
            freeze.thaw();
            freeze = null;
        }
    }

    void kill(FaultInjector faults) {
        // A frozen node cannot stop, because stopping needs its threads.
        thaw();
        faults.kill(overlay);
    }
}

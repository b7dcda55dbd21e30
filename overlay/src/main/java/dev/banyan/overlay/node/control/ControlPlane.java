package dev.banyan.overlay.node.control;

import com.typesafe.config.Config;
import dev.banyan.overlay.ClusterView;
import dev.banyan.overlay.group.mail.MailService;
import dev.banyan.overlay.net.actor.NodeActors;
import dev.banyan.overlay.group.membership.core.CoreCluster;
import dev.banyan.overlay.net.link.LinkService;
import dev.banyan.overlay.net.security.NodeTls;
import dev.banyan.overlay.node.config.NodeSettings;
import dev.banyan.overlay.node.member.GroupMember;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;

/** Owns a node's ActorSystem: on a core node, a member of a Pekko cluster; on an edge node, a purely local system. Thread-safe. */
public interface ControlPlane {
    /**
     * The parts of a started node that the control plane uses.
     *
     * @param starved whether the node is short of CPU time
     * @param groups a live view of the node's groups
     * @param giveUp stops the node after a fatal error; the argument is the reason
     */
    record Node(
            NodeId self,
            Optional<StateDirectory> state,
            LongSupplier clock,
            BooleanSupplier starved,
            Collection<GroupMember> groups,
            LinkService links,
            MailService mail,
            Consumer<String> giveUp) {}

    /**
     * Starts the ActorSystem for the node's role.
     *
     * @throws dev.banyan.overlay.OverlayException if it cannot start
     */
    static ControlPlane start(NodeSettings settings, Optional<NodeTls> tls, Config config) {
        Dependencies.check(settings.edge().isEdge());
        return settings.edge().isEdge()
                ? EdgeControlPlane.start(settings, config)
                : new ClusterControlPlane(settings, tls, config);
    }

    /** Returns this node's ID for an incarnation. {@code linkAddress} is the address at which this node accepts links. */
    NodeId nodeId(long incarnation, String linkAddress);

    /** Creates this node's directory of the core nodes; empty on an edge node. Call once, before {@link #join}. */
    Optional<CoreCluster> cluster(Optional<StateDirectory> state, String linkAddress);

    /** Joins the cluster in the background, and rejoins it when necessary. Call once. */
    void join(Node node);

    /** The current ActorSystem, which may be about to be replaced. */
    NodeActors current();

    /** Runs a task on this thread with the current ActorSystem, after any ongoing replacement. Tasks do not overlap. */
    <T> T withCurrentSystem(Function<NodeActors, T> task);

    /** Like {@link #withCurrentSystem(Function)}, but delayed, on another thread; skipped if the node stops. Does not block. */
    void runLater(Duration wait, Consumer<NodeActors> task);

    /** Calls {@code follower} with the current ActorSystem and with each replacement, one call at a time, on any thread. */
    void followActorSystem(Consumer<ActorSystem<?>> follower);

    void treeChanged(String group, TreeEvent event);

    CompletionStage<ClusterView> view();

    /** The number of messages of unknown kinds that have arrived on the control channel. */
    long unknownMessageCount();

    /** Marks the node as stopping, so that it no longer rejoins its cluster. Waits for any ongoing replacement of the ActorSystem. */
    void beginStop();

    /** Leaves the cluster gracefully. May first block for up to a second, if a join request is unanswered. */
    CompletableFuture<Done> leave();

    /** Terminates the ActorSystem without leaving the cluster, and waits at most {@code timeout} for that. */
    void terminate(Duration timeout);
}

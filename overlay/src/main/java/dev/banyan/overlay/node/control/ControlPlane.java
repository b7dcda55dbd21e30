package dev.banyan.overlay.node.control;

import com.typesafe.config.Config;
import dev.banyan.overlay.ClusterView;
import dev.banyan.overlay.OverlayEvent;
import dev.banyan.overlay.base.threads.ListenerThreads;
import dev.banyan.overlay.group.mail.MailService;
import dev.banyan.overlay.group.membership.SeedLookup;
import dev.banyan.overlay.group.status.BuildVersion;
import dev.banyan.overlay.net.actor.NodeActors;
import dev.banyan.overlay.net.link.LinkService;
import dev.banyan.overlay.net.security.NodeTls;
import dev.banyan.overlay.node.config.NodeSettings;
import dev.banyan.overlay.node.config.PekkoConfig;
import dev.banyan.tree.actor.UnknownMail;
import dev.banyan.tree.protocol.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;

/**
 * Owns a node's ActorSystem, which is local and lasts as long as the node. A core node also has a {@link ClusterService}.
 * Thread-safe.
 */
public final class ControlPlane {
    /**
     * The parts of a started node that the control plane uses.
     *
     * @param starved whether the node is short of CPU time
     * @param events publishes an event in all groups of the node
     * @param giveUp stops the node after a fatal error; the argument is the reason
     */
    public record Node(
            NodeId self,
            LongSupplier clock,
            BooleanSupplier starved,
            Consumer<OverlayEvent> events,
            LinkService links,
            MailService mail,
            Consumer<String> giveUp) {}

    /** The status of an edge node in its own {@link ClusterView}. */
    private static final String EDGE_STATUS = "Edge";

    private final NodeSettings settings;
    private final Config config;
    private final SeedLookup seeds;
    private final NodeActors actors;
    private volatile Optional<ClusterService> cluster = Optional.empty();
    private volatile @Nullable Node node;
    private volatile boolean stopping;

    /**
     * Starts the node's ActorSystem.
     *
     * @throws dev.banyan.overlay.OverlayException if it cannot start
     */
    public ControlPlane(NodeSettings settings, Config config) {
        Dependencies.check(settings.edge().isEdge());
        this.settings = settings;
        this.config = config;
        this.seeds = new SeedLookup(settings.seedSources());
        try {
            this.actors = new NodeActors(ActorSystem.create(
                    Behaviors.empty(),
                    settings.cluster(),
                    ActorSystems.bootstrap(PekkoConfig.ofNode(settings, config))));
        } catch (RuntimeException e) {
            throw ActorSystems.cannotStart(settings.name(), e);
        }
    }

    /**
     * Opens the control port if this is a core node. Call once, before {@link #join}.
     *
     * @param linkAddress the address at which this node accepts links
     * @throws dev.banyan.overlay.OverlayException if the port cannot be bound
     */
    public void openCluster(Optional<NodeTls> tls, Optional<StateDirectory> state, String linkAddress) {
        if (!settings.edge().isEdge()) {
            cluster = Optional.of(new ClusterService(
                    new ClusterSystem.Setup(settings, tls, config, linkAddress, new UnknownMail.Counter()),
                    state,
                    seeds));
        }
    }

    public SeedLookup seeds() {
        return seeds;
    }

    public NodeActors actors() {
        return actors;
    }

    /** Empty on an edge node, and before {@link #openCluster}. */
    public Optional<ClusterService> cluster() {
        return cluster;
    }

    /** Returns this node's ID for an incarnation. Before {@link #openCluster}, a core node's ID has the configured port. */
    public NodeId nodeId(long incarnation, String linkAddress) {
        if (!settings.edge().isEdge()) {
            String configured =
                    settings.control().advertisedAddress(settings.control().port());
            return new NodeId(
                    settings.name(),
                    incarnation,
                    cluster.map(ClusterService::address).orElse(configured));
        }
        return settings.edge().inbound()
                ? NodeId.edge(settings.name(), incarnation, linkAddress)
                : NodeId.outbound(settings.name(), incarnation);
    }

    /** Starts to look for the cluster or, on an edge node, for the seeds. Call once. */
    public void join(Node started) {
        node = started;
        var _ = actors.system().getWhenTerminated().thenRun(() -> {
            if (!stopping) {
                started.giveUp().accept("its ActorSystem terminated unexpectedly; check the log and restart the node");
            }
        });
        cluster.ifPresentOrElse(own -> own.join(started), started.mail()::edgeStarted);
    }

    public CompletionStage<ClusterView> view() {
        if (cluster.isPresent()) {
            return CompletableFuture.completedFuture(cluster.get().view());
        }
        Node started = Objects.requireNonNull(node, "the node has not started");
        if (stopping) {
            return CompletableFuture.completedFuture(
                    edgeView(started.self(), ClusterView.State.LEAVING, new MailService.Status("", Optional.empty())));
        }
        return started.mail()
                .status()
                .orTimeout(NodeActors.ASK_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .thenApply(status -> edgeView(
                        started.self(),
                        status.waitsFor().isEmpty() ? ClusterView.State.MEMBER : ClusterView.State.JOINING,
                        status));
    }

    private ClusterView edgeView(NodeId self, ClusterView.State state, MailService.Status status) {
        ClusterView.Member member =
                new ClusterView.Member(self.name(), self.displayAddress(), EDGE_STATUS, true, BuildVersion.get());
        return new ClusterView(
                state, status.waitsFor(), seeds.current().listed(), List.of(member), status.refusal(), List.of());
    }

    /** Marks the node as stopping, so that it no longer rejoins its cluster. May block. */
    public void beginStop() {
        stopping = true;
        cluster.ifPresent(ClusterService::beginStop);
    }

    /**
     * Leaves the cluster gracefully, if this is a core node, and then runs the shutdown tasks of the node's ActorSystem, in which
     * the admin API sends its last messages. May first block for up to a second, if a join request is unanswered.
     */
    public CompletableFuture<Done> leave() {
        CoordinatedShutdown tasks = CoordinatedShutdown.get(actors.system());
        return cluster.map(own -> ListenerThreads.detach(own.leave()))
                .orElseGet(() -> CompletableFuture.completedFuture(Done.getInstance()))
                .thenCompose(_ -> ListenerThreads.detach(tasks.runAll(CoordinatedShutdown.unknownReason())))
                .toCompletableFuture();
    }

    /** Terminates the ActorSystems without leaving the cluster, and waits at most {@code timeout} for each. */
    public void terminate(Duration timeout) {
        stopping = true;
        cluster.ifPresent(own -> ActorSystems.terminate(settings.name(), own.system(), timeout));
        ActorSystems.terminate(settings.name(), actors.system(), timeout);
    }
}

package dev.banyan.overlay.node.control;

import com.fasterxml.jackson.databind.util.ClassUtil;
import com.typesafe.config.Config;
import dev.banyan.overlay.ClusterView;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.group.Callbacks;
import dev.banyan.overlay.group.mail.MailService;
import dev.banyan.overlay.net.actor.NodeActors;
import dev.banyan.overlay.group.membership.core.CoreCluster;
import dev.banyan.overlay.group.status.BuildVersion;
import dev.banyan.overlay.node.config.NodeSettings;
import dev.banyan.overlay.node.config.PekkoConfig;
import dev.banyan.overlay.node.config.SealedConfig;
import dev.banyan.tree.config.ApplicationLoader;
import dev.banyan.tree.config.Durations;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.SpawnProtocol;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Owns an edge node's local ActorSystem, which has no remoting and is never replaced. */
final class EdgeControlPlane implements ControlPlane {
    private static final Logger LOG = LoggerFactory.getLogger(EdgeControlPlane.class);

    /** The status of an edge node in its own {@link ClusterView}. */
    private static final String STATUS = "Edge";

    private final NodeSettings settings;
    private final NodeActors system;
    private volatile @Nullable Node node;
    private volatile boolean stopping;

    private EdgeControlPlane(NodeSettings settings, NodeActors system) {
        this.settings = settings;
        this.system = system;
    }

    static ControlPlane start(NodeSettings settings, Config config) {
        try {
            BootstrapSetup setup = BootstrapSetup.create(SealedConfig.of(PekkoConfig.ofEdge(settings, config)))
                    .withClassloader(ApplicationLoader.find());
            return new EdgeControlPlane(
                    settings, new NodeActors(ActorSystem.create(SpawnProtocol.create(), settings.cluster(), setup)));
        } catch (RuntimeException e) {
            throw new OverlayException(
                    "node " + settings.name() + " cannot start its ActorSystem: "
                            + ClassUtil.getRootCause(e).getMessage()
                            + "; check banyan.pekko, and that all Pekko modules on the class path have the version"
                            + " that Banyan depends on",
                    e);
        }
    }

    @Override
    public NodeId nodeId(long incarnation, String linkAddress) {
        return settings.edge().inbound()
                ? NodeId.edge(settings.name(), incarnation, linkAddress)
                : NodeId.outbound(settings.name(), incarnation);
    }

    @Override
    public Optional<CoreCluster> cluster(Optional<StateDirectory> state, String linkAddress) {
        return Optional.empty();
    }

    @Override
    public void join(Node started) {
        node = started;
        started.mail().edgeStarted();
        var _ = system.system().getWhenTerminated().thenRun(() -> {
            if (!stopping) {
                started.giveUp().accept("its ActorSystem terminated unexpectedly; check the log and restart the node");
            }
        });
    }

    @Override
    public NodeActors current() {
        return system;
    }

    @Override
    public synchronized <T> T withCurrentSystem(Function<NodeActors, T> task) {
        return task.apply(system);
    }

    @Override
    public void runLater(Duration wait, Consumer<NodeActors> task) {
        CompletableFuture.delayedExecutor(wait.toNanos(), TimeUnit.NANOSECONDS, Callbacks.POOL)
                .execute(() -> {
                    synchronized (this) {
                        if (!stopping) {
                            task.accept(system);
                        }
                    }
                });
    }

    @Override
    public void followActorSystem(Consumer<ActorSystem<?>> follower) {
        follower.accept(system.system());
    }

    @Override
    public void treeChanged(String group, TreeEvent event) {}

    @Override
    public CompletionStage<ClusterView> view() {
        Node started = Objects.requireNonNull(node, "the node has not started");
        if (stopping) {
            return CompletableFuture.completedFuture(
                    view(started.self(), ClusterView.State.LEAVING, new MailService.Status("", Optional.empty())));
        }
        return started.mail()
                .status()
                .orTimeout(NodeActors.ASK_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .thenApply(status -> view(
                        started.self(),
                        status.waitsFor().isEmpty() ? ClusterView.State.MEMBER : ClusterView.State.JOINING,
                        status));
    }

    private ClusterView view(NodeId self, ClusterView.State state, MailService.Status status) {
        ClusterView.Member member =
                new ClusterView.Member(self.name(), self.displayAddress(), STATUS, true, BuildVersion.get());
        return new ClusterView(
                state, status.waitsFor(), settings.edge().seeds(), List.of(member), status.refusal(), List.of());
    }

    @Override
    public long unknownMessageCount() {
        return 0;
    }

    @Override
    public synchronized void beginStop() {
        stopping = true;
    }

    @Override
    public CompletableFuture<Done> leave() {
        return CompletableFuture.completedFuture(Done.getInstance());
    }

    @Override
    public void terminate(Duration timeout) {
        stopping = true;
        system.system().terminate();
        try {
            system.system().getWhenTerminated().toCompletableFuture().get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            LOG.warn(
                    "node {}: its ActorSystem did not terminate within {}", settings.name(), Durations.format(timeout));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

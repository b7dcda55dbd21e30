package dev.banyan.overlay.node.control;

import com.fasterxml.jackson.databind.util.ClassUtil;
import com.typesafe.config.Config;
import dev.banyan.overlay.ClusterView;
import dev.banyan.overlay.OverlayEvent;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.base.text.WarningBackoff;
import dev.banyan.overlay.base.threads.LibraryThreads;
import dev.banyan.overlay.group.DataAddress;
import dev.banyan.overlay.net.actor.NodeActors;
import dev.banyan.overlay.group.membership.CoreNodes;
import dev.banyan.overlay.group.membership.Membership;
import dev.banyan.overlay.group.membership.MembershipView;
import dev.banyan.overlay.group.membership.ReplaceableActorRef;
import dev.banyan.overlay.group.membership.core.CoreCluster;
import dev.banyan.overlay.group.membership.core.CoreDirectory;
import dev.banyan.overlay.group.membership.core.MembershipCore;
import dev.banyan.overlay.group.membership.core.MembershipEffect;
import dev.banyan.overlay.group.status.BuildVersion;
import dev.banyan.overlay.net.admission.ControlGate;
import dev.banyan.overlay.net.baseline.Baseline;
import dev.banyan.overlay.net.link.Hosts;
import dev.banyan.overlay.net.security.NodeTls;
import dev.banyan.overlay.node.config.NodeSettings;
import dev.banyan.overlay.node.config.PekkoConfig;
import dev.banyan.overlay.node.config.SealedConfig;
import dev.banyan.overlay.node.member.GroupMember;
import dev.banyan.tree.actor.UnknownMail;
import dev.banyan.tree.config.ApplicationLoader;
import dev.banyan.tree.config.Durations;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.StreamSupport;
import org.apache.pekko.Done;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.SpawnProtocol;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.event.EventStream;
import org.apache.pekko.event.Logging;
import org.apache.pekko.remote.RemoteTransportException;
import org.apache.pekko.remote.artery.tcp.SSLEngineProviderSetup;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns a core node's ActorSystem, and replaces it on the same port when the cluster has downed the node. Groups move to the
 * new system; links and transfers run outside it and are not interrupted.
 */
final class ClusterControlPlane implements ControlPlane {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterControlPlane.class);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
    /** Allows two minutes for binding the port again, since another process should hold it only briefly. */
    private static final int BIND_ATTEMPTS_MAX = 120;

    /** Makes {@link #awaitWelcome} wait up to one second, which is a few round trips between the farthest nodes. */
    private static final int WELCOME_POLLS = 100;

    private static final Duration WELCOME_POLL_INTERVAL = Duration.ofMillis(10);

    /** Longer than a round trip between the farthest nodes. */
    private static final Duration FLUSH_TIMEOUT = Duration.ofMillis(500);

    private static final Set<MemberStatus> STATUSES_THAT_CAN_LEAVE =
            Set.of(MemberStatus.joining(), MemberStatus.weaklyUp(), MemberStatus.up());

    private final NodeSettings settings;
    private final Optional<NodeTls> tls;
    private final Config config;
    private final ReplaceableActorRef<Membership.Command> membership;
    private final List<Consumer<ActorSystem<?>>> systemListeners = new ArrayList<>();
    private final ExecutorService controlThread;
    private final UnknownMail.Counter unknownMail = new UnknownMail.Counter();
    /** Whether the current ActorSystem has ever asked to join a cluster; the membership actor completes this when the node stops. */
    private final CompletableFuture<Boolean> joinRequested = new CompletableFuture<>();

    private volatile NodeActors current;
    private volatile MembershipView lastView = MembershipView.NONE;
    /** Null until {@link #cluster} is called. */
    private volatile @Nullable CoreNodes coreNodes;

    private volatile boolean rebuilding;
    private volatile boolean stopping;

    /** Starts an ActorSystem, which is in no cluster yet. */
    ClusterControlPlane(NodeSettings settings, Optional<NodeTls> tls, Config config) {
        this.settings = settings;
        this.tls = tls;
        this.config = config;
        this.membership =
                new ReplaceableActorRef<>("membership", settings.group().rebuildBufferMessages());
        this.current = createActorSystem(settings.control().port());
        this.controlThread = Executors.newSingleThreadExecutor(
                task -> LibraryThreads.daemon("banyan-" + settings.name() + "-control", task));
    }

    private NodeActors createActorSystem(int port) {
        try {
            // Allow twice a link's handshake timeout: if a slow connection is closed, Artery (Pekko's remoting
            // transport) loses its messages.
            ControlGate gate = new ControlGate(
                    "control port of node " + settings.name(),
                    tls.isPresent(),
                    settings.link().handshakeTimeout().multipliedBy(2));
            ActorSystemSetup setup = ActorSystemSetup.create(
                    BootstrapSetup.create(SealedConfig.of(PekkoConfig.of(settings, port, config)))
                            .withClassloader(ApplicationLoader.find()),
                    unknownMail,
                    gate);
            ActorSystemSetup secured = tls.map(own -> setup.and(
                            SSLEngineProviderSetup.create(_ -> gate.reportingHandshakes(own.controlEngines()))))
                    .orElse(setup);
            ActorSystem<SpawnProtocol.Command> system =
                    ActorSystem.create(SpawnProtocol.create(), settings.cluster(), secured);
            CoordinatedShutdown.get(system)
                    .addTask(CoordinatedShutdown.PhaseBeforeActorSystemTerminate(), "banyan-flush", () -> {
                        suppressWarnings(system);
                        return flushExit(system);
                    });
            return new NodeActors(system);
        } catch (RuntimeException e) {
            throw new OverlayException("node " + settings.name() + " cannot start " + whyNotStarted(e), e);
        }
    }

    private String whyNotStarted(RuntimeException failure) {
        String cause = ClassUtil.getRootCause(failure).getMessage();
        return failure instanceof RemoteTransportException
                ? "its control channel on " + settings.control().listenAddress()
                        + " (banyan.control.host, banyan.control.port): " + cause
                        + "; "
                        + Hosts.unassignedAddressAdvice(settings.control().host())
                                .orElse("choose another address or port, or 0 for any free port")
                : "its ActorSystem: " + cause
                        + "; check banyan.pekko, and that all Pekko modules on the class path have"
                        + " the version that Banyan depends on";
    }

    @Override
    public NodeActors current() {
        return current;
    }

    @Override
    public synchronized <T> T withCurrentSystem(Function<NodeActors, T> task) {
        return task.apply(current);
    }

    @Override
    public void runLater(Duration wait, Consumer<NodeActors> task) {
        CompletableFuture.delayedExecutor(wait.toNanos(), TimeUnit.NANOSECONDS, controlThread)
                .execute(() -> {
                    synchronized (this) {
                        if (!stopping) {
                            task.accept(current);
                        }
                    }
                });
    }

    @Override
    public long unknownMessageCount() {
        return unknownMail.total();
    }

    /** {@code host:port} of the control channel; the same for the life of the node. */
    String address() {
        Address address = Cluster.get(current.system()).selfMember().address();
        return address.getHost().get() + ":" + address.getPort().get();
    }

    @Override
    public NodeId nodeId(long incarnation, String linkAddress) {
        return new NodeId(settings.name(), incarnation, address());
    }

    @Override
    public Optional<CoreCluster> cluster(Optional<StateDirectory> state, String linkAddress) {
        CoreDirectory directory = new CoreDirectory(
                new CoreCluster.Core(settings.name(), address(), linkAddress),
                state.map(StateDirectory::edgeEpoch).orElse(0L),
                state.map(StateDirectory::members).orElse(List.of()).size(),
                settings.seeds().stream().anyMatch(seed -> !seed.equals(address())));
        CoreNodes nodes = new CoreNodes(directory, epoch -> {
            state.ifPresent(saved -> runOnControlThread(() -> saved.rememberEdgeEpoch(epoch)));
            membership.tell(new Membership.Synchronise());
        });
        coreNodes = nodes;
        return Optional.of(nodes);
    }

    /** Runs a task, which may block, on the control plane's own thread. */
    private void runOnControlThread(Runnable task) {
        try {
            controlThread.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("node {} is stopping", settings.name());
        }
    }

    @Override
    public void join(Node node) {
        Optional<StateDirectory> state = node.state();
        List<String> formerMembers = state.map(StateDirectory::members).orElse(List.of());
        Duration seedNodeTimeout = current.system().settings().config().getDuration("pekko.cluster.seed-node-timeout");
        MembershipCore core = new MembershipCore(
                node.self(), settings.seeds(), formerMembers, settings.membership(), seedNodeTimeout);
        new MembershipHost(core, node).startMembership();
    }

    @Override
    public void treeChanged(String group, TreeEvent event) {
        membership.tell(new Membership.TreeChanged(group, event));
    }

    @Override
    public synchronized void followActorSystem(Consumer<ActorSystem<?>> listener) {
        synchronized (systemListeners) {
            systemListeners.add(listener);
            listener.accept(current.system());
        }
    }

    @Override
    public CompletionStage<ClusterView> view() {
        if (rebuilding) {
            return CompletableFuture.completedFuture(view(lastView));
        }
        CompletableFuture<MembershipView> answer = new CompletableFuture<>();
        membership.tell(new Membership.GetView(answer));
        return answer.orTimeout(NodeActors.ASK_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .thenApply(view -> {
                    lastView = view;
                    return view(view);
                });
    }

    private ClusterView view(MembershipView membershipView) {
        ClusterView.State state = stopping
                ? ClusterView.State.LEAVING
                : rebuilding
                        ? ClusterView.State.REBUILDING
                        : membershipView.member() ? ClusterView.State.MEMBER : ClusterView.State.JOINING;
        List<ClusterView.Member> members = new ArrayList<>();
        membershipView
                .peers()
                .forEach(p -> members.add(
                        new ClusterView.Member(p.name(), p.address(), p.status(), p.reachable(), p.version())));
        String ownStatus = Cluster.get(current.system()).selfMember().status().toString();
        members.add(new ClusterView.Member(settings.name(), address(), ownStatus, true, BuildVersion.get()));
        members.sort(Comparator.comparing(ClusterView.Member::name).thenComparing(ClusterView.Member::address));
        return new ClusterView(
                state,
                membershipView.waitsFor(),
                settings.seeds(),
                members,
                membershipView.obstacle(),
                membershipView.othersGroups());
    }

    /** Runs the membership actor, and executes its effects on the node, such as a replacement of the ActorSystem. */
    private final class MembershipHost {
        private final MembershipCore core;
        private final Node node;

        MembershipHost(MembershipCore core, Node node) {
            this.core = core;
            this.node = node;
        }

        @SuppressWarnings("ReferenceEquality") // asks whether this very system has been replaced
        void startMembership() {
            NodeActors watched = current;
            watched.system().getWhenTerminated().thenRun(() -> {
                if (current == watched && !rebuilding && !stopping) {
                    node.giveUp()
                            .accept("its control plane terminated unexpectedly; check the log and restart the node");
                }
            });
            membership.deliverTo(current.spawn(
                    Membership.create(new Membership.Wiring(
                            core,
                            Objects.requireNonNull(coreNodes),
                            this::execute,
                            node.clock(),
                            node.starved(),
                            tls.map(own -> own::probeTrustFailure),
                            this::predatesBaseline)),
                    Membership.ACTOR_NAME));
        }

        /** Whether the core node at these addresses runs a release before 0.3.0, the compatibility baseline. */
        private CompletionStage<Boolean> predatesBaseline(String controlAddress, String linkAddress) {
            try {
                return Baseline.isOlderCoreNode(node.links(), DataAddress.parse(linkAddress), controlAddress);
            } catch (IllegalArgumentException e) {
                return CompletableFuture.completedStage(false);
            }
        }

        private void execute(MembershipEffect.NodeEffect effect) {
            if (effect instanceof MembershipEffect.Rebuild rebuild) {
                rebuilding = true;
                runOnControlThread(() -> rebuildOrGiveUp(rebuild.cause()));
            } else if (effect instanceof MembershipEffect.StopNode stopNode) {
                node.giveUp().accept(stopNode.reason());
            } else if (effect instanceof MembershipEffect.Restored restored) {
                reportRestored(restored);
            } else if (effect instanceof MembershipEffect.SaveAddresses save) {
                node.state().ifPresent(state -> runOnControlThread(() -> state.rememberMembers(save.addresses())));
            }
        }

        private void reportRestored(MembershipEffect.Restored restored) {
            Duration absence = Duration.ofNanos(restored.absenceNanos());
            LOG.info(
                    "node {} rejoined its cluster ({} other members) after {}",
                    settings.name(),
                    restored.members() - 1,
                    Durations.formatRounded(absence));
            publishToGroups(new OverlayEvent.ControlRestored(Instant.now(), restored.members(), absence));
        }

        private void publishToGroups(OverlayEvent event) {
            node.groups().forEach(group -> group.eventLog().publish(event));
        }

        private void rebuildOrGiveUp(String cause) {
            try {
                synchronized (ClusterControlPlane.this) {
                    if (!stopping) {
                        replaceActorSystem(cause);
                    }
                }
            } catch (RuntimeException e) {
                LOG.error("node {}: its control plane could not be rebuilt", settings.name(), e);
                node.giveUp().accept("its control plane could not be rebuilt: " + e + "; restart the node");
            }
        }

        private void replaceActorSystem(String cause) {
            LOG.warn("node {}: {}; rebuilding its control plane, links and transfers continue", settings.name(), cause);
            publishToGroups(new OverlayEvent.ControlLost(Instant.now(), cause));
            int port = portToRebind();
            List<GroupMember> groupsToMove = node.groups().stream()
                    .filter(group -> !group.lifecycle().hasLeft())
                    .toList();
            suspend(groupsToMove);
            WarningBackoff warnings = new WarningBackoff();
            while (!terminateAndWait(current, settings.closeTimeout())) {
                if (warnings.shouldLog(System.nanoTime())) {
                    LOG.warn(
                            "node {}: waiting for the previous ActorSystem to terminate; restart the node if this repeats",
                            settings.name());
                }
            }
            Optional<NodeActors> next = createWithRetries(port);
            next.ifPresent(system -> resume(system, groupsToMove));
            rebuilding = false;
        }

        /** Groups resume even if the node has begun to stop in the meantime, so that they can leave gracefully. */
        private void resume(NodeActors system, List<GroupMember> groupsToMove) {
            current = system;
            startMembership();
            groupsToMove.forEach(group -> group.lifecycle().resume(system));
            synchronized (systemListeners) {
                systemListeners.forEach(listener -> listener.accept(system.system()));
            }
        }

        private void suspend(List<GroupMember> groupsToMove) {
            ActorRef<Membership.Command> membershipActor = membership.startBuffering();
            List<CompletableFuture<Done>> suspended = new ArrayList<>();
            suspended.add(AskPattern.<Membership.Command, Done>ask(
                            membershipActor, Membership.HandOver::new, NodeActors.ASK_TIMEOUT, current.scheduler())
                    .toCompletableFuture());
            groupsToMove.forEach(
                    group -> suspended.add(group.lifecycle().suspend().toCompletableFuture()));
            for (CompletableFuture<Done> one : suspended) {
                if (!await(one, NodeActors.ASK_TIMEOUT.multipliedBy(2))) {
                    LOG.error(
                            "node {}: an actor did not hand over its state in time; its pending messages may be lost",
                            settings.name());
                }
            }
        }
    }

    /** The port to bind again: the configured one, or the one that the operating system chose for port 0. */
    private int portToRebind() {
        Address known = Cluster.get(current.system()).selfMember().address();
        boolean isEphemeral =
                settings.control().port() == 0 && settings.control().advertisedPort() == 0;
        return isEphemeral ? known.getPort().get() : settings.control().port();
    }

    /** Retries while the old socket or another process has the port, but finally throws. Empty if the node stops. */
    private Optional<NodeActors> createWithRetries(int port) {
        for (int attempt = 1; ; attempt++) {
            try {
                return Optional.of(createActorSystem(port));
            } catch (OverlayException e) {
                if (attempt == BIND_ATTEMPTS_MAX) {
                    throw e;
                }
                LOG.info("{}; retrying in {}", e.getMessage(), Durations.format(RETRY_DELAY));
                LockSupport.parkNanos(RETRY_DELAY.toNanos());
                if (stopping) {
                    return Optional.empty();
                }
            }
        }
    }

    @Override
    public void beginStop() {
        stopping = true;
        membership.tell(new Membership.Leaving(joinRequested));
        synchronized (this) {
            controlThread.shutdown();
        }
    }

    @Override
    public CompletableFuture<Done> leave() {
        ActorSystem<?> system = current.system();
        Cluster cluster = Cluster.get(system);
        awaitWelcome(cluster);
        return STATUSES_THAT_CAN_LEAVE.contains(cluster.selfMember().status())
                ? CoordinatedShutdown.get(system)
                        .runAll(CoordinatedShutdown.clusterLeavingReason())
                        .toCompletableFuture()
                : CompletableFuture.completedFuture(Done.getInstance());
    }

    /**
     * Waits briefly for the response to a pending join request. A seed may already have admitted this node. If the
     * node then stopped without leaving, it would stay a member until it is downed.
     */
    private void awaitWelcome(Cluster cluster) {
        for (int i = 0;
                i < WELCOME_POLLS
                        && joinRequested.getNow(true)
                        && cluster.selfMember().status().equals(MemberStatus.removed());
                i++) {
            LockSupport.parkNanos(WELCOME_POLL_INTERVAL.toNanos());
        }
    }

    @Override
    public void terminate(Duration timeout) {
        membership.close();
        terminateAndWait(current, timeout);
    }

    /**
     * Completes when the two candidates for cluster leader have received this node's exit confirmation, which lets the leader remove
     * this node at once. A round trip to each proves receipt, because messages arrive in order. Artery's own shutdown
     * flush cannot do this: its timeout is kept short, because it waits the full time if any peer has already stopped.
     */
    private static CompletionStage<Done> flushExit(ActorSystem<?> system) {
        CompletableFuture<?>[] roundTrips = StreamSupport.stream(
                        Cluster.get(system).state().getMembers().spliterator(), false)
                .filter(member -> member.status().equals(MemberStatus.up()))
                .limit(2)
                .map(member -> system.classicSystem()
                        .actorSelection(member.address() + "/user")
                        .resolveOne(FLUSH_TIMEOUT)
                        .toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(roundTrips).handle((_, _) -> Done.getInstance());
    }

    /** Silences Pekko's warning about each connection that it closes on termination, unless Pekko's log level is DEBUG. */
    private static void suppressWarnings(ActorSystem<?> system) {
        EventStream log = system.classicSystem().eventStream();
        if (log.logLevel() < Logging.DebugLevel()) {
            log.setLogLevel(Logging.ErrorLevel());
        }
    }

    /** Terminates an ActorSystem, and returns whether all its actors have stopped in time. */
    private boolean terminateAndWait(NodeActors controlSystem, Duration timeout) {
        ActorSystem<?> system = controlSystem.system();
        suppressWarnings(system);
        system.terminate();
        boolean ended = await(system.getWhenTerminated().toCompletableFuture(), timeout);
        if (!ended) {
            LOG.warn(
                    "node {}: its ActorSystem did not terminate within {}", settings.name(), Durations.format(timeout));
        }
        return ended;
    }

    private static boolean await(CompletableFuture<?> future, Duration timeout) {
        try {
            future.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException | ExecutionException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}

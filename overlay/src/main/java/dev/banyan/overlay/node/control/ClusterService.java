package dev.banyan.overlay.node.control;

import dev.banyan.overlay.ClusterView;
import dev.banyan.overlay.OverlayEvent;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.base.text.WarningBackoff;
import dev.banyan.overlay.base.threads.LibraryThreads;
import dev.banyan.overlay.group.membership.ClusterGuardian;
import dev.banyan.overlay.group.membership.CoreAddresses;
import dev.banyan.overlay.group.membership.CoreGroups;
import dev.banyan.overlay.group.membership.CoreNodes;
import dev.banyan.overlay.group.membership.GroupMail;
import dev.banyan.overlay.group.membership.Membership;
import dev.banyan.overlay.group.membership.MembershipView;
import dev.banyan.overlay.group.membership.SeedLookup;
import dev.banyan.overlay.group.membership.core.CoreCluster;
import dev.banyan.overlay.group.membership.core.CoreDirectory;
import dev.banyan.overlay.group.membership.core.MembershipCore;
import dev.banyan.overlay.group.membership.core.MembershipEffect;
import dev.banyan.overlay.group.status.BuildVersion;
import dev.banyan.overlay.group.upgrade.RemotingBridge;
import dev.banyan.overlay.net.baseline.Baseline;
import dev.banyan.overlay.net.link.DataAddress;
import dev.banyan.overlay.node.config.NodeSettings;
import dev.banyan.tree.config.Durations;
import dev.banyan.tree.protocol.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A core node's membership of Pekko Cluster. Pekko never readmits a downed ActorSystem, so the membership has a {@link
 * ClusterSystem} of its own, which this class replaces on the same port. Nothing else of the node depends on that system.
 * Thread-safe.
 */
public final class ClusterService {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterService.class);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
    /** Allows two minutes for binding the port again, since another process should hold it only briefly. */
    private static final int BIND_ATTEMPTS_MAX = 120;

    private final ClusterSystem.Setup setup;
    private final NodeSettings settings;
    private final Optional<StateDirectory> state;
    private final SeedLookup seeds;
    private final String address;
    private final ExecutorService controlThread;
    private final CoreNodes coreNodes;
    private final CoreAddresses addresses = new CoreAddresses();
    private final CoreGroups groups;
    /** Whether the current system has ever asked to join a cluster; the membership actor completes this when the node stops. */
    private final CompletableFuture<Boolean> joinRequested = new CompletableFuture<>();

    private volatile ClusterSystem current;
    private volatile Consumer<ActorSystem<?>> follower = _ -> {};
    private volatile MembershipView view = MembershipView.NONE;
    private volatile long memberSinceNanos;
    private volatile boolean rebuilding;
    private volatile boolean stopping;

    /** Opens the control port, but joins no cluster yet. Throws like {@link ClusterSystem#start}. */
    ClusterService(ClusterSystem.Setup setup, Optional<StateDirectory> state, SeedLookup seeds) {
        this.setup = setup;
        this.settings = setup.settings();
        this.state = state;
        this.seeds = seeds;
        this.current = ClusterSystem.start(setup, settings.control().port());
        this.address = current.address();
        this.controlThread = Executors.newSingleThreadExecutor(
                task -> LibraryThreads.daemon("banyan-" + settings.name() + "-control", task));
        CoreDirectory directory = new CoreDirectory(
                new CoreCluster.Core(settings.name(), address, setup.linkAddress()),
                state.map(StateDirectory::edgeEpoch).orElse(0L),
                formerMembers().size(),
                seeds.current().mayHaveOtherThan(address));
        this.coreNodes = new CoreNodes(directory, epoch -> {
            state.ifPresent(saved -> runOnControlThread(() -> saved.rememberEdgeEpoch(epoch)));
            tell(new Membership.Synchronise());
        });
        this.groups = new CoreGroups(addresses, new RemotingBridge(addresses, coreNodes, this::system));
    }

    private List<String> formerMembers() {
        return state.map(StateDirectory::members).orElse(List.of());
    }

    /** {@code host:port} of the control port; the same for the life of the node. */
    String address() {
        return address;
    }

    /** The cluster's current ActorSystem, which may be about to be replaced. */
    public ActorSystem<?> system() {
        return current.system();
    }

    /** Calls {@code next} with the current ActorSystem, and with each replacement before that joins a cluster. For tests. */
    public synchronized void follow(Consumer<ActorSystem<?>> next) {
        follower = next;
        next.accept(system());
    }

    public CoreCluster directory() {
        return coreNodes;
    }

    /** See {@link CoreAddresses#linkAddressOf}. */
    public Optional<String> linkAddressOf(NodeId core) {
        return addresses.linkAddressOf(core);
    }

    /** See {@link CoreGroups#channel}. */
    public GroupMail channel(String group, GroupMail mailLinks, Function<NodeId, Duration> settleTime) {
        return groups.channel(group, mailLinks, settleTime);
    }

    /** The number of messages of unknown kinds that have arrived on the control port. */
    public long unknownMessageCount() {
        return setup.unknownMail().total();
    }

    private void tell(Membership.Command message) {
        current.system().tell(new ClusterGuardian.ToMembership(message));
    }

    /** Runs a task, which may block, on this service's own thread. */
    private void runOnControlThread(Runnable task) {
        try {
            controlThread.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("node {} is stopping", settings.name());
        }
    }

    /** Joins the cluster in the background, and rejoins it when necessary. Call once. */
    void join(ControlPlane.Node node) {
        Duration seedNodeTimeout = system().settings().config().getDuration("pekko.cluster.seed-node-timeout");
        MembershipCore core = new MembershipCore(
                node.self(), seeds.current(), formerMembers(), settings.membership(), seedNodeTimeout);
        new MembershipHost(core, node).startActors();
    }

    /** Returns the view that the membership actor has last published. */
    ClusterView view() {
        MembershipView known = view;
        ClusterView.State progress = stopping
                ? ClusterView.State.LEAVING
                : rebuilding
                        ? ClusterView.State.REBUILDING
                        : known.member() ? ClusterView.State.MEMBER : ClusterView.State.JOINING;
        List<ClusterView.Member> members = new ArrayList<>();
        known.peers()
                .forEach(p -> members.add(
                        new ClusterView.Member(p.name(), p.address(), p.status(), p.reachable(), p.version())));
        String ownStatus = current.self().status().toString();
        members.add(new ClusterView.Member(settings.name(), address, ownStatus, true, BuildVersion.get()));
        members.sort(Comparator.comparing(ClusterView.Member::name).thenComparing(ClusterView.Member::address));
        return new ClusterView(
                progress, known.waitsFor(), seeds.current().listed(), members, known.obstacle(), known.othersGroups());
    }

    /** Runs the membership actor, and executes its effects on the node, such as a replacement of the {@link ClusterSystem}. */
    private final class MembershipHost {
        private final MembershipCore core;
        private final ControlPlane.Node node;

        MembershipHost(MembershipCore core, ControlPlane.Node node) {
            this.core = core;
            this.node = node;
        }

        void startActors() {
            ClusterSystem watched = current;
            var _ = watched.system().getWhenTerminated().thenRun(() -> {
                if (current.equals(watched) && !rebuilding && !stopping) {
                    node.giveUp()
                            .accept("its control plane terminated unexpectedly; check the log and restart the node");
                }
            });
            Membership.Wiring wiring = new Membership.Wiring(
                    core,
                    seeds,
                    coreNodes,
                    addresses,
                    groups,
                    this::execute,
                    published -> {
                        memberSinceNanos = view.member() ? memberSinceNanos : System.nanoTime();
                        view = published;
                    },
                    node.clock(),
                    node.starved(),
                    setup.tls().map(own -> own::probeTrustFailure),
                    this::predatesBaseline);
            watched.system().tell(new ClusterGuardian.Start(Membership.ACTOR_NAME, Membership.create(wiring)));
            groups.systemStarted(watched.system());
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
            switch (effect) {
                case MembershipEffect.Rebuild rebuild -> {
                    rebuilding = true;
                    runOnControlThread(() -> rebuildOrGiveUp(rebuild.cause()));
                }
                case MembershipEffect.StopNode stopNode -> node.giveUp().accept(stopNode.reason());
                case MembershipEffect.Restored restored -> reportRestored(restored);
                case MembershipEffect.SaveAddresses save ->
                    state.ifPresent(saved -> runOnControlThread(() -> saved.rememberMembers(save.addresses())));
            }
        }

        private void reportRestored(MembershipEffect.Restored restored) {
            Duration absence = Duration.ofNanos(restored.absenceNanos());
            LOG.info(
                    "node {} rejoined its cluster ({} other members) after {}",
                    settings.name(),
                    restored.members() - 1,
                    Durations.formatRounded(absence));
            node.events().accept(new OverlayEvent.ControlRestored(Instant.now(), restored.members(), absence));
        }

        private void rebuildOrGiveUp(String cause) {
            try {
                synchronized (ClusterService.this) {
                    if (!stopping) {
                        replaceSystem(cause);
                    }
                }
            } catch (RuntimeException e) {
                LOG.error("node {}: its control plane could not be rebuilt", settings.name(), e);
                node.giveUp().accept("its control plane could not be rebuilt: " + e + "; restart the node");
            }
        }

        private void replaceSystem(String cause) {
            LOG.warn("node {}: {}; rejoining the cluster, while its groups continue", settings.name(), cause);
            node.events().accept(new OverlayEvent.ControlLost(Instant.now(), cause));
            int port = portToRebind();
            WarningBackoff warnings = new WarningBackoff();
            while (!ActorSystems.terminate(settings.name(), system(), settings.closeTimeout()) && !stopping) {
                if (warnings.shouldLog(System.nanoTime())) {
                    LOG.warn(
                            "node {}: waiting for the previous ActorSystem to terminate; restart the node if this repeats",
                            settings.name());
                }
            }
            startWithRetries(port).ifPresent(next -> {
                current = next;
                view = MembershipView.NONE;
                rebuilding = false;
                follower.accept(next.system());
                startActors();
            });
        }
    }

    /** The port to bind again: the configured one, or the one that the operating system chose for port 0. */
    private int portToRebind() {
        boolean isEphemeral =
                settings.control().port() == 0 && settings.control().advertisedPort() == 0;
        return isEphemeral
                ? current.self().address().getPort().get()
                : settings.control().port();
    }

    /** Retries while the old socket or another process has the port, but finally throws. Empty if the node stops. */
    private Optional<ClusterSystem> startWithRetries(int port) {
        for (int attempt = 1; !stopping; attempt++) {
            try {
                return Optional.of(ClusterSystem.start(setup, port));
            } catch (OverlayException e) {
                if (attempt == BIND_ATTEMPTS_MAX) {
                    throw e;
                }
                LOG.info("{}; retrying in {}", e.getMessage(), Durations.format(RETRY_DELAY));
                LockSupport.parkNanos(RETRY_DELAY.toNanos());
            }
        }
        return Optional.empty();
    }

    /** Marks the node as stopping, so that it no longer rejoins its cluster. Waits for an ongoing replacement. */
    void beginStop() {
        stopping = true;
        synchronized (this) {
            controlThread.shutdown();
            tell(new Membership.Leaving(joinRequested));
        }
    }

    /** See {@link ClusterSystem#leave}. */
    CompletableFuture<Done> leave() {
        return rebuilding
                ? CompletableFuture.completedFuture(Done.getInstance())
                : current.leave(() -> joinRequested.getNow(true));
    }

    /** Whether this node is in no cluster, or has joined it too recently to know the members of its groups. Any thread. */
    public boolean isJoining() {
        return !view.member()
                || System.nanoTime() - memberSinceNanos
                        < settings.group().settleTime().toNanos();
    }

    /** Whether this node is in a cluster that has no other member. Any thread. */
    public boolean isSoleMember() {
        MembershipView latest = view;
        return latest.member() && latest.peers().isEmpty();
    }
}

package dev.banyan.overlay.node.control;

import com.fasterxml.jackson.databind.util.ClassUtil;
import com.typesafe.config.Config;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.group.membership.ClusterGuardian;
import dev.banyan.overlay.net.admission.ControlGate;
import dev.banyan.overlay.net.link.Hosts;
import dev.banyan.overlay.net.security.NodeTls;
import dev.banyan.overlay.node.config.NodeSettings;
import dev.banyan.overlay.node.config.PekkoConfig;
import dev.banyan.tree.actor.UnknownMail;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.StreamSupport;
import org.apache.pekko.Done;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.remote.RemoteTransportException;
import org.apache.pekko.remote.artery.tcp.SSLEngineProviderSetup;

/** The ActorSystem that holds a core node's control port and its place in Pekko Cluster, until it is downed. Thread-safe. */
record ClusterSystem(ActorSystem<ClusterGuardian.Command> system) {
    /** Makes {@link #leave} wait up to one second, which is a few round trips between the farthest nodes. */
    private static final int WELCOME_POLLS = 100;

    private static final Duration WELCOME_POLL_INTERVAL = Duration.ofMillis(10);

    /** Longer than a round trip between the farthest nodes. */
    private static final Duration FLUSH_TIMEOUT = Duration.ofMillis(500);

    private static final Set<MemberStatus> STATUSES_THAT_CAN_LEAVE =
            Set.of(MemberStatus.joining(), MemberStatus.weaklyUp(), MemberStatus.up());

    /** @param linkAddress {@code host:port} of the node's link port */
    record Setup(
            NodeSettings settings,
            Optional<NodeTls> tls,
            Config config,
            String linkAddress,
            UnknownMail.Counter unknownMail) {}

    /**
     * Starts a system, which is in no cluster yet. Blocks.
     *
     * @param port 0 for any free one
     * @throws OverlayException if the port cannot be bound, or Pekko's settings are invalid
     */
    static ClusterSystem start(Setup setup, int port) {
        NodeSettings settings = setup.settings();
        try {
            // Allow twice a link's handshake timeout: if a slow connection is closed, Artery (Pekko's remoting
            // transport) loses its messages.
            ControlGate gate = new ControlGate(
                    "control port of node " + settings.name(),
                    setup.tls().isPresent(),
                    settings.link().handshakeTimeout().multipliedBy(2));
            ActorSystemSetup plain = ActorSystemSetup.create(
                    ActorSystems.bootstrap(PekkoConfig.ofCluster(settings, port, setup.linkAddress(), setup.config())),
                    setup.unknownMail(),
                    gate);
            ActorSystemSetup secured = setup.tls()
                    .map(own -> plain.and(
                            SSLEngineProviderSetup.create(_ -> gate.reportingHandshakes(own.controlEngines()))))
                    .orElse(plain);
            ClusterSystem started =
                    new ClusterSystem(ActorSystem.create(ClusterGuardian.create(), settings.cluster(), secured));
            CoordinatedShutdown.get(started.system)
                    .addTask(CoordinatedShutdown.PhaseBeforeActorSystemTerminate(), "banyan-flush", started::flushExit);
            return started;
        } catch (RemoteTransportException e) {
            throw new OverlayException(
                    "node " + settings.name() + " cannot start its control channel on "
                            + settings.control().listenAddress() + " (banyan.control.host, banyan.control.port): "
                            + ClassUtil.getRootCause(e).getMessage() + "; "
                            + Hosts.unassignedAddressAdvice(settings.control().host())
                                    .orElse("choose another address or port, or 0 for any free port"),
                    e);
        } catch (RuntimeException e) {
            throw ActorSystems.cannotStart(settings.name(), e);
        }
    }

    /** This node as a member of the cluster; its status is {@code Removed} until it has joined. */
    Member self() {
        return Cluster.get(system).selfMember();
    }

    /** {@code host:port} of the control port, as other nodes address it. */
    String address() {
        Address address = self().address();
        return address.getHost().get() + ":" + address.getPort().get();
    }

    /**
     * Leaves the cluster gracefully. First blocks briefly for the response to a pending join request: a seed may already have
     * admitted this node, which would otherwise stay a member until it is downed.
     *
     * @param mayHaveAskedToJoin polled while this method waits
     */
    CompletableFuture<Done> leave(BooleanSupplier mayHaveAskedToJoin) {
        for (int i = 0;
                i < WELCOME_POLLS
                        && mayHaveAskedToJoin.getAsBoolean()
                        && self().status().equals(MemberStatus.removed());
                i++) {
            LockSupport.parkNanos(WELCOME_POLL_INTERVAL.toNanos());
        }
        return STATUSES_THAT_CAN_LEAVE.contains(self().status())
                ? CoordinatedShutdown.get(system)
                        .runAll(CoordinatedShutdown.clusterLeavingReason())
                        .toCompletableFuture()
                : CompletableFuture.completedFuture(Done.getInstance());
    }

    /**
     * Completes when the two candidates for cluster leader have received this node's exit confirmation, which lets the leader remove
     * this node at once. A round trip to each proves receipt, because messages arrive in order. Artery's own shutdown
     * flush cannot do this: its timeout is kept short, because it waits the full time if any peer has already stopped.
     */
    private CompletionStage<Done> flushExit() {
        ActorSystems.suppressWarnings(system);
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
}

package dev.banyan.overlay.group.membership;

import dev.banyan.overlay.base.text.NameList;
import dev.banyan.overlay.group.membership.core.ClusterPeer;
import dev.banyan.overlay.group.membership.core.ClusterSize;
import dev.banyan.overlay.group.membership.core.CoreGreeting;
import dev.banyan.overlay.group.membership.core.MembershipCore;
import dev.banyan.overlay.group.membership.core.MembershipEffect;
import dev.banyan.overlay.group.membership.core.PortState;
import dev.banyan.overlay.group.membership.core.ReachabilitySnapshot;
import dev.banyan.overlay.net.baseline.Baseline;
import dev.banyan.overlay.net.baseline.ProbeScreen;
import dev.banyan.tree.protocol.WireVersions;
import java.net.Socket;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.eventstream.EventStream;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Down;
import org.apache.pekko.cluster.typed.Join;
import org.apache.pekko.cluster.typed.SelfRemoved;
import org.apache.pekko.cluster.typed.Subscribe;
import org.apache.pekko.remote.artery.GracefulShutdownQuarantinedEvent;
import org.apache.pekko.remote.artery.QuarantinedEvent;
import org.apache.pekko.remote.artery.ThisActorSystemQuarantinedEvent;

/** The actor that runs a node's {@link MembershipCore}: Pekko Cluster's events become inputs, and effects become cluster commands. */
public final class Membership extends AbstractBehavior<Membership.Command> {
    public sealed interface Command {}

    /**
     * The node is being stopped, and no longer tries to join.
     *
     * @param joinRequested completed with whether this ActorSystem has ever asked to join a cluster
     */
    public record Leaving(CompletableFuture<Boolean> joinRequested) implements Command {}

    /** Probes other members now, not at the next tick, to tell them a new {@link CoreGreeting#edgeEpoch}. */
    public record Synchronise() implements Command {}

    /**
     * A discovery probe, which asks which cluster the receiver is in. This and {@link HailAnswered} are the first messages
     * between any two nodes, so their names and fields never change.
     *
     * @param address the sender's control address
     * @param cluster a size-0 placeholder for a required field, which only the first 0.1.0 build reads
     * @param greeting absent if the sender runs that build
     */
    public record Hailed(ActorRef<Command> replyTo, String address, ClusterSize cluster, Optional<Greeting> greeting)
            implements Command, MembershipMail {
        public Hailed {
            requireAddress(address);
        }
    }

    /**
     * The response to a discovery probe.
     *
     * @param cluster as in {@link Hailed}
     * @param clockMillis the responder's time since the Unix epoch; absent if it runs an earlier release
     */
    public record HailAnswered(
            String address, ClusterSize cluster, Optional<Greeting> greeting, Optional<Long> clockMillis)
            implements Command, MembershipMail {
        public HailAnswered {
            requireAddress(address);
        }
    }

    /** Throws {@link IllegalArgumentException} for a malformed address, which this node would otherwise dial and log. */
    private static void requireAddress(String address) {
        if (!isAddress(address)) {
            String shown = address.substring(0, Math.min(address.length(), ADDRESS_CHARS_MAX));
            throw new IllegalArgumentException(
                    "the address of a node must be host:port, was '" + shown.replaceAll("\\p{Cntrl}", "?") + "'");
        }
    }

    private static boolean isAddress(String address) {
        if (address.length() > ADDRESS_CHARS_MAX) {
            return false;
        }
        try {
            URI uri = new URI("pekko://node@" + address);
            return uri.getPort() > 0
                    && uri.getPort() <= PORT_MAX
                    && address.equals(uri.getHost() + ":" + uri.getPort());
        } catch (URISyntaxException e) {
            return false;
        }
    }

    /**
     * The content of a discovery probe or its response.
     *
     * @param cluster the sender's cluster, so that a receiver in a smaller one can move there
     * @param core the sender's link address and edge state; absent from older nodes and {@code banyan doctor}
     */
    public record Greeting(WireVersions versions, ClusterSize cluster, Optional<CoreGreeting> core) {}

    /** Another member asks which groups this node is in. */
    public record GroupsAsked(ActorRef<Command> replyTo) implements Command {}

    public record GroupsTold(List<String> groups) implements Command {
        public GroupsTold {
            groups = List.copyOf(groups);
        }
    }

    /** The result of {@link MembershipEffect.Diagnose}: why that node cannot admit this one, if known. */
    private record Diagnosed(String address, Optional<String> obstacle) implements Command {}

    private record ClusterChanged(ClusterEvent.ClusterDomainEvent event) implements Command {}

    /** Queued behind the cluster events that have arrived, so that a burst of them is processed once. */
    private record FlushChanges() implements Command {}

    private record PortChecked(String address, PortState state) implements Command {}

    private record ReleaseTested(String address, boolean outdated) implements Command {}

    private record RemovedFromCluster() implements Command {}

    private record Quarantined(Address address) implements Command {}

    /** The ActorSystem at this address has shut down. */
    private record PeerStopped(Address address) implements Command {}

    private record Tick() implements Command {}

    /**
     * The actor's collaborators.
     *
     * @param core outlives the actor; used by one actor at a time
     * @param host executes the effects that concern the whole node, on the actor's thread; must not block
     * @param view receives the current view after each change, and at least once a second; must not block
     * @param starved whether the node is short of CPU time
     * @param tls tests a peer's certificate with a handshake, as in {@link SeedCheck#diagnose}; empty without TLS
     * @param predatesBaseline whether the core node at a control address and a link address runs a release before 0.3.0; see
     *     {@link Baseline#isOlderCoreNode}
     */
    public record Wiring(
            MembershipCore core,
            SeedLookup seeds,
            CoreNodes coreNodes,
            CoreAddresses addresses,
            CoreGroups groups,
            Consumer<MembershipEffect.NodeEffect> host,
            Consumer<MembershipView> view,
            LongSupplier nanoClock,
            BooleanSupplier starved,
            Optional<Function<Socket, Optional<String>>> tls,
            BiFunction<String, String, CompletionStage<Boolean>> predatesBaseline) {}

    /** The actor's name below the guardian, to which other nodes address their discovery probes. */
    public static final String ACTOR_NAME = "membership";

    /** The maximum length of a host name, a colon and a port. */
    private static final int ADDRESS_CHARS_MAX = 253 + 1 + 5;

    private static final int PORT_MAX = 65_535;
    private static final int ADDRESSES_SHOWN_MAX = 10;

    private static final Duration TICK_INTERVAL = Duration.ofSeconds(1);

    /** A node that is not a member yet starts with this many faster ticks, so that nodes that start together meet sooner. */
    private static final int EARLY_TICKS = 40;

    private static final Duration EARLY_TICK_INTERVAL = Duration.ofMillis(250);

    private final Wiring wiring;
    private final Cluster cluster;
    private final ClusterMembers members = new ClusterMembers();
    private final LeaveAccelerator leaveAccelerator;
    private final TimerScheduler<Command> timers;
    /** The members whose changes have not been passed to the core yet. */
    private final Set<UniqueAddress> changedMembers = new HashSet<>();

    /** Defers probe and response handlers until a release test shows whether the sender is older than 0.3.0. */
    private final ProbeScreen<Consumer<Boolean>> releaseTests = new ProbeScreen<>();

    private final StoppedPeers stoppedPeers;
    private final DispatcherBacklog backlog;

    private int earlyTicksLeft = EARLY_TICKS;
    private boolean joinRequested;
    /** Whether the core waits for the next ActorSystem, and so must get no input from this one. */
    private boolean rebuilding;

    private Membership(ActorContext<Command> context, TimerScheduler<Command> timers, Wiring wiring) {
        super(context);
        this.wiring = wiring;
        this.stoppedPeers = new StoppedPeers(wiring.core()::isMember);
        this.backlog = new DispatcherBacklog(context.getSystem()
                .dispatchers()
                .lookup(DispatcherSelector.fromConfig("pekko.actor.internal-dispatcher")));
        this.cluster = Cluster.get(context.getSystem());
        this.leaveAccelerator =
                new LeaveAccelerator(org.apache.pekko.cluster.Cluster.get(context.getSystem()), members);
        context.setLoggerName(Membership.class);
        ActorRef<ClusterEvent.ClusterDomainEvent> changes =
                context.messageAdapter(ClusterEvent.ClusterDomainEvent.class, ClusterChanged::new);
        cluster.subscriptions().tell(Subscribe.create(changes, ClusterEvent.ClusterDomainEvent.class));
        ActorRef<SelfRemoved> removed = context.messageAdapter(SelfRemoved.class, _ -> new RemovedFromCluster());
        cluster.subscriptions().tell(Subscribe.create(removed, SelfRemoved.class));
        subscribe(
                QuarantinedEvent.class,
                event -> new Quarantined(event.uniqueAddress().address()));
        subscribe(
                ThisActorSystemQuarantinedEvent.class,
                event -> new Quarantined(event.remoteAddress().address()));
        subscribe(
                GracefulShutdownQuarantinedEvent.class,
                event -> new PeerStopped(event.uniqueAddress().address()));
        this.timers = timers;
        timers.startTimerWithFixedDelay(new Tick(), EARLY_TICK_INTERVAL);
        wiring.coreNodes().systemStarted();
        wiring.core().setRoots(wiring.groups().roots());
        wiring.core().setSeeds(wiring.seeds().current());
        executeAll(wiring.core().started(now()));
    }

    private <E> void subscribe(Class<E> type, org.apache.pekko.japi.function.Function<E, Command> adapt) {
        ActorRef<E> adapter = getContext().messageAdapter(type, adapt);
        getContext().getSystem().eventStream().tell(new EventStream.Subscribe<>(type, adapter));
    }

    public static Behavior<Command> create(Wiring wiring) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> new Membership(context, timers, wiring)));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Command.class, _ -> rebuilding, _ -> Behaviors.stopped())
                .onAnyMessage(this::onCommand)
                .build();
    }

    private Behavior<Command> onCommand(Command command) {
        switch (command) {
            case ClusterChanged(var event) -> onClusterChanged(event);
            case FlushChanges _ -> flushChanges();
            case RemovedFromCluster _ -> onSelfRemoved();
            case Quarantined(var address) -> wiring.core().quarantined(now(), ClusterMembers.hostPort(address));
            case PeerStopped stopped -> onPeerStopped(stopped);
            case PortChecked(var address, var state) -> executeAll(wiring.core().portChecked(now(), address, state));
            case Synchronise _ -> probeUnsynchronisedPeers();
            case Tick _ -> onTick();
            case Leaving leaving -> onLeaving(leaving);
            case Hailed m -> afterReleaseTest(m.address(), m.greeting(), outdated -> onProbe(m, outdated));
            case HailAnswered response -> onProbeResponse(response);
            case ReleaseTested(var address, var outdated) -> onReleaseTested(address, outdated);
            case GroupsAsked asked -> onGroupsAsked(asked);
            case GroupsTold response -> onGroupsTold(response);
            case Diagnosed(var address, var obstacle) ->
                executeAll(wiring.core().diagnosed(address, obstacle));
        }
        return this;
    }

    private long now() {
        return wiring.nanoClock().getAsLong();
    }

    private void executeAll(List<MembershipEffect> pendingEffects) {
        pendingEffects.forEach(this::execute);
        publishView();
    }

    private void execute(MembershipEffect effect) {
        switch (effect) {
            case MembershipEffect.Join join -> join(join);
            case MembershipEffect.FoundCluster _ -> foundCluster();
            case MembershipEffect.Down down -> down(down);
            case MembershipEffect.DownSelf _ ->
                cluster.manager().tell(new Down(cluster.selfMember().address()));
            case MembershipEffect.NodeEffect forNode -> {
                rebuilding |= forNode instanceof MembershipEffect.Rebuild;
                wiring.host().accept(forNode);
            }
            case MembershipEffect.Probe probe -> sendProbes(probe.addresses());
            case MembershipEffect.AskGroups ask ->
                send(ask.addresses(), new GroupsAsked(getContext().getSelf()));
            case MembershipEffect.CheckPorts check -> checkPorts(check);
            case MembershipEffect.Diagnose diagnose -> diagnose(diagnose);
            case MembershipEffect.Warn warn -> getContext().getLog().warn(warn.message());
        }
    }

    private void onTick() {
        MembershipCore core = wiring.core();
        if (earlyTicksLeft > 0 && (core.isMember() || --earlyTicksLeft == 0)) {
            earlyTicksLeft = 0;
            timers.startTimerWithFixedDelay(new Tick(), TICK_INTERVAL);
        }
        long nowNanos = now();
        core.setRoots(wiring.groups().roots());
        core.setSeeds(wiring.seeds().current());
        var _ = wiring.seeds().refresh(core.lookupInterval(nowNanos, SeedLookup.SEARCH_INTERVAL));
        core.advanceTime(nowNanos, backlog.probe(nowNanos) || wiring.starved().getAsBoolean());
        Optional<ReachabilitySnapshot> reachability =
                members.reachability(cluster.selfMember().address());
        if (reachability.isPresent()) {
            executeAll(core.someUnreachable(nowNanos, reachability.get()));
        } else {
            core.allReachable();
        }
        probeUnsynchronisedPeers();
        executeAll(core.tick(nowNanos));
    }

    private void probeUnsynchronisedPeers() {
        List<String> unsynchronised = wiring.coreNodes().membersToProbe();
        if (!unsynchronised.isEmpty()) {
            sendProbes(unsynchronised);
        }
    }

    private void onPeerStopped(PeerStopped event) {
        leaveAccelerator.peerStopped();
        stoppedPeers.stopped(ClusterMembers.hostPort(event.address()));
    }

    /** Tells {@code handler} whether the sender runs a release before 0.3.0, at once or after a test has shown it. */
    private void afterReleaseTest(String address, Optional<Greeting> greeting, Consumer<Boolean> handler) {
        int version = versionsOf(greeting).newest();
        Optional<CoreGreeting> coreGreeting = greeting.flatMap(Greeting::core);
        if (coreGreeting.isPresent() && !Baseline.needsTest(version)) {
            onReleaseTested(address, false);
        }
        if (coreGreeting.isEmpty() || releaseTests.passedRecentTest(now(), address)) {
            handler.accept(false);
        } else if (releaseTests.hold(address, handler)) {
            getContext()
                    .pipeToSelf(
                            wiring.predatesBaseline()
                                    .apply(address, coreGreeting.get().linkAddress()),
                            (outdated, failure) -> new ReleaseTested(address, failure == null && outdated));
        }
    }

    private void onReleaseTested(String address, boolean outdated) {
        releaseTests.completeTest(now(), address, outdated).forEach(handler -> handler.accept(outdated));
    }

    private static WireVersions versionsOf(Optional<Greeting> greeting) {
        return greeting.map(Greeting::versions).orElse(WireVersions.UNANNOUNCED);
    }

    private void onProbe(Hailed probe, boolean outdated) {
        Greeting own = outdated
                ? greeting(Baseline.VERSIONS_FOR_OLDER_NODES, placeholderCluster())
                : greeting(WireVersions.OWN, wiring.core().size());
        probe.replyTo()
                .tell(new HailAnswered(
                        address(), placeholderCluster(), Optional.of(own), Optional.of(System.currentTimeMillis())));
        // The probe of banyan doctor, which has no link address, must not make this node a seed.
        boolean isDiagnostic = probe.greeting()
                .filter(sent -> sent.core().isEmpty() && sent.versions().equals(WireVersions.OWN))
                .isPresent();
        if (!isDiagnostic) {
            onGreeting(probe.address(), probe.greeting(), outdated, false);
        }
    }

    private void onProbeResponse(HailAnswered response) {
        String address = response.address();
        boolean hadPassed = releaseTests.passedRecentTest(now(), address);
        afterReleaseTest(address, response.greeting(), outdated -> {
            onGreeting(address, response.greeting(), outdated, true);
            if (!hadPassed && releaseTests.passedRecentTest(now(), address) && isOutsideOwnCluster(address)) {
                // Probe again: the previous probe preceded the release test, and so did not state this node's cluster.
                sendProbes(List.of(address));
            }
        });
    }

    /** Whether this node is in a cluster that has no member at this address. */
    private boolean isOutsideOwnCluster(String address) {
        MembershipCore core = wiring.core();
        return core.isMember()
                && core.peers().stream().noneMatch(peer -> peer.address().equals(address));
    }

    private void onGreeting(String address, Optional<Greeting> greeting, boolean outdated, boolean isResponse) {
        stoppedPeers.responded(address);
        String peer = "the node at " + address;
        Optional<String> incompatibility = outdated
                ? Optional.of(Baseline.refusalMessage(peer))
                : WireVersions.OWN.incompatibility("this node at " + address(), versionsOf(greeting), peer);
        MembershipCore core = wiring.core();
        if (incompatibility.isPresent()) {
            executeAll(core.incompatible(address, incompatibility.get()));
            return;
        }
        greeting.flatMap(Greeting::core)
                .ifPresent(coreGreeting -> wiring.coreNodes().greetingReceived(address, coreGreeting));
        ClusterSize otherCluster = greeting.orElseThrow().cluster();
        executeAll(
                isResponse
                        ? core.probeAnswered(now(), address, otherCluster)
                        : core.probedBy(now(), address, otherCluster));
    }

    private Greeting greeting(WireVersions versions, ClusterSize size) {
        return new Greeting(versions, size, Optional.of(wiring.coreNodes().greeting()));
    }

    private ClusterSize placeholderCluster() {
        return new ClusterSize(0, address());
    }

    private void onGroupsAsked(GroupsAsked asked) {
        asked.replyTo().tell(new GroupsTold(List.copyOf(wiring.groups().roots().keySet())));
    }

    private void onGroupsTold(GroupsTold response) {
        wiring.core().groupsReceived(response.groups());
        publishView();
    }

    private String address() {
        return ClusterMembers.hostPort(cluster.selfMember().address());
    }

    private void onLeaving(Leaving leaving) {
        wiring.core().markLeaving();
        leaving.joinRequested().complete(joinRequested);
    }

    private void publishView() {
        MembershipCore core = wiring.core();
        wiring.view()
                .accept(new MembershipView(
                        core.isMember(),
                        core.describeWait(now()),
                        core.obstacle(),
                        core.peers(),
                        List.copyOf(core.othersGroups())));
    }

    private void onClusterChanged(ClusterEvent.ClusterDomainEvent event) {
        if (event instanceof ClusterEvent.MemberRemoved removed) {
            if (changedMembers.contains(removed.member().uniqueAddress())) {
                // Flush first, so that the MembershipCore sees the member's last status: whether it left or was downed.
                flushChanges();
            }
            wiring.coreNodes()
                    .memberRemoved(ClusterMembers.hostPort(removed.member().address()));
        }
        members.onEvent(event);
        leaveAccelerator.onEvent(event);
        if (event instanceof ClusterEvent.MemberEvent about) {
            wiring.addresses().onEvent(about);
            markChanged(about.member());
        } else if (event instanceof ClusterEvent.ReachabilityEvent about) {
            markChanged(about.member());
        }
    }

    private void markChanged(Member member) {
        if (changedMembers.isEmpty()) {
            getContext().getSelf().tell(new FlushChanges());
        }
        changedMembers.add(member.uniqueAddress());
    }

    private void onSelfRemoved() {
        flushChanges();
        executeAll(wiring.core().selfRemoved(now()));
    }

    private void flushChanges() {
        if (changedMembers.isEmpty()) {
            return;
        }
        changedMembers.clear();
        UniqueAddress own = cluster.selfMember().uniqueAddress();
        Optional<Member> self = members.at(own).filter(Membership::isActive);
        List<ClusterPeer> peers = new ArrayList<>();
        for (Member member : members.all()) {
            if (!member.uniqueAddress().equals(own)) {
                peers.add(peerOf(member, members.isReachable(member), self));
            }
        }
        wiring.coreNodes().clusterChanged(self.isPresent(), peers);
        wiring.coreNodes()
                .takeSizeAdvice(peers.size() + 1)
                .ifPresent(getContext().getLog()::warn);
        executeAll(wiring.core().clusterChanged(now(), self.isPresent(), peers));
    }

    /** @param self this node, if it is active */
    private static ClusterPeer peerOf(Member member, boolean reachable, Optional<Member> self) {
        return new ClusterPeer(
                MemberRoles.nameOf(member),
                ClusterMembers.hostPort(member.address()),
                member.status().toString(),
                isActive(member),
                ClusterMembers.isLeaving(member),
                reachable,
                isActive(member) && self.filter(member::isOlderThan).isPresent(),
                member.appVersion().version(),
                Baseline.isOlderMember(
                        MemberRoles.protocolOf(member), member.appVersion().version()));
    }

    private static boolean isActive(Member member) {
        return member.status().equals(MemberStatus.up()) || member.status().equals(MemberStatus.weaklyUp());
    }

    private void foundCluster() {
        List<String> tried = wiring.core().candidates();
        if (!tried.isEmpty()) {
            getContext()
                    .getLog()
                    .info(
                            "founding a cluster, because none was found at {}",
                            NameList.abbreviated(tried, ADDRESSES_SHOWN_MAX));
        }
        cluster.manager().tell(new Join(cluster.selfMember().address()));
    }

    private void join(MembershipEffect.Join effect) {
        // Avoid JoinSeedNodes: it compares configurations at each attempt and ignores a late Welcome, so it never
        // completes when a hundred nodes ask one seed. The probe has already compared the versions.
        cluster.manager().tell(new Join(addressOf(effect.address())));
        joinRequested = true;
    }

    private Address addressOf(String hostPort) {
        return AddressFromURIString.parse("pekko://" + getContext().getSystem().name() + "@" + hostPort);
    }

    private void down(MembershipEffect.Down effect) {
        getContext().getLog().info("downing {}", effect.addresses());
        effect.addresses().forEach(address -> cluster.manager().tell(new Down(addressOf(address))));
    }

    private void sendProbes(List<String> addresses) {
        ClusterSize size = wiring.core().size();
        for (String address : addresses) {
            if (!releaseTests.failedRecentTest(now(), address)) {
                // State the cluster's size only to a node that has passed the release test. An outdated node would
                // leave its own cluster and try to join this one, if this one is larger.
                Greeting own = greeting(
                        WireVersions.OWN, releaseTests.passedRecentTest(now(), address) ? size : placeholderCluster());
                send(
                        List.of(address),
                        new Hailed(getContext().getSelf(), address(), placeholderCluster(), Optional.of(own)));
            }
        }
    }

    private void send(List<String> addresses, Command message) {
        ActorRefResolver resolver = ActorRefResolver.get(getContext().getSystem());
        for (String address : addresses) {
            String path = GroupAddress.path(getContext().getSystem().name(), address, ACTOR_NAME);
            if (stoppedPeers.needsActorSelection(address)) {
                getContext().getSystem().classicSystem().actorSelection(path).tell(message, null);
            } else {
                resolver.<Command>resolveActorRef(path).tell(message);
            }
        }
    }

    private void checkPorts(MembershipEffect.CheckPorts effect) {
        for (String address : effect.addresses()) {
            runBlocking(() -> new PortChecked(address, ControlPort.checkPort(address)));
        }
    }

    private void diagnose(MembershipEffect.Diagnose effect) {
        String transport = getContext().getSystem().settings().config().getString("pekko.remote.artery.transport");
        for (String address : effect.addresses()) {
            runBlocking(() -> new Diagnosed(
                    address,
                    ControlPort.tlsMismatch(address, transport.equals("tls-tcp"))
                            .or(() -> wiring.tls()
                                    .flatMap(handshake -> ControlPort.certificateRejection(address, handshake)))));
        }
    }

    /** Runs a blocking check, which must not throw, and sends its result to this actor. */
    private void runBlocking(Supplier<Command> check) {
        Executor blocking = getContext().getSystem().dispatchers().lookup(DispatcherSelector.blocking());
        ActorRef<Command> self = getContext().getSelf();
        blocking.execute(() -> self.tell(check.get()));
    }
}

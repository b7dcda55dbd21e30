package dev.banyan.overlay.node;

import com.typesafe.config.Config;
import dev.banyan.overlay.ClusterView;
import dev.banyan.overlay.Group;
import dev.banyan.overlay.Metric;
import dev.banyan.overlay.NodeLimits;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.OverlayException.Reason;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.TransferTracer;
import dev.banyan.overlay.base.platform.NameRules;
import dev.banyan.overlay.base.threads.LibraryThreads;
import dev.banyan.overlay.engine.bulk.disk.DiskPool;
import dev.banyan.overlay.files.fetch.FetchResources;
import dev.banyan.overlay.files.fetch.ServedBytes;
import dev.banyan.overlay.files.transfers.TransferFactory;
import dev.banyan.overlay.group.Callbacks;
import dev.banyan.overlay.group.GroupHost;
import dev.banyan.overlay.group.SessionSource;
import dev.banyan.overlay.group.mail.MailService;
import dev.banyan.overlay.group.membership.GroupAddress;
import dev.banyan.overlay.group.membership.GroupMail;
import dev.banyan.overlay.group.membership.core.CoreCluster;
import dev.banyan.overlay.group.records.RecordVisits;
import dev.banyan.overlay.group.records.core.DurableRecord;
import dev.banyan.overlay.group.seed.core.RememberedNetwork;
import dev.banyan.overlay.group.seed.core.SeedCore;
import dev.banyan.overlay.group.status.NodeStatus;
import dev.banyan.overlay.net.link.EnrolmentPort;
import dev.banyan.overlay.net.link.LinkCounters;
import dev.banyan.overlay.net.link.LinkService;
import dev.banyan.overlay.net.link.OfferedLink;
import dev.banyan.overlay.net.link.frame.LinkKind;
import dev.banyan.overlay.net.link.frame.LinkReason;
import dev.banyan.overlay.net.link.handshake.Identity;
import dev.banyan.overlay.net.link.pacing.Pacer;
import dev.banyan.overlay.net.security.CertificateWatch;
import dev.banyan.overlay.net.security.MessageSignatures;
import dev.banyan.overlay.net.security.NodeTls;
import dev.banyan.overlay.node.config.EdgeSettings;
import dev.banyan.overlay.node.config.NodeSettings;
import dev.banyan.overlay.node.control.ClusterService;
import dev.banyan.overlay.node.control.ControlPlane;
import dev.banyan.overlay.node.control.StateDirectory;
import dev.banyan.overlay.node.member.GroupMember;
import dev.banyan.overlay.node.member.NodeServices;
import dev.banyan.overlay.node.time.LoopClock;
import dev.banyan.overlay.node.time.NodeClock;
import dev.banyan.overlay.node.time.NodeTimer;
import dev.banyan.overlay.node.time.PauseLog;
import dev.banyan.overlay.node.time.RunningClock;
import dev.banyan.tree.config.NonBlockingThread;
import dev.banyan.tree.protocol.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running node: owns the ActorSystem, the links, the disk threads and the groups, and starts and stops them in order. */
public final class OverlayNode implements Overlay {
    private static final Logger LOG = LoggerFactory.getLogger(OverlayNode.class);

    private static final PauseLog PAUSE_LOG = new PauseLog();

    private final NodeSettings settings;
    private final NodeId self;
    private final Optional<StateDirectory> stateDirectory;
    private final Optional<CertificateWatch> certificateWatch;
    private final NodeTrust trust;
    /** Held while a session is created, because it may take a new incarnation. */
    final Object joinLock = new Object();

    private long lastIncarnation;
    private volatile boolean hasLeftAnyGroup;
    /** Links are refused until this is set, because the link port opens before the node is fully constructed. */
    private volatile boolean started;

    private final NodeClock clock;
    private final ControlPlane control;
    private final LinkService links;
    /** Empty on an edge node. */
    private final Optional<CoreCluster> cluster;

    private final MailService mail;
    private final Optional<NodeTls> tls;
    private final MessageSignatures signatures;
    private final long startedNanos = System.nanoTime();
    private final DiskPool disk;
    private final ScheduledExecutorService timer;

    private final NodeServices services;
    private final NodeStorage storage;
    private final Pacer sourcePacer;
    private final Pacer crossSitePacer;
    private volatile NodeLimits limits;
    /** Null while tracing is off; guarded by this object. */
    private @Nullable TransferTracer tracer;

    private final AtomicInteger publisherNumbers = new AtomicInteger();
    private final ConcurrentHashMap<String, GroupMember> groups = new ConcurrentHashMap<>();
    private final StatusReporter reporter = new StatusReporter(this, groups.values());
    private final NodeShutdown shutdown;

    /** @param undo collects the cleanup steps to run if the constructor throws */
    @SuppressWarnings("FutureReturnValueIgnored") // the periodic tasks end when the timer is shut down
    OverlayNode(
            NodeSettings settings,
            Optional<NodeCredentials> credentials,
            List<DurableRecord> records,
            Optional<StateDirectory> stateDirectory,
            ControlPlane control,
            Consumer<Runnable> undo) {
        this.settings = settings;
        this.certificateWatch = credentials.map(NodeCredentials::watch);
        this.clock = settings.edge().isEdge()
                ? new LoopClock(settings.localPause(), this::logPause)
                : new RunningClock(System::nanoTime, settings.localPause(), this::logPause);
        this.stateDirectory = stateDirectory;
        this.control = control;
        this.tls = credentials.map(NodeCredentials::tls);
        this.signatures = new MessageSignatures(settings.cluster(), tls, settings.authorized());
        nextIncarnation();
        this.links = startLinks(credentials.flatMap(NodeCredentials::enrolment));
        undo.accept(links::abort);
        control.openCluster(tls, stateDirectory, dataAddress());
        this.self = control.nodeId(lastIncarnation, dataAddress());
        links.setSelf(self);
        this.disk = new DiskPool(settings.disk(), settings.name());
        this.timer = NodeTimer.of(settings.name(), settings.light());
        undo.accept(disk::close);
        undo.accept(timer::shutdownNow);
        clock.start(timer, links);
        undo.accept(clock::stop);

        this.cluster = control.cluster().map(ClusterService::directory);
        links.setStarvedCondition(clock::isStarved);
        this.trust = new NodeTrust(
                new NodeTrust.Wiring(
                        settings,
                        credentials,
                        stateDirectory,
                        links,
                        settings.edge().inbound() ? dataAddress() : "",
                        cluster,
                        control::view,
                        control.seeds(),
                        groups.values()),
                records);
        undo.accept(trust::stop);
        this.mail = startMail();
        undo.accept(mail::stop);
        if (credentials.isPresent()) {
            timer.scheduleWithFixedDelay(
                    () -> trust.maintain(Callbacks.POOL, mail),
                    CertificateWatch.POLL_INTERVAL.toMillis(),
                    CertificateWatch.POLL_INTERVAL.toMillis(),
                    TimeUnit.MILLISECONDS);
        }
        this.limits = new NodeLimits(
                settings.link().upLimitBitsPerSecond(),
                settings.link().downLimitBitsPerSecond(),
                settings.bulk().sourceLimitBitsPerSecond());
        this.sourcePacer = links.newPacer(links.nextFileLoop(), limits.sourceBitsPerSecond());
        this.crossSitePacer =
                links.newPacer(links.nextFileLoop(), settings.bulk().crossSiteLimitBitsPerSecond());
        this.storage = new NodeStorage(settings, groups.values(), disk);
        this.services = NodeFeatures.services(
                settings,
                () -> new TransferFactory(
                        links, disk, settings.bulk(), sourcePacer, crossSitePacer, clock, storage.budget()),
                disk,
                storage,
                tls,
                trust.records(),
                records);
        this.shutdown = new NodeShutdown(
                settings,
                new NodeShutdown.Components(
                        control, groups.values(), services, mail, links, clock, timer, trust, stateDirectory));
    }

    private LinkService startLinks(Optional<EnrolmentPort> enrolment) {
        NodeId provisional = control.nodeId(
                lastIncarnation,
                settings.link()
                        .listen()
                        .advertisedAddress(settings.link().listen().port()));
        LinkService.Wiring wiring = new LinkService.Wiring(
                settings.link(),
                new Identity(settings.cluster(), provisional),
                tls,
                this::onLinkOffered,
                settings.emulation(),
                clock,
                enrolment);
        return settings.edge().inbound() ? LinkService.start(wiring) : LinkService.startOutbound(wiring);
    }

    private MailService startMail() {
        EdgeSettings edge = settings.edge();
        List<String> seeds = edge.isEdge() ? edge.seeds() : List.of();
        SeedCore.Start start = new SeedCore.Start(
                dataAddress(),
                seeds,
                edge.isEdge() && settings.discovery().isPresent(),
                stateDirectory.map(directory -> directory.contacts(seeds)).orElse(RememberedNetwork.NONE),
                cluster,
                settings.group().metered());
        return new MailService(new MailService.Wiring(
                settings.name(),
                links,
                edge.mailLinksMax(settings.link().maxConnections()),
                start,
                control.seeds(),
                addresses -> stateDirectory.ifPresent(
                        directory -> disk.offer(() -> directory.rememberContacts(seeds, addresses))),
                clock));
    }

    /**
     * Records and returns a new incarnation, the number that increases with each restart or rejoin. Without a
     * state directory, the number comes from the wall clock, which must not be set back by more than the downtime.
     * Calls must not overlap.
     */
    private long nextIncarnation() {
        long next = StateDirectory.incarnationAfter(lastIncarnation, System.currentTimeMillis());
        lastIncarnation = stateDirectory.map(s -> s.nextIncarnation(next)).orElse(next);
        return lastIncarnation;
    }

    private void logPause(Duration pause) {
        PAUSE_LOG.recordPause(System.nanoTime(), pause);
    }

    RunningClock.Pauses pauses() {
        return clock.pauses();
    }

    /**
     * Starts a node, which joins its cluster in the background.
     *
     * @throws com.typesafe.config.ConfigException if a setting is unknown or invalid
     * @throws OverlayException if a port or the state directory is in use
     */
    public static OverlayNode start(Config config) {
        return start(config, Optional.empty());
    }

    /** Like {@link #start(Config)}, but a node that is given an {@code enrolment} also issues certificates. */
    public static OverlayNode start(Config config, Optional<EnrolmentPort> enrolment) {
        return NodeStartup.start(new OverlaySettings(config), enrolment, System.getenv(), UnaryOperator.identity());
    }

    /** Fetches missed revocations (blocking), starts to join the cluster and resumes earlier work. Called once. */
    void begin() {
        trust.exchange().catchUp();
        control.join(new ControlPlane.Node(
                self,
                clock,
                clock::isStarved,
                event -> groups.values().forEach(group -> group.eventLog().publish(event)),
                links,
                mail,
                this::stopOnFatalError));
        started = true;
        UnreachablePoll.start(timer, settings.edge().isEdge(), control, groups.values());
        NodeFeatures.resume(settings, services);
        var _ = timer.scheduleWithFixedDelay(
                storage::enforceBudget, 0, NodeStorage.BUDGET_CHECK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Stops the node after a fatal error, which {@link #ended} reports to the application. */
    private void stopOnFatalError(String reason) {
        LOG.error("node {} is stopping: {}", name(), reason);
        LibraryThreads.daemon("banyan-" + name() + "-end", () -> shutdown.close(new OverlayException(reason)))
                .start();
    }

    private void onLinkOffered(OfferedLink offered) {
        GroupMember group = groups.get(offered.hello().group());
        if (!started) {
            offered.refuse(LinkReason.BUSY, settings.name() + " is starting; retry later");
        } else if (RecordVisits.isVisit(offered.hello())) {
            trust.exchange().acceptVisit(offered);
        } else if (offered.hello().kind() instanceof LinkKind.Mail) {
            mail.offered(offered);
        } else if (group == null) {
            offered.refuse(
                    LinkReason.OTHER_GROUP,
                    self + " is not in group '" + offered.hello().group() + "'; join it there first");
        } else {
            group.lifecycle().session().offered(offered);
        }
    }

    @Override
    public String name() {
        return settings.name();
    }

    @Override
    public String controlAddress() {
        return self.displayAddress();
    }

    @Override
    public String dataAddress() {
        return settings.edge().inbound()
                ? settings.link()
                        .listen()
                        .advertisedAddress(links.boundAddress().getPort())
                : NodeId.outbound(settings.name(), 0).displayAddress();
    }

    public NodeSettings settings() {
        return settings;
    }

    /** The ActorSystem that now runs this core node's Pekko Cluster. For tests and diagnostics. */
    public ActorSystem<?> clusterSystem() {
        return control.cluster().orElseThrow().system();
    }

    /** Empty on an edge node. */
    Optional<ClusterService> clusterService() {
        return control.cluster();
    }

    /** Returns the object that reloads the certificates; empty without TLS. */
    public Optional<CertificateWatch> certificateWatch() {
        return certificateWatch;
    }

    public NodeTrust trust() {
        return trust;
    }

    public NodeStorage storage() {
        return storage;
    }

    /** Returns the HTTP client, cache and threads for downloads. */
    public FetchResources fetchResources() {
        return services.fetch().get();
    }

    /** The bytes that this node has served to its local download clients. */
    ServedBytes servedBytes() {
        return services.fetch().ifStarted().map(started -> started.served()).orElseGet(ServedBytes::new);
    }

    /** The event loops and the timer, each of which has one thread. */
    List<Executor> singleThreadExecutors() {
        List<Executor> threads = new ArrayList<>(links.loops());
        threads.add(timer);
        return threads;
    }

    /** The event loops, the timer and the dispatcher of the actors, none of which may block. */
    public List<Executor> nonBlockingExecutors() {
        List<Executor> loops = singleThreadExecutors();
        loops.add(system().executionContext());
        return loops;
    }

    /** Whether the node has stopped or is stopping. */
    public boolean isStopped() {
        return shutdown.hasBegun();
    }

    NodeId id() {
        return self;
    }

    public LinkCounters linkCounters() {
        return links.counters();
    }

    public CompletionStage<NodeStatus> status(GroupMember group) {
        return reporter.status(group);
    }

    /** Returns the status of the certificate in use; empty without TLS. */
    public Optional<NodeStatus.Certificate> certificateStatus() {
        return reporter.certificate();
    }

    /** Signs and verifies the node's messages, and counts those that it has rejected. */
    public MessageSignatures signatures() {
        return signatures;
    }

    /** The number of queued and running disk tasks. */
    int diskTaskCount() {
        return disk.pendingTasks();
    }

    Duration uptime() {
        return Duration.ofNanos(System.nanoTime() - startedNanos);
    }

    long unknownMessageCount() {
        return control.cluster().map(ClusterService::unknownMessageCount).orElse(0L);
    }

    /** The node's ActorSystem, which lasts as long as the node. */
    public ActorSystem<?> system() {
        return control.actors().system();
    }

    @Override
    public NodeLimits limits() {
        return limits;
    }

    @Override
    public void limits(NodeLimits changed) {
        changeLimits(_ -> changed);
    }

    @Override
    public long crossSiteLimit() {
        return crossSitePacer.rate();
    }

    @Override
    public synchronized void crossSiteLimit(long bitsPerSecond) {
        if (bitsPerSecond < 0 || bitsPerSecond > SendOptions.LIMIT_MAX) {
            throw new IllegalArgumentException(
                    "the cross-site limit must be 0 to " + SendOptions.LIMIT_MAX + " bit/s, was " + bitsPerSecond);
        }
        crossSitePacer.rate(bitsPerSecond);
        applyLimits(groups.values());
        LOG.info("node {} changed its limit between sites to {} bit/s (0 means no limit)", name(), bitsPerSecond);
    }

    /** Changes the bandwidth limits atomically, and returns the new ones. */
    public synchronized NodeLimits changeLimits(UnaryOperator<NodeLimits> change) {
        NodeLimits changed = change.apply(limits);
        limits = changed;
        links.setRateLimits(changed.upBitsPerSecond(), changed.downBitsPerSecond());
        sourcePacer.rate(changed.sourceBitsPerSecond());
        applyLimits(groups.values());
        LOG.info(
                "node {} changed its bandwidth limits: up {}, down {}, source {} (bit/s; 0 means no limit)",
                name(),
                changed.upBitsPerSecond(),
                changed.downBitsPerSecond(),
                changed.sourceBitsPerSecond());
        return changed;
    }

    private synchronized void applyTracer(GroupMember member) {
        if (tracer != null) {
            member.history().traceWith(tracer);
        }
    }

    /** Synchronized, so that the groups see the changes in order. */
    private synchronized void applyLimits(Collection<GroupMember> members) {
        members.forEach(member -> member.applyLimits(limits.upBitsPerSecond(), crossSitePacer.rate()));
    }

    @Override
    public synchronized void trace(TransferTracer newTracer) {
        tracer = newTracer;
        groups.values().forEach(member -> member.history().traceWith(newTracer));
    }

    @Override
    public CompletionStage<List<Metric>> metrics() {
        return Callbacks.onCallbackThread(reporter.metrics());
    }

    @Override
    public CompletionStage<ClusterView> cluster() {
        return Callbacks.onCallbackThread(control.view());
    }

    /** Whether the other core nodes have responded to this node; on an edge node, whether any seed is responding. */
    public CompletionStage<Boolean> hasClusterResponded() {
        return cluster.isPresent()
                ? CompletableFuture.completedStage(!cluster.get().awaitsResponses())
                : Callbacks.onCallbackThread(mail.hasRespondingSeed());
    }

    @Override
    public CompletionStage<Done> ended() {
        return shutdown.ended();
    }

    @Override
    public CompletionStage<Group> join(String group) {
        GroupMember known = groups.get(group);
        GroupMember member = known != null && known.lifecycle().wasLeftByApplication() ? known : member(group);
        return member.lifecycle().wasLeftByApplication()
                ? removeWhenStopped(member).thenCompose(_ -> join(group))
                : member.joined();
    }

    /** Removes a member once it has stopped and closed its files. It stays listed until then, so that a close or rejoin waits for it. */
    private CompletionStage<?> removeWhenStopped(GroupMember member) {
        return member.lifecycle()
                .stopped()
                .thenCompose(_ -> member.durableTopics().stop())
                .thenRunAsync(() -> groups.remove(member.name(), member), Callbacks.POOL);
    }

    /**
     * Joins a group without waiting to be attached to its tree, or returns the existing member.
     *
     * @throws OverlayException if the name is invalid or the node has stopped
     */
    public GroupMember member(String group) {
        if (!GroupAddress.NAME.matcher(group).matches()) {
            throw new OverlayException(
                    "a group name must be 1 to 64 letters, digits, '_' or '-', starting with a letter or"
                            + " digit, was '" + group + "'");
        }
        if (shutdown.hasBegun()) {
            throw new OverlayException(Reason.CLOSED, "node " + name() + " has stopped; start a new one");
        }
        if (settings.stateDirectory().isPresent()) {
            NameRules.current().violation(group, groups.keySet()).ifPresent(rule -> {
                throw new OverlayException("the group " + group + " cannot have a directory for its state: " + rule);
            });
        }
        GroupMember member;
        synchronized (joinLock) {
            member = groups.compute(
                    group,
                    (name, known) -> known == null || known.lifecycle().isStopped()
                            ? newMember(name, known != null || hasLeftAnyGroup)
                            : known);
        }
        applyLimits(List.of(member));
        applyTracer(member);
        return member;
    }

    /**
     * @param isRejoin whether the application has left a group before, perhaps this one. The node then needs a new
     *     incarnation, because other members consider the old incarnation gone
     */
    private GroupMember newMember(String group, boolean isRejoin) {
        Incarnations incarnations = new Incarnations(group);
        GroupMember member =
                GroupMember.join(group, incarnations.newHost(isRejoin), services, incarnations, channel(group));
        member.lifecycle().stopped().thenRun(() -> {
            hasLeftAnyGroup = true;
            links.removeSelfInGroup(incarnations.current, group);
            var _ = removeWhenStopped(member);
        });
        return member;
    }

    private GroupMail channel(String group) {
        GroupMail mailLinks = mail.channel(
                group,
                core -> Optional.ofNullable(groups.get(group))
                        .flatMap(member -> member.linkAddressOf(core))
                        .or(() -> control.cluster().flatMap(own -> own.linkAddressOf(core))));
        return control.cluster()
                .map(own -> own.channel(group, mailLinks, this::settleTime))
                .orElse(mailLinks);
    }

    /** A node does not wait for other members if it has no seeds and joins for the first time, because none can be older. */
    private Duration settleTime(NodeId session) {
        boolean isFounder = session.equals(self)
                && cluster.filter(CoreCluster::hasEdges).isEmpty()
                && !settings.hasSeeds()
                && stateDirectory.map(StateDirectory::members).orElse(List.of()).isEmpty();
        return isFounder ? Duration.ZERO : settings.group().settleTime();
    }

    /** Supplies the {@link GroupHost} for each session of this node in one group, with a new incarnation for every rejoin. */
    private final class Incarnations implements SessionSource {
        private final String group;
        private volatile NodeId current = self;

        Incarnations(String group) {
            this.group = group;
        }

        GroupHost newHost(boolean isRejoin) {
            if (isRejoin) {
                current = control.nodeId(nextIncarnation(), dataAddress());
                links.setSelfInGroup(current, group);
            }
            return new GroupHost(
                    current,
                    dataAddress(),
                    links,
                    control.actors(),
                    settings.group(),
                    settings.transfer(),
                    publisherNumbers,
                    OverlayNode.this::stopOnFatalError,
                    () -> settings.edge().isEdge() || control.seeds().current().mayHaveOtherThan(self.address()),
                    () -> control.cluster().filter(ClusterService::isSoleMember).isPresent(),
                    () -> control.cluster().filter(ClusterService::isJoining).isPresent(),
                    clock,
                    // A core node also counts as short of CPU if a neighbour is, so that it is slower to drop that
                    // neighbour. Near the root, dropping one would move a large subtree.
                    () -> clock.isStarved() || (cluster.isPresent() && links.hasStarvedNeighbour()),
                    signatures);
        }

        @Override
        public CompletableFuture<GroupHost> nextHost() {
            CompletableFuture<GroupHost> next = new CompletableFuture<>();
            return next.completeAsync(
                    () -> {
                        synchronized (joinLock) {
                            if (next.isCancelled() || isStopped()) {
                                throw new OverlayException(
                                        Reason.CLOSED, "node " + name() + " has left group " + group);
                            }
                            return newHost(true);
                        }
                    },
                    Callbacks.POOL);
        }
    }

    @Override
    public void close() {
        NonBlockingThread.rejectBlocking("Overlay.close");
        shutdown.close(null);
    }

    @Override
    public void crash() {
        NonBlockingThread.rejectBlocking("Overlay.crash");
        shutdown.crash();
    }

    @Override
    public String toString() {
        return "node " + self;
    }
}

package dev.banyan.server.daemon;

import dev.banyan.overlay.Group;
import dev.banyan.overlay.OpenTelemetryTracer;
import dev.banyan.overlay.OverlayEvent;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.ReceivedFile;
import dev.banyan.overlay.TransferStatus;
import dev.banyan.overlay.group.enrol.Enrolment;
import dev.banyan.overlay.net.actor.NodeActors;
import dev.banyan.overlay.net.link.EnrolmentPort;
import dev.banyan.overlay.node.OverlayNode;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.overlay.node.member.GroupMember;
import dev.banyan.server.admin.AdminFiles;
import dev.banyan.server.admin.AdminSettings;
import dev.banyan.server.admin.AdminToken;
import dev.banyan.server.admin.backend.AdminBackend;
import dev.banyan.server.admin.backend.HealthProbe;
import dev.banyan.server.admin.image.NodeImages;
import dev.banyan.server.admin.json.ReloadReport;
import dev.banyan.server.admin.routes.AdminServer;
import dev.banyan.server.admin.routes.MetricsServer;
import dev.banyan.server.admin.routes.TopicTokens;
import dev.banyan.server.daemon.tracing.TraceExport;
import dev.banyan.server.daemon.tracing.TracingSettings;
import dev.banyan.server.identity.issuer.IssuerService;
import dev.banyan.server.identity.issuer.IssuerSettings;
import dev.banyan.server.mirror.MirrorServer;
import dev.banyan.server.mirror.setup.HostsRefresher;
import dev.banyan.tree.config.Section;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A standalone node: joins the group that its settings name, and serves the admin API and the registry mirror.
 * Thread-safe.
 */
public final class StandaloneNode implements RunningNode, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StandaloneNode.class);

    private final OverlayNode node;
    private final HostsRefresher hostsRefresher = new HostsRefresher();
    private final GroupMember group;
    private final AdminSettings adminSettings;
    private final TopicTokens topicTokens;
    private final AdminBackend backend;
    private volatile @Nullable AdminServer admin;
    private volatile @Nullable MirrorServer mirror;
    private volatile @Nullable RemotePort remote;
    private Optional<MetricsServer> metrics = Optional.empty();
    private Optional<IssuerService> issuer = Optional.empty();
    private CompletionStage<Done> ended;

    private StandaloneNode(OverlayNode node, ServerSettings server, OverlaySettings settings, NodeProcess process) {
        this.node = node;
        this.group = node.member(node.settings().mainGroup());
        this.adminSettings = server.admin();
        this.topicTokens = new TopicTokens(adminSettings.topicTokens());
        ConfigReloader reloader = new ConfigReloader(node, group, process, settings, topicTokens);
        NodeImages images = new NodeImages(
                group.deploymentService().startImages(server.mirror().port()),
                node.settings().stateDirectory().orElseThrow(),
                node.storage().budget(),
                group.unreachableMembers()::names);
        this.backend = new AdminBackend(node, group, images, HealthProbe.start(node, group), () -> {
            ReloadReport report = reloader.reload();
            startIssuerIfAbsent(
                    () -> IssuerService.open(node.settings().stateDirectory()),
                    ServerSettings.from(settings).issuer(),
                    adminSettings.requestTimeout());
            reloadCaRecords();
            RemotePort port = remote;
            if (port != null) {
                port.reloadCertificates();
            }
            return report;
        });
        this.ended = node.ended();
    }

    /**
     * Starts the node and its admin API. The node joins its cluster and group in the background.
     *
     * @throws com.typesafe.config.ConfigException if a setting is missing or invalid
     * @throws OverlayException if a port or the state directory is in use, or a directory is not writable
     */
    public static StandaloneNode start(OverlaySettings configured, NodeProcess process) {
        ServerSettings server = ServerSettings.from(configured);
        NodeConfig.refuseUnknownKeys(configured.config());
        IssuerService.renewIfExpiring(configured.config(), server.issuer());
        OverlaySettings settings = new OverlaySettings(Enrolment.prepare(configured.config(), System.getenv()));
        NodeConfig.prepareDirectories(settings);
        // Check before joining: a node that joins its cluster and then fails to start would count as a failed member.
        AdminServer.requireFreePort(server.admin());
        if (server.remote().isPresent()) {
            RemotePort.checkPreconditions(server.remote().get(), settings);
        }
        TracingSettings tracing =
                TracingSettings.from(Section.at(settings.config(), "banyan").section("tracing"), System.getenv());
        Optional<IssuerService> issuer =
                IssuerService.open(Section.at(settings.config(), "banyan").optionalPath("state-directory"));
        issuer.ifPresent(IssuerService::refuseClone);
        OverlayNode node = OverlayNode.start(settings.config(), issuer.map(EnrolmentPort.class::cast));
        try {
            AdminFiles files = new AdminFiles(node.settings().stateDirectory().orElseThrow());
            AdminToken token = files.newToken();
            StandaloneNode standalone = new StandaloneNode(node, server, settings, process);
            if (tracing.enabled()) {
                TraceExport export = TraceExport.start(tracing);
                standalone.ended = node.ended().whenComplete((_, _) -> export.close());
                node.trace(new OpenTelemetryTracer(export.openTelemetry()));
            }
            standalone.mirror = MirrorServer.start(
                    server.mirror(),
                    standalone.group::fetchRequests,
                    node.fetchResources(),
                    standalone.group.deploymentService().memberImages());
            standalone.hostsRefresher.start(
                    server.mirror(), node.fetchResources().settings().caFile());
            standalone.startIssuerIfAbsent(() -> issuer, server.issuer(), NodeActors.START_TIMEOUT);
            standalone.metrics = MetricsServer.start(server.metrics(), standalone.backend);
            var _ = node.ended().whenComplete((_, _) -> standalone.closeServices());
            if (server.remote().isPresent()) {
                standalone.remote = RemotePort.open(server.remote().get(), server.admin(), node, standalone.backend);
            }
            AdminServer admin = AdminServer.start(
                    node.system(),
                    server.admin(),
                    token,
                    standalone.topicTokens,
                    node.settings().stateDirectory(),
                    standalone.backend);
            files.writeAddress(admin.address());
            standalone.admin = admin;
            standalone.group.history().onNewOrChangedFile(StandaloneNode::logReceived);
            standalone.group.history().onTransferEnd(StandaloneNode::logIncomplete);
            standalone.group.eventLog().addSynchronousListener(StandaloneNode::logTreeChange);
            return standalone;
        } catch (RuntimeException e) {
            node.crash();
            throw e;
        }
    }

    /** Starts the issuer service if this node is the issuer. Repeated on reload, so a running node can become one. */
    private synchronized void startIssuerIfAbsent(
            Supplier<Optional<IssuerService>> open, IssuerSettings settings, Duration timeout) {
        if (issuer.isEmpty()) {
            Optional<IssuerService> opened = open.get();
            opened.ifPresent(service -> service.start(node, group, settings, timeout));
            issuer = opened;
        }
    }

    private synchronized void reloadCaRecords() {
        issuer.ifPresent(IssuerService::maintain);
        node.trust().importRecords();
    }

    private synchronized void closeServices() {
        hostsRefresher.close();
        metrics.ifPresent(MetricsServer::close);
        issuer.ifPresent(IssuerService::close);
    }

    /** Starts a node whose settings never change. */
    public static StandaloneNode start(OverlaySettings settings) {
        return start(settings, new NodeProcess() {
            @Override
            public OverlaySettings readSettings() {
                return settings;
            }

            @Override
            public void setLogLevel(String level) {}
        });
    }

    private static void logReceived(ReceivedFile file) {
        LOG.info("received {} ({} bytes) from {}", file.path(), file.bytes(), file.source());
    }

    /** Logs incoming transfers that did not complete. {@link SubmittedTransfers} logs outgoing ones. */
    private static void logIncomplete(TransferStatus transfer) {
        TransferStatus.Outcome outcome = transfer.outcome().orElseThrow();
        if (transfer.receivers().isEmpty() && outcome != TransferStatus.Outcome.COMPLETE) {
            LOG.info(
                    "{} ({}) from {} ended after {} of {} bytes: {}",
                    transfer.fileName(),
                    transfer.id(),
                    transfer.source(),
                    transfer.verifiedBytes(),
                    transfer.fileBytes(),
                    transfer.detail());
        }
    }

    /** Logs changes of this node's parent and children. */
    private static void logTreeChange(OverlayEvent event) {
        if (event instanceof OverlayEvent.ParentChanged e) {
            LOG.info(
                    "parent {} -> {} ({})",
                    e.from().orElse("none"),
                    e.to().orElse("none, this node is the root"),
                    e.cause());
        } else if (event instanceof OverlayEvent.Orphaned e) {
            LOG.info("lost parent {} ({}: {})", e.lostParent(), e.cause(), e.detail());
        } else if (event instanceof OverlayEvent.ChildAttached e) {
            LOG.info("child {} attached", e.child());
        } else if (event instanceof OverlayEvent.ChildDetached e) {
            LOG.info("child {} detached ({})", e.child(), e.reason());
        } else if (event instanceof OverlayEvent.ChildSuspected e) {
            LOG.info(e.suspected() ? "child {} is unresponsive" : "child {} recovered", e.child());
        }
    }

    /** Returns why the node fails its health check, with the details that the public check omits; empty if it passes. Blocks. */
    @Override
    public Optional<String> healthProblem() {
        try {
            return backend.health()
                    .thenCombine(
                            node.cluster(),
                            (health, cluster) -> health.ok()
                                    ? Optional.<String>empty()
                                    : Optional.of(String.join("; ", health.problems())
                                            + (cluster.detail().isEmpty() ? "" : "; " + cluster.detail())))
                    .toCompletableFuture()
                    .orTimeout(adminSettings.requestTimeout().toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        } catch (CompletionException | OverlayException e) {
            return Optional.of("it does not respond: " + e.getMessage());
        }
    }

    /** Returns the event loops of the links, the actors and the mirrors. Does not block. */
    @Override
    public List<Executor> eventLoops() {
        List<Executor> loops = new ArrayList<>(node.nonBlockingExecutors());
        MirrorServer running = mirror;
        if (running != null) {
            loops.addAll(running.eventLoops());
        }
        return loops;
    }

    /** Returns the group that the settings name. */
    public Group group() {
        return group;
    }

    @Override
    public String summary() {
        AdminServer running = admin;
        RemotePort port = remote;
        String addresses = node.settings().edge().isEdge() ? "edge" : "control " + node.controlAddress();
        return "node " + node.name() + " of group " + group.name() + ": " + addresses + ", data " + node.dataAddress()
                + (running == null
                        ? ""
                        : ", admin http://" + running.address().getHostString() + ":"
                                + running.address().getPort())
                + (port == null ? "" : ", remote " + port.url());
    }

    @Override
    public CompletionStage<Done> ended() {
        return ended;
    }

    /** Tells the group that this node may return soon, so that transfers still count it as a recipient. Call before {@link #close}. */
    public void announceStop() {
        group.unreachableMembers().announceStop();
    }

    @Override
    public void stop() {
        announceStop();
        close();
    }

    /**
     * Stops gracefully: hands over the children, closes the links and leaves the cluster. Blocks; the admin API is
     * served until the end.
     */
    @Override
    public void close() {
        if (mirror != null) {
            mirror.close();
        }
        node.close();
        ended.handle((done, _) -> done).toCompletableFuture().join();
    }
}

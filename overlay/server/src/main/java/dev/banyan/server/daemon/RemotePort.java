package dev.banyan.server.daemon;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.base.text.WarningBackoff;
import dev.banyan.overlay.base.threads.ListenerThreads;
import dev.banyan.overlay.deploy.DeploymentService;
import dev.banyan.overlay.net.actor.NodeActors;
import dev.banyan.overlay.net.security.NodeTls;
import dev.banyan.overlay.node.OverlayNode;
import dev.banyan.server.access.AccessDirectory;
import dev.banyan.server.access.AuditLog;
import dev.banyan.server.access.Authenticator;
import dev.banyan.server.access.IssuerKeys;
import dev.banyan.server.access.RemoteCertificates;
import dev.banyan.server.access.RemoteSettings;
import dev.banyan.server.access.RemoteTls;
import dev.banyan.server.admin.AdminSettings;
import dev.banyan.server.admin.registry.PushRegistry;
import dev.banyan.server.admin.routes.AdminServer;
import dev.banyan.server.admin.routes.RemoteGateway;
import dev.banyan.server.admin.upload.UploadLimits;
import dev.banyan.tree.config.Section;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the remote port, which offers the admin API to other machines over TLS. Binds it again whenever the node's ActorSystem is
 * replaced. This class is not loaded if the port is disabled. Thread-safe.
 */
final class RemotePort {
    private static final Logger LOG = LoggerFactory.getLogger(RemotePort.class);
    private static final Duration BIND_RETRY_DELAY = Duration.ofSeconds(1);
    private static final Duration CERTIFICATE_RELOAD_INTERVAL = Duration.ofSeconds(5);

    private final AdminSettings adminSettings;
    private final NodeAdmin backend;
    private final RemoteGateway gateway;

    // Guarded by this object.
    private final WarningBackoff warnings = new WarningBackoff();
    private boolean hasServed;

    private RemotePort(RemoteSettings settings, AdminSettings adminSettings, OverlayNode node, NodeAdmin backend)
            throws IOException {
        this.adminSettings = adminSettings;
        this.backend = backend;
        AccessDirectory directory =
                AccessDirectory.in(node.settings().stateDirectory().orElseThrow());
        NodeTls nodeTls = node.trust().tls().orElseThrow();
        RemoteTls tls = new RemoteTls(
                settings,
                directory,
                () -> new RemoteCertificates.NodeIdentity(
                        node.name(), nodeTls.signer(), nodeTls.trust().trusted()));
        PushRegistry registry = new PushRegistry(
                node.member(node.settings().mainGroup()).deploymentService().imageCommands(),
                node.settings().stateDirectory().orElseThrow().resolve(DeploymentService.REGISTRY_UPLOADS),
                node.storage().budget(),
                new UploadLimits(settings.uploadBytesMax()));
        var _ = node.ended().whenComplete((_, _) -> registry.close());
        this.gateway = new RemoteGateway(
                settings,
                tls,
                new Authenticator(
                        directory,
                        new IssuerKeys(
                                node.fetchResources()::origin,
                                node.fetchResources().clientPool(),
                                InstantSource.system()),
                        InstantSource.system()),
                new AuditLog(directory),
                NodeUploads.start(node, backend, new UploadLimits(settings.uploadBytesMax()), settings.addresses()),
                registry);
    }

    /** Checks, before the node joins its cluster, that certificates are configured and that the port is free. */
    static void checkPreconditions(RemoteSettings settings, OverlaySettings overlaySettings) {
        settings.requireCertificates(Section.at(overlaySettings.config(), "banyan"));
        AdminServer.requireFreeRemotePort(settings);
    }

    /**
     * Starts serving. Blocks.
     *
     * @throws OverlayException if the port cannot be bound or its certificate cannot be read
     */
    static RemotePort open(RemoteSettings settings, AdminSettings adminSettings, OverlayNode node, NodeAdmin backend) {
        try {
            RemotePort port = new RemotePort(settings, adminSettings, node, backend);
            node.followActorSystem(port::serve);
            return port;
        } catch (IOException e) {
            throw new OverlayException("the remote port cannot start: " + e.getMessage(), e);
        }
    }

    /** Binds the port and schedules certificate reloads. A failed first bind aborts start-up; a rebind is retried. */
    private synchronized void serve(ActorSystem<?> system) {
        if (system.getWhenTerminated().toCompletableFuture().isDone()) {
            return;
        }
        CompletionStage<AdminServer> started = AdminServer.startRemote(system, adminSettings, gateway, backend);
        try {
            started.toCompletableFuture()
                    .orTimeout(NodeActors.START_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        } catch (CompletionException e) {
            OverlayException failure = e.getCause() instanceof OverlayException known
                    ? known
                    : new OverlayException("the remote port cannot start: " + e.getCause(), e);
            if (!hasServed) {
                throw failure;
            }
            warnIfDue(failure.getMessage() + "; retrying");
            CompletableFuture.delayedExecutor(BIND_RETRY_DELAY.toMillis(), TimeUnit.MILLISECONDS, ListenerThreads.POOL)
                    .execute(() -> serve(system));
            return;
        }
        hasServed = true;
        system.scheduler()
                .scheduleWithFixedDelay(
                        CERTIFICATE_RELOAD_INTERVAL,
                        CERTIFICATE_RELOAD_INTERVAL,
                        this::reloadOrWarn,
                        system.dispatchers().lookup(DispatcherSelector.blocking()));
    }

    private void reloadOrWarn() {
        try {
            reloadCertificates();
        } catch (OverlayException e) {
            warnIfDue(String.valueOf(e.getMessage()));
        }
    }

    /** Loads certificates that have changed, or throws an {@link OverlayException}. Blocks. */
    void reloadCertificates() {
        try {
            gateway.tls().refresh();
        } catch (IOException e) {
            throw new OverlayException("the remote port keeps its previous certificate: " + e.getMessage(), e);
        }
    }

    private synchronized void warnIfDue(String message) {
        if (warnings.shouldLog(System.nanoTime())) {
            LOG.warn("{}", message);
        }
    }

    String url() {
        return "https://" + gateway.settings().addresses().getFirst();
    }
}

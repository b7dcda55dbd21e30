package dev.banyan.server.daemon;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.base.text.WarningBackoff;
import dev.banyan.overlay.deploy.DeploymentService;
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
import dev.banyan.server.admin.backend.AdminBackend;
import dev.banyan.server.admin.registry.PushRegistry;
import dev.banyan.server.admin.routes.AdminServer;
import dev.banyan.server.admin.routes.RemoteGateway;
import dev.banyan.server.admin.upload.UploadCommands;
import dev.banyan.server.admin.upload.UploadLimits;
import dev.banyan.server.admin.upload.UploadStore;
import dev.banyan.tree.config.Section;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the remote port, which offers the admin API to other machines over TLS. This class is not loaded if the port
 * is disabled. Thread-safe.
 */
final class RemotePort {
    private static final Logger LOG = LoggerFactory.getLogger(RemotePort.class);
    private static final Duration CERTIFICATE_RELOAD_INTERVAL = Duration.ofSeconds(5);
    private static final Duration EXPIRY_INTERVAL = Duration.ofSeconds(30);

    private final RemoteGateway gateway;
    private final UploadStore uploads;

    /** Used by one certificate reload at a time. */
    private final WarningBackoff warnings = new WarningBackoff();

    private RemotePort(RemoteSettings settings, OverlayNode node, AdminBackend backend) throws IOException {
        Path state = node.settings().stateDirectory().orElseThrow();
        AccessDirectory directory = AccessDirectory.in(state);
        NodeTls nodeTls = node.trust().tls().orElseThrow();
        RemoteTls tls = new RemoteTls(
                settings,
                directory,
                () -> new RemoteCertificates.NodeIdentity(
                        node.name(), nodeTls.signer(), nodeTls.trust().trusted()));
        UploadLimits limits = new UploadLimits(settings.uploadBytesMax());
        PushRegistry registry = new PushRegistry(
                backend.group().deploymentService().imageCommands(),
                state.resolve(DeploymentService.REGISTRY_UPLOADS),
                node.storage().budget(),
                limits);
        this.uploads = new UploadStore(state, limits, node.storage().budget(), System::nanoTime);
        var _ = node.ended().whenComplete((_, _) -> registry.close());
        var _ = node.ended().whenComplete((_, _) -> uploads.close());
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
                new UploadCommands(uploads, backend, settings),
                registry);
    }

    /** Checks, before the node joins its cluster, that certificates are configured and that the port is free. */
    static void checkPreconditions(RemoteSettings settings, OverlaySettings overlaySettings) {
        settings.requireCertificates(Section.at(overlaySettings.config(), "banyan"));
        AdminServer.requireFreeRemotePort(settings);
    }

    /**
     * Starts serving, and schedules certificate reloads and the expiry of uploads. Blocks.
     *
     * @throws OverlayException if the port cannot be bound or its certificate cannot be read
     */
    static RemotePort open(
            RemoteSettings settings, AdminSettings adminSettings, OverlayNode node, AdminBackend backend) {
        try {
            RemotePort port = new RemotePort(settings, node, backend);
            AdminServer.startRemote(node.system(), adminSettings, port.gateway, backend);
            repeat(node.system(), CERTIFICATE_RELOAD_INTERVAL, port::reloadOrWarn);
            repeat(node.system(), EXPIRY_INTERVAL, port.uploads::removeExpired);
            repeat(node.system(), EXPIRY_INTERVAL, port.gateway.registry()::deleteExpired);
            return port;
        } catch (IOException e) {
            throw new OverlayException("the remote port cannot start: " + e.getMessage(), e);
        }
    }

    /** Runs a blocking task at an interval until the node ends. The task must not throw, or it is never run again. */
    private static void repeat(ActorSystem<?> system, Duration interval, Runnable task) {
        system.scheduler()
                .scheduleWithFixedDelay(
                        interval, interval, task, system.dispatchers().lookup(DispatcherSelector.blocking()));
    }

    private void reloadOrWarn() {
        try {
            reloadCertificates();
        } catch (OverlayException e) {
            if (warnings.shouldLog(System.nanoTime())) {
                LOG.warn("{}", e.getMessage());
            }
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

    String url() {
        return "https://" + gateway.settings().addresses().getFirst();
    }
}

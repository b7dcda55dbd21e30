package dev.banyan.overlay.node;

import dev.banyan.overlay.ClusterView;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.group.enrol.EnrolResponse;
import dev.banyan.overlay.group.enrol.IssuerLocation;
import dev.banyan.overlay.group.enrol.Renewal;
import dev.banyan.overlay.group.mail.MailService;
import dev.banyan.overlay.group.membership.SeedLookup;
import dev.banyan.overlay.group.membership.core.CoreCluster;
import dev.banyan.overlay.group.records.RecordFiles;
import dev.banyan.overlay.group.records.RecordService;
import dev.banyan.overlay.group.records.RecordVisits;
import dev.banyan.overlay.group.records.RevocationPaths;
import dev.banyan.overlay.group.records.RevocationSweep.Target;
import dev.banyan.overlay.group.records.core.DurableRecord;
import dev.banyan.overlay.group.records.core.RecordId;
import dev.banyan.overlay.group.records.core.RecordStamp;
import dev.banyan.overlay.net.link.EnrolmentPort;
import dev.banyan.overlay.net.link.LinkService;
import dev.banyan.overlay.net.security.NodeTls;
import dev.banyan.overlay.net.security.Revocation;
import dev.banyan.overlay.node.config.NodeSettings;
import dev.banyan.overlay.node.control.StateDirectory;
import dev.banyan.overlay.node.member.GroupMember;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Owns a node's durable records ({@link RecordService}), such as revocations, and the components that use them:
 * {@link CertificateRenewal}, {@link RecordExchange} and {@link Revocations}. Runs their periodic maintenance. Thread-safe.
 */
public final class NodeTrust {
    /**
     * @param linkAddress empty if the node only dials out
     * @param groups a live view of the node's groups
     */
    record Wiring(
            NodeSettings settings,
            Optional<NodeCredentials> credentials,
            Optional<StateDirectory> state,
            LinkService links,
            String linkAddress,
            Optional<CoreCluster> cluster,
            Supplier<CompletionStage<ClusterView>> view,
            SeedLookup seeds,
            Collection<GroupMember> groups) {
        Optional<NodeTls> tls() {
            return credentials.map(NodeCredentials::tls);
        }

        List<CoreCluster.Core> cores() {
            return cluster.map(CoreCluster::cores).orElse(List.of());
        }

        Stream<RevocationPaths> revocationPaths() {
            return groups.stream()
                    .map(group -> new RevocationPaths(
                            settings.name(),
                            group.memberIds(),
                            group::publicLinkAddressOf,
                            group.natSiteMembers(),
                            member -> group.connectivityOf(member).metered()));
        }
    }

    private final Wiring wiring;
    private final String self;
    private final RecordService records;
    private final RecordExchange exchange;
    private final CertificateRenewal renewal;
    private final Revocations revocations;

    /** The latest run of {@link #maintain(NodeCredentials)}; guarded by this object. */
    private CompletableFuture<Void> maintenanceRun = CompletableFuture.completedFuture(null);

    private volatile Runnable issuerMaintenance = () -> {};
    private volatile List<X509Certificate> knownAuthorities;
    private volatile boolean stopped;

    /** @param stored the result of {@link RecordService#load} */
    NodeTrust(Wiring wiring, List<DurableRecord> stored) {
        NodeSettings settings = wiring.settings();
        this.wiring = wiring;
        this.self = settings.name();
        this.records = new RecordService(
                self, wiring.tls(), settings.stateDirectory().map(RecordFiles::in), stored, wiring.links());
        RecordVisits visits = new RecordVisits(wiring.links());
        this.exchange = new RecordExchange(wiring, visits);
        this.renewal = new CertificateRenewal(wiring);
        this.revocations = new Revocations(wiring, records, visits, exchange);
        this.knownAuthorities = wiring.tls().map(own -> own.trust().trusted()).orElse(List.of());
        records.start(new RecordListener());
    }

    public RecordService records() {
        return records;
    }

    public Revocations revocations() {
        return revocations;
    }

    RecordExchange exchange() {
        return exchange;
    }

    /** Verifies and adds the CA-signed records that a CLI command has written to the node's directory. Blocks. */
    public void importRecords() {
        try {
            records.importFiles();
        } catch (IOException e) {
            throw new OverlayException("node " + self + " cannot read its records: " + e, e);
        }
    }

    /** The latest record in which a CA announces the {@link IssuerLocation}. */
    public CompletableFuture<Optional<DurableRecord>> issuerRecord() {
        return records.query(
                table -> table.winner(IssuerLocation.RECORD_KEY, author -> author.startsWith(RecordId.CA_PREFIX)));
    }

    /** The node's TLS state; empty if it has no certificates. */
    public Optional<NodeTls> tls() {
        return wiring.tls();
    }

    /** Returns a message if this node's certificate is known to be revoked, or a peer has refused it as revoked. */
    Optional<String> revocationMessage() {
        return tls().flatMap(own -> own.trust().revocationsCovering(own.signer().certificate()).stream()
                        .findFirst())
                .map(revocation -> "the certificate of this node was revoked at "
                        + revocation.at().truncatedTo(ChronoUnit.SECONDS))
                .or(wiring.links()::revocationNotice);
    }

    /** The state of certificate renewal; empty if the node knows no issuer. */
    Optional<Renewal.Status> renewalStatus() {
        return renewal.status();
    }

    /**
     * Makes this node the certificate issuer of its cluster.
     *
     * @param localIssuer handles this node's own certificate requests, and may block
     * @param nodes the enrolled nodes, all of which a revocation must reach, regardless of their groups
     * @param maintenance runs periodically, and may block
     */
    public void becomeIssuer(
            EnrolmentPort port,
            Function<byte[], EnrolResponse> localIssuer,
            Supplier<List<Target>> nodes,
            Runnable maintenance) {
        issuerMaintenance = maintenance;
        revocations.setEnrolledNodes(nodes);
        renewal.useLocalIssuer(localIssuer);
        wiring.links().attach(port);
    }

    /** Reconciles records with the node at a link address, in the background. */
    public void reconcileWith(String address) {
        exchange.visit(address);
    }

    /** Starts a maintenance run, and keeps an edge node's standby links open. Call periodically; does not block. */
    void maintain(Executor blockingExecutor, MailService mail) {
        if (wiring.settings().edge().isEdge() && !stopped) {
            // Run as a separate task, so that this is not delayed by a renewal that waits for an unreachable issuer.
            blockingExecutor.execute(() -> mail.keepOpen(exchange.standbyAddresses()));
        }
        wiring.credentials().ifPresent(credentials -> startMaintenance(credentials, blockingExecutor));
    }

    /** One run: renews and reloads certificates, does the issuer's work and pulls records, as due. Blocks. */
    private void maintain(NodeCredentials credentials) {
        renewal.renewIfDue(credentials);
        if (stopped) {
            return;
        }
        credentials.watch().poll();
        List<X509Certificate> authorities = credentials.tls().trust().trusted();
        if (!authorities.equals(knownAuthorities)) {
            knownAuthorities = authorities;
            records.trustChanged();
            exchange.pullSoon();
        }
        issuerMaintenance.run();
        exchange.maintain();
    }

    private synchronized void startMaintenance(NodeCredentials credentials, Executor blockingExecutor) {
        if (stopped || !maintenanceRun.isDone()) {
            return;
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        blockingExecutor.execute(() -> {
            try {
                maintain(credentials);
            } finally {
                done.complete(null);
            }
        });
        maintenanceRun = done;
    }

    /** Prevents further maintenance. Completes when the current run, which may write to the state directory, has ended. */
    synchronized CompletableFuture<Void> stopMaintenance() {
        stopped = true;
        renewal.stop();
        return maintenanceRun;
    }

    /** Stops the record service. If maintenance has started, call {@link #stopMaintenance} first. */
    void stop() {
        records.stop();
    }

    private final class RecordListener implements RecordService.Listener {
        @Override
        public void revoked(DurableRecord record, Revocation revocation, boolean cutsTree) {
            revocations.deliverIfResponsible(record, revocation, cutsTree);
            exchange.confirmIfUndialable();
        }

        @Override
        public void savedAfterFailure() {
            exchange.confirmIfUndialable();
        }

        @Override
        public void stored(DurableRecord record) {
            if (record.id().isAuthoredByCa() && record.id().key().equals(IssuerLocation.RECORD_KEY)) {
                var _ = issuerRecord().thenAccept(winner -> winner.ifPresent(renewal::issuerAnnounced));
            }
        }

        @Override
        public void peerHolds(String peer, Predicate<RecordStamp> holdsRecord) {
            revocations.recordConfirmations(peer, holdsRecord);
        }
    }
}

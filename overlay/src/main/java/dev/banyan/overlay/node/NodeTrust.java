package dev.banyan.overlay.node;

import com.typesafe.config.ConfigException;
import dev.banyan.overlay.ClusterView;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.enrol.Declaration;
import dev.banyan.overlay.enrol.EnrolResponse;
import dev.banyan.overlay.enrol.IssuerLocation;
import dev.banyan.overlay.enrol.Renewal;
import dev.banyan.overlay.link.EnrolmentPort;
import dev.banyan.overlay.link.LinkService;
import dev.banyan.overlay.link.OfferedLink;
import dev.banyan.overlay.mail.MailService;
import dev.banyan.overlay.member.GroupMember;
import dev.banyan.overlay.membership.core.CoreCluster;
import dev.banyan.overlay.node.config.NodeSettings;
import dev.banyan.overlay.node.control.StateDirectory;
import dev.banyan.overlay.records.RecordFiles;
import dev.banyan.overlay.records.RecordService;
import dev.banyan.overlay.records.RecordSignatures;
import dev.banyan.overlay.records.RecordVisits;
import dev.banyan.overlay.records.RevocationPaths;
import dev.banyan.overlay.records.RevocationSweep;
import dev.banyan.overlay.records.RevocationSweep.Target;
import dev.banyan.overlay.records.core.DurableRecord;
import dev.banyan.overlay.records.core.RecordId;
import dev.banyan.overlay.records.core.RecordStamp;
import dev.banyan.overlay.security.NodeTls;
import dev.banyan.overlay.security.Proof;
import dev.banyan.overlay.security.Revocation;
import dev.banyan.tree.protocol.NodeId;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a node's certificate and durable records up to date, and spreads revocations. Thread-safe. */
public final class NodeTrust {
    /**
     * The node's resources.
     *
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
            Collection<GroupMember> groups) {}

    /**
     * How far a revocation has spread.
     *
     * @param unsupported running nodes of earlier releases, which cannot enforce it
     */
    public record Spread(Revocation revocation, RevocationSweep.Progress progress, List<String> unsupported) {
        private Spread withUnconfirmed(String name) {
            return new Spread(revocation, progress.withUnconfirmed(name), unsupported);
        }
    }

    private static final Logger LOG = LoggerFactory.getLogger(NodeTrust.class);

    /** For a node that all {@link RevocationPaths} have missed. Each pull costs a core node one handshake. */
    private static final Duration PULL_EVERY = Duration.ofMinutes(5);

    private static final int CATCH_UP_PEERS_MAX = 4;
    private static final int SWEEPS_MAX = 32;
    private static final int CONFIRMATION_PEERS_MAX = 16;

    private final Wiring wiring;
    private final String self;
    private final RecordService records;
    private final RecordVisits visits;
    private final Optional<Renewal> renewal;
    private final Declaration declaration;

    /** The latest run of {@link #maintain(NodeCredentials)}; guarded by this object. */
    private CompletableFuture<Void> maintained = CompletableFuture.completedFuture(null);

    /** By the digest of the record, oldest first; guarded by itself. */
    private final Map<String, RevocationSweep> sweeps = new LinkedHashMap<>();

    private volatile Supplier<List<Target>> enrolled = List::of;
    private volatile Runnable issuerMaintenance = () -> {};
    private volatile List<X509Certificate> knownAuthorities;
    private volatile List<String> knownCores;
    private volatile long pullNanos = nextPullNanos();
    private volatile boolean stopped;

    /** @param stored the result of {@link RecordService#load} */
    NodeTrust(Wiring wiring, List<DurableRecord> stored) {
        NodeSettings settings = wiring.settings();
        this.wiring = wiring;
        this.self = settings.name();
        this.records = new RecordService(
                self,
                wiring.credentials().map(NodeCredentials::tls),
                settings.stateDirectory().map(RecordFiles::in),
                stored,
                wiring.links());
        this.visits = new RecordVisits(wiring.links());
        this.renewal = wiring.credentials().flatMap(NodeCredentials::renewal);
        this.declaration = Declaration.of(
                wiring.linkAddress(),
                settings.hook().from(),
                settings.sources().from(),
                settings.deploy().from());
        this.knownCores = wiring.state().map(StateDirectory::cores).orElse(List.of());
        this.knownAuthorities =
                wiring.credentials().map(own -> own.tls().trust().trusted()).orElse(List.of());
        records.start(new Events());
    }

    private static long nextPullNanos() {
        return System.nanoTime() + ThreadLocalRandom.current().nextLong(PULL_EVERY.toNanos() / 2, PULL_EVERY.toNanos());
    }

    /** The node's durable records. */
    public RecordService records() {
        return records;
    }

    /** See {@link RecordService#importFiles}. */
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
                table -> table.winner(IssuerLocation.RECORD_KEY, author -> author.startsWith(RecordId.AUTHORITY)));
    }

    /** The node's TLS; empty without certificates. */
    public Optional<NodeTls> tls() {
        return wiring.credentials().map(NodeCredentials::tls);
    }

    /** Why other nodes refuse this one as revoked, if they do. */
    Optional<String> refusal() {
        return tls().flatMap(own -> own.trust().covering(own.signer().certificate()).stream()
                        .findFirst())
                .map(revocation -> "the certificate of this node was revoked at "
                        + revocation.at().truncatedTo(ChronoUnit.SECONDS))
                .or(wiring.links()::revocationNotice);
    }

    /** The state of renewal; empty if the node knows no issuer. */
    Optional<Renewal.Status> renewalStatus() {
        return renewal.flatMap(own -> own.status(tls().orElseThrow().signer().certificate()));
    }

    /**
     * Makes this node the issuer.
     *
     * @param own handles the node's own requests, and may block
     * @param nodes the enrolled nodes, which revocations must reach in whichever groups they are
     * @param maintenance runs periodically, and may block
     */
    public void serve(
            EnrolmentPort port,
            Function<byte[], EnrolResponse> own,
            Supplier<List<Target>> nodes,
            Runnable maintenance) {
        issuerMaintenance = maintenance;
        enrolled = nodes;
        renewal.ifPresent(known -> known.useLocal(own));
        wiring.links().attach(port);
    }

    /** Reconciles records with the node at a link address, in the background. */
    public void visit(String address) {
        if (!address.equals(wiring.linkAddress())) {
            var unused = visits.visit(address);
        }
    }

    void offered(OfferedLink visit) {
        visits.offered(visit);
    }

    /** Learns the revocations that were issued while the node was down. Call before it joins a group. Blocks for at most one handshake timeout. */
    void catchUp() {
        if (wiring.credentials().isEmpty()) {
            return;
        }
        visitAnchors()
                .completeOnTimeout(
                        false, wiring.settings().link().handshakeTimeout().toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    /** Completes with whether any has responded. */
    private CompletableFuture<Boolean> visitAnchors() {
        return anchors().stream()
                .limit(CATCH_UP_PEERS_MAX)
                .map(address -> visits.visit(address)
                        .thenApply(outcome -> outcome.peer().isPresent()))
                .reduce(
                        CompletableFuture.completedFuture(false),
                        (one, other) -> one.thenCombine(other, Boolean::logicalOr));
    }

    private Stream<RevocationPaths> paths() {
        return wiring.groups().stream()
                .map(group -> new RevocationPaths(self, group.memberIds(), group::linkAddressOf));
    }

    /** The link addresses of the issuer and of core nodes. */
    private List<String> anchors() {
        return Stream.of(
                        renewal.flatMap(Renewal::issuer)
                                .map(IssuerLocation::addresses)
                                .orElse(List.of()),
                        knownCores,
                        wiring.settings().edge().seeds())
                .flatMap(List::stream)
                .filter(address -> !address.equals(wiring.linkAddress()))
                .distinct()
                .toList();
    }

    /** Reloads changed certificates, renews them, and pulls records, as far as each is due. Call periodically; does not block. */
    void maintain(Executor blocking, MailService mail) {
        if (wiring.settings().edge().isEdge() && !stopped) {
            // A task of its own, because a renewal waits for an issuer that may be down.
            blocking.execute(() -> mail.keepOpen(
                    paths().flatMap(group -> group.standby(!wiring.linkAddress().isEmpty(), anchors()).stream())
                            .collect(Collectors.toSet())));
        }
        wiring.credentials().ifPresent(own -> startMaintenance(own, blocking));
    }

    private void maintain(NodeCredentials own) {
        if (renewal.isPresent()
                && renewal.get().poll(own.tls().signer(), own.watch().files(), declaration)) {
            try {
                own.watch().reload();
            } catch (ConfigException e) {
                LOG.error("node {} cannot use its renewed certificate: {}", self, e.getMessage());
            }
        }
        if (stopped) {
            return;
        }
        own.watch().look();
        List<X509Certificate> authorities = own.tls().trust().trusted();
        if (!authorities.equals(knownAuthorities)) {
            knownAuthorities = authorities;
            records.trustChanged();
            pullNanos = System.nanoTime();
        }
        issuerMaintenance.run();
        rememberCores();
        if (System.nanoTime() - pullNanos >= 0) {
            pullNanos = nextPullNanos();
            List<String> anchors = anchors();
            if (!anchors.isEmpty()) {
                var unused =
                        visits.visit(anchors.get(ThreadLocalRandom.current().nextInt(anchors.size())));
            }
        }
    }

    private synchronized void startMaintenance(NodeCredentials own, Executor blocking) {
        if (stopped || !maintained.isDone()) {
            return;
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        blocking.execute(() -> {
            try {
                maintain(own);
            } finally {
                done.complete(null);
            }
        });
        maintained = done;
    }

    /** Starts no further maintenance. Completes when a running one, which may write to the state directory, has ended. */
    synchronized CompletableFuture<Void> stopMaintenance() {
        stopped = true;
        renewal.ifPresent(Renewal::stop);
        return maintained;
    }

    private void rememberCores() {
        List<String> others = cores().stream()
                .filter(core -> !core.name().equals(self))
                .map(CoreCluster.Core::linkAddress)
                .toList();
        if (!others.isEmpty() && !others.equals(knownCores)) {
            knownCores = others;
            wiring.state().ifPresent(directory -> directory.rememberCores(others));
        }
    }

    private List<CoreCluster.Core> cores() {
        return wiring.cluster().map(CoreCluster::cores).orElse(List.of());
    }

    /**
     * Stores and enforces a signed revocation, and takes it to all known nodes that have not confirmed it. Call it repeatedly to follow the progress.
     *
     * @return fails with an {@link OverlayException} if the record is not a revocation by a trusted CA
     */
    public CompletionStage<Spread> revoke(DurableRecord record) {
        Revocation revocation = RecordSignatures.revocationIn(record).orElse(null);
        if (revocation == null || revocation.name().equalsIgnoreCase(self)) {
            return CompletableFuture.failedStage(new OverlayException(
                    revocation == null
                            ? "the record is not a revocation"
                            : "node " + self + " cannot revoke itself; run the command on another node"));
        }
        RevocationSweep sweep = sweepOf(record);
        boolean isNew = tls().filter(
                        own -> !own.trust().revocationsOf(revocation.name()).contains(revocation))
                .isPresent();
        CompletableFuture<Boolean> submitted = records.submit(record);
        // The service runs requests in order, so this one sees the result of the write.
        CompletableFuture<Boolean> unsaved = records.isUnsaved(record.id());
        CompletableFuture<Spread> spread = submitted.thenCombine(wiring.view().get(), (valid, cluster) -> {
            if (!valid) {
                throw new OverlayException("the revocation is not signed by a CA in banyan.security.trusted of node "
                        + self + "; use the cluster's CA");
            }
            if (isNew && wiring.settings().edge().isEdge()) {
                // An edge node's targets lack the core nodes outside its groups.
                var unused = visitAnchors();
            }
            return new Spread(
                    revocation, sweep.advance(targets(revocation), visits::visit), unsupported(cluster, revocation));
        });
        return spread.thenCombine(unsaved, (others, failed) -> failed ? others.withUnconfirmed(self) : others);
    }

    private RevocationSweep sweepOf(DurableRecord record) {
        synchronized (sweeps) {
            RevocationSweep sweep =
                    sweeps.computeIfAbsent(record.stamp().digest(), digest -> new RevocationSweep(record.stamp()));
            if (sweeps.size() > SWEEPS_MAX) {
                sweeps.remove(sweeps.keySet().iterator().next());
            }
            return sweep;
        }
    }

    private Collection<Target> targets(Revocation revocation) {
        Map<String, Target> targets = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        enrolled.get().forEach(node -> targets.put(node.name(), node));
        cores().forEach(core ->
                targets.put(core.name(), new Target(core.name(), Optional.of(core.linkAddress()), false)));
        for (GroupMember group : wiring.groups()) {
            for (NodeId member : group.memberIds()) {
                Optional<String> address = member.isDialable()
                        ? group.linkAddressOf(member)
                                .or(() -> Optional.ofNullable(targets.get(member.name()))
                                        .flatMap(Target::address))
                        : Optional.empty();
                targets.put(member.name(), new Target(member.name(), address, true));
            }
        }
        targets.remove(self);
        targets.remove(revocation.name());
        // Members that were revoked earlier stay in the member list for a minute.
        targets.values().removeIf(target -> isRevoked(target.name()));
        return targets.values();
    }

    private boolean isRevoked(String name) {
        return tls().orElseThrow().trust().revocationsOf(name).stream()
                        .anyMatch(revocation -> !revocation.replaced() && !hasRestartedSince(name, revocation.at()))
                && enrolled.get().stream().noneMatch(node -> node.name().equalsIgnoreCase(name));
    }

    private boolean hasRestartedSince(String name, Instant time) {
        return wiring.groups().stream()
                .flatMap(group -> group.memberIds().stream())
                .anyMatch(member -> member.name().equalsIgnoreCase(name) && member.incarnation() > time.toEpochMilli());
    }

    /** A core node of this release tells the others its link address. */
    private List<String> unsupported(ClusterView cluster, Revocation revocation) {
        Set<String> current = cores().stream().map(CoreCluster.Core::name).collect(Collectors.toSet());
        return cluster.members().stream()
                .filter(member -> member.reachable() && !current.contains(member.name()))
                .map(member -> member.name().isEmpty() ? member.address() : member.name())
                .filter(name -> !name.equals(self) && !name.equalsIgnoreCase(revocation.name()) && !isRevoked(name))
                .toList();
    }

    /** Call after {@link #stopMaintenance}. */
    void stop() {
        records.stop();
    }

    private final class Events implements RecordService.Listener {
        @Override
        public void revoked(DurableRecord record, Revocation revocation, boolean cutsTree) {
            // A root has no parent that could take the revocation past it.
            if (cutsTree || paths().anyMatch(group -> isMember(revocation, group) && group.isSentinel())) {
                sweepOf(record).advance(targets(revocation), visits::visit);
            }
            confirmIfUndialable();
        }

        @Override
        public void savedAfterFailure() {
            confirmIfUndialable();
        }

        /** No node can dial this one for its confirmation, so it visits others. */
        private void confirmIfUndialable() {
            if (wiring.linkAddress().isEmpty()) {
                var unused = visitAnchors().thenAccept(responded -> {
                    if (!responded) {
                        paths().flatMap(RevocationPaths::peers)
                                .distinct()
                                .limit(CONFIRMATION_PEERS_MAX)
                                .forEach(NodeTrust.this::visit);
                    }
                });
            }
        }

        /** Excludes replacements, which can occur for a whole fleet at once. */
        private static boolean isMember(Revocation revocation, RevocationPaths group) {
            return !revocation.replaced()
                    && group.members().stream().anyMatch(member -> member.name().equalsIgnoreCase(revocation.name()));
        }

        @Override
        public void stored(DurableRecord record) {
            if (record.id().isOfAuthority() && record.id().key().equals(IssuerLocation.RECORD_KEY)) {
                var unused = issuerRecord().thenAccept(winner -> winner.ifPresent(this::announced));
            }
        }

        private void announced(DurableRecord record) {
            renewal.ifPresent(own -> own.announced(
                    IssuerLocation.decode(record.body()),
                    Proof.decode(record.proof()).signer(),
                    tls().orElseThrow().signer().certificate()));
        }

        @Override
        public void held(String peer, Predicate<RecordStamp> which) {
            synchronized (sweeps) {
                sweeps.values().forEach(sweep -> sweep.held(peer, which));
            }
        }
    }
}

package dev.banyan.server.identity.issuer;

import com.typesafe.config.Config;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.group.enrol.Declaration;
import dev.banyan.overlay.group.enrol.EnrolException;
import dev.banyan.overlay.group.enrol.EnrolResponse;
import dev.banyan.overlay.group.enrol.Enrolment;
import dev.banyan.overlay.group.enrol.IdentityDirectory;
import dev.banyan.overlay.group.enrol.IssuerClient;
import dev.banyan.overlay.group.enrol.IssuerLocation;
import dev.banyan.overlay.group.enrol.KeyReplacement;
import dev.banyan.overlay.group.records.Endorsements;
import dev.banyan.overlay.group.records.RecordSignatures;
import dev.banyan.overlay.group.records.RevocationSweep;
import dev.banyan.overlay.group.records.core.DurableRecord;
import dev.banyan.overlay.group.records.core.RecordTable;
import dev.banyan.overlay.net.link.DataAddress;
import dev.banyan.overlay.net.link.EnrolmentPort;
import dev.banyan.overlay.net.link.Hosts;
import dev.banyan.overlay.net.security.CertificateNames;
import dev.banyan.overlay.net.security.Expiry;
import dev.banyan.overlay.net.security.NodeTls;
import dev.banyan.overlay.net.security.PeerTrust;
import dev.banyan.overlay.net.security.Revocation;
import dev.banyan.overlay.net.security.SecuritySettings;
import dev.banyan.overlay.net.security.Signer;
import dev.banyan.overlay.node.OverlayNode;
import dev.banyan.overlay.node.member.GroupMember;
import dev.banyan.server.identity.kubernetes.ApiServerClient;
import dev.banyan.server.identity.kubernetes.PodIdentity;
import dev.banyan.tree.config.Section;
import io.netty.handler.ssl.SslContext;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the certificate {@link Issuer} on a node's link port, with one thread that exits when idle. Thread-safe. */
public final class IssuerService implements EnrolmentPort, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(IssuerService.class);

    /** A longer queue would be useless: clients would time out before their requests were handled. */
    private static final int QUEUED_MAX = 128;

    /** The longest wait for the node's records after start-up, and the idle time after which the thread exits. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** The delay before the first {@link #cutOffExpired}, so that the issuer has received the records that were written while it was down. */
    private static final Duration FIRST_CUTOFF_DELAY = Duration.ofHours(1);

    private static final Duration CUTOFF_INTERVAL = Duration.ofDays(1);

    private final IssuerDirectory directory;
    private final SslContext context;
    private final ThreadPoolExecutor executor;

    /** Null until the node has started. */
    private volatile @Nullable Issuer issuer;

    // Guarded by this object.
    private @Nullable NodeHost nodeHost;
    private long cutoffDueNanos = System.nanoTime() + FIRST_CUTOFF_DELAY.toNanos();
    private String lastRecordsDigest = "";
    private String lastCaAuthor = "";
    private String lastProblem = "";

    private IssuerService(IssuerDirectory directory) throws IOException {
        this.directory = directory;
        this.context = NodeTls.serverOnly(directory.key());
        this.executor = new ThreadPoolExecutor(
                1,
                1,
                TIMEOUT.toSeconds(),
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(QUEUED_MAX),
                new DefaultThreadFactory("banyan-issuer", true));
        executor.allowCoreThreadTimeOut(true);
    }

    /**
     * Reads the issuer's key, if the node's state directory has an issuer. Until {@link #start} is called, clients are
     * told to retry. Blocks.
     *
     * @throws OverlayException if the key cannot be used
     */
    public static Optional<IssuerService> open(Optional<Path> stateDirectory) {
        return stateDirectory
                .map(IssuerDirectory::in)
                .filter(IssuerDirectory::exists)
                .map(directory -> {
                    try {
                        return new IssuerService(directory);
                    } catch (IOException e) {
                        throw failure(directory, e);
                    }
                });
    }

    /**
     * Announces the issuer and starts to handle requests. Blocks.
     *
     * @param startTimeout longest wait for each access to the node's records during this call
     * @throws OverlayException if it cannot start
     */
    public synchronized void start(
            OverlayNode node, GroupMember group, IssuerSettings settings, Duration startTimeout) {
        try {
            if (node.trust().tls().isEmpty() || node.settings().edge().isEdge()) {
                throw new IOException("it must be a core node with certificates");
            }
            NodeHost host = new NodeHost(node, group, TIMEOUT);
            Issuer started = new Issuer(directory, settings, host, InstantSource.system());
            Signer authority = directory.ca().read().signer();
            NodeHost startupHost = new NodeHost(node, group, startTimeout);
            publishMissingRecords(
                    startupHost, authority, directory.ca().revocations().load());
            boolean isLocationPublished = publishLocation(startupHost, authority);

            lastCaAuthor = RecordSignatures.authorOf(authority.certificate());
            nodeHost = host;
            issuer = started;
            node.trust()
                    .becomeIssuer(
                            this,
                            request -> started.handle("this node", request),
                            () -> revocationTargets(started),
                            this::maintain);
            if (isLocationPublished) {
                // Contact all enrolled nodes: those of other groups would otherwise keep the issuer's old address.
                revocationTargets(started).forEach(target -> target.address().ifPresent(node.trust()::reconcileWith));
            }

            LOG.info(
                    "node {} is the issuer, with {} enrolled nodes",
                    node.name(),
                    started.activeNodes().size());
        } catch (IOException e) {
            throw failure(directory, e);
        }
    }

    private static OverlayException failure(IssuerDirectory directory, IOException cause) {
        return new OverlayException("cannot run the issuer in " + directory.path() + ": " + cause.getMessage(), cause);
    }

    /**
     * Keeps a clone of the issuer from starting at a newly detected address, where it would attract all renewals. Call before the link port opens.
     * Blocks.
     *
     * @throws OverlayException if the original responds at its last known address
     */
    public void refuseClone() {
        IdentityDirectory identity =
                IdentityDirectory.in(Objects.requireNonNull(directory.path().getParent()));
        try {
            if (identity.address()
                    .filter(address -> address.detected() && Hosts.isUnassignedAddress(address.host()))
                    .isEmpty()) {
                return;
            }
            List<String> elsewhere = identity.issuer().stream()
                    .flatMap(last -> last.addresses().stream())
                    .filter(address ->
                            Hosts.isUnassignedAddress(DataAddress.parse(address).getHostString()))
                    .toList();
            if (!elsewhere.isEmpty()) {
                new IssuerClient(directory.locationAt(elsewhere)).probe();
                throw new IOException(
                        "the same issuer is running at " + String.join(", ", elsewhere)
                                + "; stop it, or if this machine is a clone, delete that directory here and run 'banyan node reset'");
            }
        } catch (EnrolException e) {
            LOG.info("no other issuer responds at the last known address; if that has changed, create new join tokens");
        } catch (IOException e) {
            throw failure(directory, e);
        }
    }

    /** Renews the issuer node's certificate if it has expired or soon will. Call before the node starts. Blocks. */
    public static void renewIfExpiring(Config config, IssuerSettings settings) {
        Section banyan = Section.at(config, "banyan");
        IssuerDirectory directory = banyan.optionalPath("state-directory")
                .map(IssuerDirectory::in)
                .filter(IssuerDirectory::exists)
                .orElse(null);
        SecuritySettings.Files files =
                SecuritySettings.from(banyan.section("security")).credentials().orElse(null);
        if (directory == null
                || files == null
                || !Expiry.of(banyan.section("security"))
                        .orElseThrow()
                        .at()
                        .isBefore(Instant.now().plus(Enrolment.STARTUP_MARGIN))) {
            return;
        }
        try {
            KeyReplacement replacement = KeyReplacement.begin(files);
            List<X509Certificate> chain = directory.issueToSelf(
                    banyan.text("name"),
                    replacement.requestedKey(),
                    Declaration.of("", banyan),
                    settings.certificateLifetime(),
                    Instant.now());
            replacement.finish(chain);
        } catch (IOException e) {
            throw new OverlayException("the issuer cannot renew its own expired certificate: " + e.getMessage(), e);
        }
    }

    /**
     * Does the periodic work. If the CA has changed, publishes the issuer's location again. If the CA or the durable
     * records have changed, deletes the tokens of revoked nodes, extends revocations and signs missing {@link
     * Endorsements}. Also runs {@link #cutOffExpired} daily. A failure is logged once; the next call retries. Blocks.
     */
    public synchronized void maintain() {
        NodeHost host = nodeHost;
        if (host == null || host.node().isStopped()) {
            return;
        }
        try {
            Signer authority = directory.ca().read().signer();
            String author = RecordSignatures.authorOf(authority.certificate());
            String digest = host.await(host.node().trust().records().query(RecordTable::digest));
            if (!author.equals(lastCaAuthor)) {
                publishLocation(host, authority);
            }
            if (!author.equals(lastCaAuthor) || !digest.equals(lastRecordsDigest)) {
                Issuer started = Objects.requireNonNull(issuer);
                started.deleteTokensOfRevoked();
                started.extendRevocations();
                publishMissingRecords(host, authority, List.of());
            }
            if (System.nanoTime() - cutoffDueNanos >= 0) {
                cutOffExpired(host, authority);
            }
            lastCaAuthor = author;
            lastRecordsDigest = digest;
            lastProblem = "";
        } catch (IOException e) {
            if (!lastProblem.equals(e.getMessage())) {
                lastProblem = String.valueOf(e.getMessage());
                LOG.warn(
                        "the issuer cannot sign records with the CA in {}, and keeps trying: {}",
                        directory.path(),
                        lastProblem);
            }
        }
    }

    /**
     * Endorses the known records that were signed with certificates that have since expired, and makes new nodes reject
     * any other such record. Skipped until a peer has sent its records.
     */
    private void cutOffExpired(NodeHost host, Signer authority) throws IOException {
        if (host.node().trust().records().received().isDone()) {
            Instant now = Instant.now();
            List<DurableRecord> known = host.allRecords();
            for (DurableRecord record : Endorsements.signCutoff(known, authority, now)) {
                host.publish(record);
            }
            cutoffDueNanos = System.nanoTime() + CUTOFF_INTERVAL.toNanos();
        }
    }

    /** Publishes, signed by the current CA, the {@code archived} revocations that the node lacks, and any missing endorsements. */
    private static void publishMissingRecords(NodeHost host, Signer authority, List<DurableRecord> archived)
            throws IOException {
        Set<Revocation> enforced = new HashSet<>(host.trust().revocations());
        for (DurableRecord record : archived) {
            Optional<Revocation> revocation = RecordSignatures.revocationIn(record);
            if (revocation.isPresent() && enforced.add(revocation.get())) {
                host.publish(RecordSignatures.signRevocation(revocation.get(), authority));
            }
        }
        for (DurableRecord record : Endorsements.signMissing(host.allRecords(), authority)) {
            host.publish(record);
        }
    }

    /** Publishes the issuer's location unless the current CA has signed the same one. Returns whether it published. */
    private boolean publishLocation(NodeHost host, Signer authority) throws IOException {
        OverlayNode node = host.node();
        String author = RecordSignatures.authorOf(authority.certificate());
        byte[] location = directory.locationAt(List.of(node.dataAddress())).encode();
        Optional<DurableRecord> last = host.await(node.trust().issuerRecord());
        if (last.filter(record -> record.id().author().equals(author) && Arrays.equals(record.body(), location))
                .isEmpty()) {
            // An issuer that was restored from a backup may not know the last sequence number, so use the clock as a
            // lower bound.
            long sequence = Math.max(
                    System.currentTimeMillis(),
                    last.map(record -> record.stamp().sequence() + 1).orElse(1L));
            host.publish(RecordSignatures.signAsAuthority(authority, IssuerLocation.RECORD_KEY, sequence, location));
            return true;
        }
        return false;
    }

    private static List<RevocationSweep.Target> revocationTargets(Issuer issuer) {
        Stream<RevocationSweep.Target> intact = issuer.activeNodes().stream()
                .map(one -> new RevocationSweep.Target(
                        one.name(),
                        Optional.of(one.declaration().linkAddress()).filter(address -> !address.isEmpty()),
                        false));
        // The address of a node with a damaged entry is unknown, so that node must not be assumed to be offline.
        Stream<RevocationSweep.Target> damaged =
                issuer.damagedNames().stream().map(name -> new RevocationSweep.Target(name, Optional.empty(), true));
        return Stream.concat(damaged, intact).toList();
    }

    @Override
    public SslContext context() {
        return context;
    }

    @Override
    public CompletionStage<byte[]> respond(String clientHost, byte[] request) {
        Issuer started = issuer;
        if (started == null) {
            return retryResponse("it is starting");
        }
        try {
            return CompletableFuture.supplyAsync(
                            () -> started.handle(clientHost, request).encode(), executor)
                    .whenComplete((_, fault) -> {
                        if (fault != null) {
                            LOG.error("the issuer failed to handle a request from {}", clientHost, fault);
                        }
                    });
        } catch (RejectedExecutionException e) {
            return retryResponse("it is busy");
        }
    }

    private static CompletionStage<byte[]> retryResponse(String reason) {
        return CompletableFuture.completedFuture(new EnrolResponse.Refused(EnrolResponse.Cause.RETRY, reason).encode());
    }

    @Override
    public void close() {
        executor.shutdown();
        executor.getQueue().clear();
    }

    private record NodeHost(OverlayNode node, GroupMember group, Duration timeout) implements Issuer.Host {
        <T> T await(CompletableFuture<T> result) throws IOException {
            try {
                return result.orTimeout(timeout.toSeconds(), TimeUnit.SECONDS).join();
            } catch (CompletionException e) {
                throw new IOException("the node's records are unavailable: " + e.getCause(), e);
            }
        }

        List<DurableRecord> allRecords() throws IOException {
            return await(node.trust().records().query(RecordTable::all));
        }

        @Override
        public String name() {
            return node.name();
        }

        @Override
        public String cluster() {
            return node.settings().cluster();
        }

        @Override
        public String linkAddress() {
            return node.dataAddress();
        }

        @Override
        public List<String> seedNodes() {
            return Stream.concat(node.settings().seeds().stream(), Stream.of(node.controlAddress()))
                    .distinct()
                    .toList();
        }

        @Override
        public PeerTrust trust() {
            return node.trust().tls().orElseThrow().trust();
        }

        @Override
        public boolean isMember(String name) {
            return group.memberNames().stream().anyMatch(name::equalsIgnoreCase);
        }

        @Override
        public Optional<PodIdentity> podOf(String token) throws IOException {
            return PodIdentity.of(token, ApiServerClient.withToken(token));
        }

        @Override
        public List<String> recordDigestsOf(String name) throws IOException {
            return RecordSignatures.digestsKeptOnRevocation(
                    name,
                    await(node.trust().records().query(table -> table.recordsBy(CertificateNames.normalized(name)))));
        }

        @Override
        public void publish(DurableRecord record) throws IOException {
            if (!await(node.trust().records().submit(record))) {
                throw new IOException("its CA is not in banyan.security.trusted; add it");
            }
        }
    }
}

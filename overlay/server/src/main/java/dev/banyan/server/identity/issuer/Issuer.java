package dev.banyan.server.identity.issuer;

import dev.banyan.overlay.group.enrol.EnrolRequest;
import dev.banyan.overlay.group.enrol.EnrolResponse;
import dev.banyan.overlay.group.enrol.EnrolResponse.Cause;
import dev.banyan.overlay.group.enrol.EnrolResponse.Refused;
import dev.banyan.overlay.group.enrol.JoinToken;
import dev.banyan.overlay.group.records.core.DurableRecord;
import dev.banyan.overlay.group.records.core.RecordTable;
import dev.banyan.overlay.net.security.CertificateNames;
import dev.banyan.overlay.net.security.Certificates;
import dev.banyan.overlay.net.security.PeerTrust;
import dev.banyan.overlay.net.security.Revocation;
import dev.banyan.server.identity.ca.CertificateAuthority;
import dev.banyan.server.identity.kubernetes.PodIdentity;
import dev.banyan.tree.config.Durations;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Issues certificates to machines that join with a token, and renews them. Handles one request at a time, and records each
 * certificate in the registry of {@link EnrolledNode}s on disk before returning it. Thread-safe; blocking.
 */
public final class Issuer {
    /** The node on which the issuer runs. Its methods may be called while the issuer's lock is held. */
    public interface Host {
        String name();

        String cluster();

        String linkAddress();

        /** The control addresses through which a new core node joins. */
        List<String> seedNodes();

        PeerTrust trust();

        /** Whether a running member has this name. */
        boolean isMember(String name);

        /**
         * The pod that a service account token was issued to; empty if the token is invalid.
         *
         * @throws IOException if Kubernetes cannot be asked
         */
        Optional<PodIdentity> podOf(String token) throws IOException;

        /** The digests of a node's replicated records. A revocation lists them, so that they stay valid. */
        List<String> recordDigestsOf(String name) throws IOException;

        /** Adds a signed record to the replicated records. It takes effect on this node before the method returns. */
        void publish(DurableRecord record) throws IOException;
    }

    private static final Logger LOG = LoggerFactory.getLogger(Issuer.class);
    private static final int EDGE_SEEDS_MAX = 7;

    /** At this many revocations, machines are no longer replaced, which leaves operators half of the CA's quota. */
    private static final int REVOCATIONS_MAX_FOR_REPLACING = RecordTable.CA_QUOTA / 2;

    private final IssuerDirectory directory;
    private final IssuerSettings settings;
    private final Host host;
    private final InstantSource clock;
    private final String keyId;
    private final RateLimit failureLimit = new RateLimit(10, Duration.ofSeconds(6));

    /** Limits how often a token replaces a name's machine, because each replacement adds a permanent revocation. */
    private final RateLimit replacementLimit = new RateLimit(200, Duration.ofSeconds(2));

    /** By normalized name. Written under the lock of this object. */
    private final Map<String, EnrolledNode> nodes = new ConcurrentSkipListMap<>();

    /** The read errors of damaged registry entries, by normalized name. Written under the lock of this object. */
    private final Map<String, String> damaged = new ConcurrentSkipListMap<>();

    /** Reads the registry. A damaged entry fails only the requests that depend on it. */
    public Issuer(IssuerDirectory directory, IssuerSettings settings, Host host, InstantSource clock)
            throws IOException {
        this.directory = directory;
        this.settings = settings;
        this.host = host;
        this.clock = clock;
        this.keyId = Certificates.keyId(directory.key().certificate().getPublicKey());
        directory.nodeNames().forEach(this::load);
        damaged.values().forEach(problem -> LOG.error("the issuer's registry is incomplete: {}", problem));
    }

    private void load(String name) {
        try {
            directory.node(name).ifPresent(node -> nodes.put(CertificateNames.normalized(node.name()), node));
            damaged.remove(name);
        } catch (IOException e) {
            damaged.put(name, String.valueOf(e.getMessage()));
        }
    }

    /** The names whose registry entry is damaged, and that no operator has revoked. Does not block. */
    List<String> damagedNames() {
        return damaged.keySet().stream()
                .filter(name -> host.trust().revocationsOf(name).stream().allMatch(Revocation::replaced))
                .toList();
    }

    private void requireIntact(String name) throws IOException {
        String problem = damaged.get(CertificateNames.normalized(name));
        if (problem != null) {
            throw new IOException(problem);
        }
    }

    /** The enrolled nodes that have not been revoked, sorted by name. Does not block. */
    public List<EnrolledNode> activeNodes() {
        return nodes.values().stream().filter(this::isActive).toList();
    }

    private boolean isActive(EnrolledNode node) {
        return host.trust().revocationsOf(node.name()).stream().noneMatch(node::isCoveredBy);
    }

    /** Handles an untrusted request. Failed requests are rate-limited by {@code clientAddress}. */
    public synchronized EnrolResponse handle(String clientAddress, byte[] bytes) {
        EnrolRequest.Received received;
        try {
            received = EnrolRequest.decode(bytes);
        } catch (IllegalArgumentException e) {
            return withFailureLimit(
                    clientAddress,
                    "a request from " + clientAddress,
                    () -> denied("the request is malformed; use the same Banyan version as the issuer"));
        }
        // Read damaged entries again, because the operator may have restored or deleted their files.
        damaged.keySet().forEach(this::load);
        EnrolRequest request = received.request();
        String description = (request.purpose() == EnrolRequest.Purpose.JOIN ? "the enrolment of " : "the renewal of ")
                + request.name() + " from " + clientAddress;
        try {
            if (request.purpose() != EnrolRequest.Purpose.JOIN) {
                boolean isKnown = enrolled(request.name())
                        .filter(node -> received.claimsKey(node.keyId()))
                        .isPresent();
                return withFailureLimit(
                        clientAddress + " " + (isKnown ? CertificateNames.normalized(request.name()) : "?"),
                        description,
                        () -> renewOrDeclare(received));
            }
            Optional<TokenEntry> token = directory.token(request.tokenId());
            String[] secretParts = request.secret().split(JoinToken.PROOF_SEPARATOR, 2);
            if (token.isEmpty()
                    || !token.get().hasSecret(secretParts[0])
                    || failureLimit.isExceeded(clientAddress + " #" + request.tokenId(), System.nanoTime())
                    || deleteTokensOfRevoked().contains(request.tokenId())) {
                return withFailureLimit(
                        clientAddress + " #" + token.map(TokenEntry::id).orElse(""),
                        description,
                        () -> denied(
                                "the token is unknown or has been deleted, perhaps by 'banyan revoke' without --keep-token; create a new one with 'banyan token create'"));
            }
            // Machines behind one NAT address share a token, so count failures by name: refusing one machine must not
            // delay the others.
            return withFailureLimit(
                    clientAddress + " #" + request.tokenId() + " " + CertificateNames.normalized(request.name()),
                    description,
                    () -> join(received, token.get(), secretParts.length > 1 ? secretParts[1] : "", clientAddress));
        } catch (IOException e) {
            return unavailable(description, e);
        }
    }

    private interface Handler {
        EnrolResponse run() throws IOException;
    }

    private EnrolResponse withFailureLimit(String key, String description, Handler handler) {
        if (failureLimit.isExceeded(key, System.nanoTime())) {
            return new Refused(
                    Cause.RETRY, "too many requests from this address have failed; the issuer's log has the reasons");
        }
        try {
            EnrolResponse response = handler.run();
            if (response instanceof Refused refused && refused.cause() != Cause.RETRY) {
                failureLimit.recordEvent(key, System.nanoTime());
                LOG.warn("refused {}: {}", description, refused.text());
            }
            return response;
        } catch (IOException e) {
            failureLimit.recordEvent(key, System.nanoTime());
            return unavailable(description, e);
        }
    }

    private static EnrolResponse unavailable(String description, IOException failure) {
        LOG.error("cannot handle {}: {}", description, failure.getMessage());
        return new Refused(Cause.RETRY, "it cannot issue certificates now; its log has the reason");
    }

    private static EnrolResponse denied(String text) {
        return new Refused(Cause.DENIED, text);
    }

    private Optional<EnrolledNode> enrolled(String name) {
        return Optional.ofNullable(nodes.get(CertificateNames.normalized(name)));
    }

    private boolean isSignedForThisIssuer(EnrolRequest.Received received) {
        return received.request().issuerKeyId().equals(keyId)
                && received.hasValidSignatures().getAsBoolean();
    }

    private EnrolResponse join(
            EnrolRequest.Received received, TokenEntry token, String serviceAccountToken, String clientAddress)
            throws IOException {
        if (!isSignedForThisIssuer(received)) {
            return denied("the request is not signed with the key that it names");
        }
        EnrolRequest request = received.request();
        String name = request.name();
        if (!token.terms().serviceAccount().isEmpty()) {
            Optional<Refused> podRefusal = JoinRules.refuseByPod(token, name, host.podOf(serviceAccountToken));
            if (podRefusal.isPresent()) {
                return podRefusal.get();
            }
        }
        requireIntact(name);
        Instant now = clock.instant();
        JoinRules.NameState nameState = new JoinRules.NameState(
                name,
                enrolled(name),
                host.trust().revocationsOf(name),
                host.isMember(name),
                name.equalsIgnoreCase(host.name()),
                nodeThatReserves(name));
        Optional<EnrolledNode> sameMachine = nameState.enrolled().filter(node -> received.claimsKey(node.keyId()));
        String machineKeyId = sameMachine.map(EnrolledNode::keyId).orElseGet(() -> Certificates.keyId(request.key()));
        JoinRules.Decision decision = JoinRules.decide(token, directory.uses(token), nameState, machineKeyId, now);
        if (!(decision instanceof JoinRules.Grant grant)) {
            return ((JoinRules.Refuse) decision).response();
        }
        if (!token.listsExactly(name) && sameMachine.filter(this::isActive).isEmpty()) {
            // Fail if any entry is damaged, because that node might grant permissions to this name, and so reserve it.
            for (String other : damaged.keySet()) {
                requireIntact(other);
            }
            Optional<Refused> patternRefusal = JoinRules.refuseByPattern(
                    token, name, nodes.values().stream().filter(this::isActive).toList());
            if (patternRefusal.isPresent()) {
                return patternRefusal.get();
            }
        }
        CertificateAuthority authority = readAuthority(now);
        if (grant.replaces()
                && nameState
                        .enrolled()
                        .map(this::isActive)
                        .orElse(nameState.revocations().isEmpty())) {
            if (host.trust().revocations().size() >= REVOCATIONS_MAX_FOR_REPLACING) {
                return denied("the cluster has " + REVOCATIONS_MAX_FOR_REPLACING
                        + " revocations, the limit for replacing machines; choose another name");
            }
            if (replacementLimit.isExceeded(token.id(), System.nanoTime())) {
                return new Refused(
                        Cause.RETRY, "token " + token.id() + " has replaced too many machines in a short time");
            }
            replacementLimit.recordEvent(token.id(), System.nanoTime());
            revokeFormer(name, nameState.enrolled(), now);
        }
        Instant validFrom = CertificateAuthority.validFrom(
                now, settings.certificateLifetime(), host.trust().revocationsOf(name));
        if (validFrom.isAfter(now)) {
            return new Refused(Cause.RETRY, "the earlier certificates of " + name + " are revoked up to " + validFrom);
        }
        List<X509Certificate> chain = authority.issue(
                new CertificateAuthority.Subject(
                        name, request.key(), !token.terms().core()),
                validFrom,
                now.plus(settings.certificateLifetime()));
        if (grant.costsUse()) {
            // Count the use before saving the node, so that a crash can waste a use but never grant an extra one.
            directory.countUse(token);
        }
        boolean byName = token.listsExactly(name)
                || nameState.enrolled().filter(EnrolledNode::byName).isPresent();
        EnrolledNode.First firstCertificate = sameMachine
                .filter(this::isActive)
                .map(EnrolledNode::first)
                .orElseGet(() -> EnrolledNode.First.of(chain.getFirst()));
        save(new EnrolledNode(name, "", false, 0, token.id(), byName, request.declaration(), firstCertificate)
                .with(chain.getFirst(), request.declaration()));
        LOG.info(
                "enrolled {} from {} as {} node with token {}{}: serial {}",
                name,
                clientAddress,
                token.terms().core() ? "a core" : "an edge",
                token.id(),
                grant.replaces() ? ", replacing another machine" : "",
                chain.getFirst().getSerialNumber().toString(16));
        return granted(chain, now, token.terms().deployers());
    }

    private Optional<String> nodeThatReserves(String name) {
        return nodes.values().stream()
                .filter(node ->
                        node.declaration().senders().contains(CertificateNames.normalized(name)) && isActive(node))
                .map(EnrolledNode::name)
                .findFirst();
    }

    /** Revokes the name's former machine. The cutoff is early, so that the new certificate can still be backdated. */
    private void revokeFormer(String name, Optional<EnrolledNode> former, Instant now) throws IOException {
        Instant backdated = CertificateAuthority.validFrom(now, settings.certificateLifetime(), List.of());
        Instant cutoff = former.map(
                        node -> Instant.ofEpochMilli(Math.max(node.validFromMillis(), backdated.toEpochMilli())))
                .orElse(now.truncatedTo(ChronoUnit.SECONDS));
        host.publish(directory
                .ca()
                .revoke(new Revocation(
                        name,
                        now,
                        cutoff,
                        former.map(EnrolledNode::keyId).stream().toList(),
                        host.recordDigestsOf(name),
                        true)));
    }

    private EnrolResponse renewOrDeclare(EnrolRequest.Received received) throws IOException {
        EnrolRequest request = received.request();
        String name = request.name();
        X509Certificate current = request.chain().getFirst();
        Instant now = clock.instant();
        if (!isSignedForThisIssuer(received)
                || !CertificateNames.of(current).contains(name)
                || !Certificates.isAnchored(request.chain(), host.trust().trusted())) {
            return denied(
                    "the certificate of " + name + " is not from a CA that the issuer trusts; join again with a token");
        }
        requireIntact(name);
        Optional<EnrolledNode> entry = enrolled(name);
        // If the response to a renewal was lost, the registered key is the request's next key, not its current key.
        Optional<EnrolledNode> sameMachine = entry.filter(node -> received.claimsKey(node.keyId()));
        boolean isSuperseded = sameMachine.isEmpty()
                && entry.filter(node -> current.getNotBefore().toInstant().toEpochMilli() < node.validFromMillis())
                        .isPresent();
        if (isSuperseded
                || !sameMachine.map(this::isActive).orElse(true)
                || !host.trust().revocationsCovering(current).isEmpty()) {
            return denied("the certificate of " + name
                    + " has been revoked or replaced; run 'banyan node reset' there, and join with a token from 'banyan token create --name "
                    + name + " --replace'");
        }
        if (Duration.between(current.getNotAfter().toInstant(), now).compareTo(settings.renewalGrace()) > 0) {
            return denied("the certificate of " + name + " expired at "
                    + current.getNotAfter().toInstant() + ", more than " + Durations.format(settings.renewalGrace())
                    + " ago (banyan.issuer.renewal-grace); run 'banyan join' with a new token");
        }
        EnrolledNode node = sameMachine
                .or(() -> entry.map(other -> other.afterRenewalFrom(current)))
                .orElseGet(() -> EnrolledNode.imported(name, current));
        List<X509Certificate> chain = request.purpose() == EnrolRequest.Purpose.RENEW
                ? issueRenewedCertificate(received, now)
                : request.chain();
        save(node.with(chain.getFirst(), request.declaration()));
        return granted(chain, now, List.of());
    }

    private List<X509Certificate> issueRenewedCertificate(EnrolRequest.Received received, Instant now)
            throws IOException {
        EnrolRequest request = received.request();
        String name = request.name();
        X509Certificate current = request.chain().getFirst();
        // A certificate supersedes only those that start earlier, so backdating must stop after its predecessor's
        // start.
        Instant afterCurrent =
                Collections.min(List.of(now, current.getNotBefore().toInstant().plusSeconds(1)));
        Instant backdated = CertificateAuthority.validFrom(
                now, settings.certificateLifetime(), host.trust().revocationsOf(name));
        List<X509Certificate> chain = readAuthority(now)
                .renew(
                        new CertificateAuthority.Subject(
                                name, received.nextKey().orElse(request.key()), Certificates.isEdge(current)),
                        Collections.max(List.of(afterCurrent, backdated)),
                        now.plus(settings.certificateLifetime()));
        LOG.info(
                "renewed the certificate of {}: serial {}",
                name,
                chain.getFirst().getSerialNumber().toString(16));
        return chain;
    }

    /**
     * Deletes the join tokens of machines that any node has revoked, except kept tokens. A revocation that only
     * replaces a machine does not count. Returns the deleted IDs.
     */
    synchronized List<String> deleteTokensOfRevoked() throws IOException {
        List<String> deleted = new ArrayList<>();
        for (EnrolledNode node : nodes.values()) {
            boolean isRevoked = host.trust().revocationsOf(node.name()).stream()
                    .anyMatch(revocation -> !revocation.replaced() && node.isCoveredBy(revocation));
            if (isRevoked && !directory.isTokenKept(node) && directory.deleteTokenOf(node)) {
                LOG.warn("deleted token {}, with which the revoked node {} had joined", node.token(), node.name());
                deleted.add(node.token());
            }
        }
        return deleted;
    }

    /** Extends each revocation to any certificate that was renewed before the revocation reached the issuer. */
    synchronized void extendRevocations() throws IOException {
        for (EnrolledNode node : nodes.values()) {
            List<Revocation> revocations = host.trust().revocationsOf(node.name());
            for (Revocation revocation : revocations) {
                Optional<Revocation> extended = node.extendRevocation(revocation);
                if (extended.isPresent() && !revocations.contains(extended.get())) {
                    host.publish(directory.ca().revoke(extended.get()));
                }
            }
        }
    }

    /** Reads and checks the CA. Called for each new certificate, so that the CA can be rotated without a restart. */
    private CertificateAuthority readAuthority(Instant now) throws IOException {
        CertificateAuthority authority = directory.ca().read();
        if (!authority.certificate().getNotAfter().toInstant().isAfter(now)) {
            throw new IOException("the CA in " + directory.path() + " expired at "
                    + authority.certificate().getNotAfter().toInstant());
        }
        if (!Certificates.isAnchored(authority.signer().chain(), host.trust().trusted())) {
            throw new IOException("the CA in " + directory.path() + " is not in banyan.security.trusted; add it");
        }
        return authority;
    }

    private void save(EnrolledNode node) throws IOException {
        directory.write(node);
        nodes.put(CertificateNames.normalized(node.name()), node);
    }

    private EnrolResponse granted(List<X509Certificate> chain, Instant now, List<String> deployers) {
        Stream<String> cores = nodes.values().stream()
                .filter(node -> !node.edge() && isActive(node))
                .map(node -> node.declaration().linkAddress())
                .filter(address -> !address.isEmpty());
        List<String> edgeSeeds = Stream.concat(Stream.of(host.linkAddress()), cores)
                .distinct()
                .limit(EDGE_SEEDS_MAX)
                .toList();
        return new EnrolResponse.Granted(
                chain, host.trust().trusted(), host.cluster(), host.seedNodes(), edgeSeeds, now, deployers);
    }
}

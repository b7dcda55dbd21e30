package dev.banyan.overlay.topic.signing;

import dev.banyan.overlay.base.digest.FieldReader;
import dev.banyan.overlay.base.digest.FieldWriter;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.base.threads.Lazy;
import dev.banyan.overlay.base.threads.ListenerThreads;
import dev.banyan.overlay.engine.live.core.TopicFilter;
import dev.banyan.overlay.net.security.CertificateNames;
import dev.banyan.overlay.net.security.Certificates;
import dev.banyan.overlay.net.security.Signer;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks which topics must be signed, and with which certificates they were signed, in records that are replicated to all nodes. A
 * <em>declaration</em> lists the topics that a node restricts with {@code banyan.topic.from}, so that publishers sign
 * them without being configured to; a node omits the topics that another node has already declared. Each publisher also
 * records its certificates, so that its stored messages stay valid after the issuing CA is no longer trusted. No record
 * grants a permission. Thread-safe.
 */
public final class SigningDirectory {
    /** The node's durable records. */
    public interface Records {
        /** Replaces a record of this node; an empty body deletes it. */
        CompletableFuture<?> write(String key, byte[] body);

        /** Completes when this node has first synchronised its records with a peer, or has no peer to wait for. */
        CompletableFuture<?> received();
    }

    private static final Logger LOG = LoggerFactory.getLogger(SigningDirectory.class);

    private static final String PATTERNS_KEY = "signed-topics";
    private static final String CERTIFICATES_KEY = "topic-certificates";
    private static final int VERSION = 1;

    /** With more patterns than this, all topics are signed. Also limits the result of {@link #restrictedOnlyBy}. */
    private static final int PATTERNS_MAX = 256;

    /** Per publisher; limited by the size of a record. */
    private static final int CERTIFICATES_MAX = 200;

    /**
     * The maximum number of nodes that record certificates. A node accepts records from a limited number of authors,
     * and most of that quota must remain for deployments.
     */
    private static final int PUBLISHERS_MAX = 1024;

    /** The maximum time for which a node's first message waits for the records. After that, the message is signed as a precaution. */
    private static final Duration RECORDS_WAIT = Duration.ofSeconds(1);

    /** The longest random delay before declaring a pattern that another node withdrew, so that few nodes do so. */
    private static final Duration REDECLARE_JITTER = Duration.ofSeconds(2);

    private final String self;
    private final List<TopicFilter> ownPatterns;
    private final Records records;

    /** By author. Bounded, because a node stores the records of a limited number of authors. */
    private final Map<String, List<TopicFilter>> declarations = new ConcurrentHashMap<>();

    private final Map<String, List<String>> certificates = new ConcurrentHashMap<>();
    private final Lazy<CompletableFuture<Boolean>> initialDeclaration = new Lazy<>(this::declare);
    private final AtomicBoolean redeclaring = new AtomicBoolean();

    /** The patterns to sign. Never shrinks, so that no message is unsigned while a declaration is being replaced. */
    private volatile List<TopicFilter> signedPatterns = List.of();

    private final Lazy<CompletableFuture<?>> ready;

    /** @param publisherRules this node's {@code banyan.topic.from} */
    public SigningDirectory(String self, TopicRules publisherRules, Records records) {
        this.self = CertificateNames.normalized(self);
        this.ownPatterns =
                publisherRules.rules().stream().map(TopicRules.Rule::pattern).toList();
        this.records = records;
        this.ready = new Lazy<>(() -> records.received()
                .thenApply(_ -> true)
                .completeOnTimeout(false, RECORDS_WAIT.toMillis(), TimeUnit.MILLISECONDS));
        requireSigning(ownPatterns);
    }

    /** Declares this node's patterns, or withdraws those that it no longer has. Call once, after the stored records have been passed to {@link #recordChanged}. */
    public void start() {
        if (!ownPatterns.isEmpty() || declarations.containsKey(self)) {
            var _ = records.received().thenRun(initialDeclaration::start);
        }
    }

    /** Applies a new or changed record, which the caller has verified. A deleted record has an empty body. */
    public void recordChanged(String author, String key, byte[] body) {
        if (key.equals(CERTIFICATES_KEY)) {
            certificates.put(author, decode(body, CERTIFICATES_MAX));
        } else if (key.equals(PATTERNS_KEY)) {
            List<TopicFilter> patterns = patternsIn(body);
            requireSigning(patterns);
            declarations.put(author, patterns);
            if (initialDeclaration.ifStarted().filter(CompletableFuture::isDone).isPresent()
                    && !undeclared().isEmpty()
                    && redeclaring.compareAndSet(false, true)) {
                long delayMillis = ThreadLocalRandom.current().nextLong(REDECLARE_JITTER.toMillis());
                CompletableFuture.delayedExecutor(delayMillis, TimeUnit.MILLISECONDS, ListenerThreads.POOL)
                        .execute(() -> {
                            redeclaring.set(false);
                            var _ = declare();
                        });
            }
        }
    }

    private List<TopicFilter> undeclared() {
        return ownPatterns.stream()
                .filter(own -> declarations.values().stream().noneMatch(patterns -> covers(patterns, own)))
                .toList();
    }

    /** Updates this node's declaration. Completes with whether it added a pattern that no node had declared. */
    private CompletableFuture<Boolean> declare() {
        List<TopicFilter> before = declarations.getOrDefault(self, List.of());
        List<TopicFilter> added = undeclared();
        List<TopicFilter> after = Stream.concat(before.stream().filter(ownPatterns::contains), added.stream())
                .toList();
        if (after.equals(before)) {
            return CompletableFuture.completedFuture(false);
        }
        return records.write(PATTERNS_KEY, after.isEmpty() ? new byte[0] : encodePatterns(after))
                .handle((_, failure) -> {
                    if (failure != null) {
                        LOG.warn(
                                "cannot tell publishers to sign the topics of banyan.topic.from: {}",
                                failure.getMessage());
                    }
                    return !added.isEmpty();
                });
    }

    /**
     * Completes when this node's patterns are declared. If any is new to the cluster, the result has all of this node's patterns, encoded
     * for {@link #requireSigning(byte[])}.
     */
    CompletableFuture<Optional<byte[]>> declared() {
        return ready().thenCompose(_ -> initialDeclaration.get())
                .thenApply(isNew -> isNew ? Optional.of(encodePatterns(ownPatterns)) : Optional.empty());
    }

    /** Requires signatures for the patterns that a member has announced, before the member's declaration arrives. */
    public void requireSigning(byte[] patterns) {
        requireSigning(patternsIn(patterns));
    }

    private synchronized void requireSigning(List<TopicFilter> patterns) {
        for (TopicFilter pattern : patterns) {
            if (!covers(signedPatterns, pattern)) {
                Signer.preloadFastEcdsa();
                signedPatterns = signedPatterns.size() < PATTERNS_MAX
                        ? Stream.concat(signedPatterns.stream(), Stream.of(pattern))
                                .toList()
                        : List.of(new TopicFilter(">"));
            }
        }
    }

    /** Completes when the records have arrived or {@link #RECORDS_WAIT} has passed. Then {@link #requiresSignature} may be called. */
    CompletableFuture<?> ready() {
        return ready.get();
    }

    CompletableFuture<?> received() {
        return records.received();
    }

    /** Whether some node may reject the unsigned messages of a topic. */
    boolean requiresSignature(String topic) {
        return !records.received().isDone() || isRestrictedSomewhere(topic);
    }

    boolean isRestrictedSomewhere(String topic) {
        List<TopicFilter> patterns = signedPatterns;
        return !patterns.isEmpty() && patterns.stream().anyMatch(pattern -> pattern.matches(topic));
    }

    /** The sorted patterns that one of these nodes has declared, and that no pattern of this node covers. */
    public List<String> restrictedOnlyBy(Collection<String> nodes) {
        return nodes.stream()
                .map(CertificateNames::normalized)
                .filter(node -> !node.equals(self))
                .flatMap(node -> declarations.getOrDefault(node, List.of()).stream())
                .filter(pattern -> !covers(ownPatterns, pattern))
                .map(TopicFilter::text)
                .distinct()
                .sorted()
                .limit(PATTERNS_MAX)
                .toList();
    }

    /** Whether a node has recorded a certificate. The record outlasts a CA rotation: the new CA endorses the record. */
    boolean hasRecorded(String node, X509Certificate certificate) {
        return certificates
                .getOrDefault(CertificateNames.normalized(node), List.of())
                .contains(Sha256.hex(Certificates.encode(certificate)));
    }

    /** Records a certificate that has signed stored messages. Before {@link #received}, this could replace a longer record. */
    synchronized void recordCertificate(X509Certificate certificate) {
        if (hasRecorded(self, certificate)) {
            return;
        }
        boolean hasRoom = certificates.containsKey(self) || certificates.size() < PUBLISHERS_MAX;
        List<String> all = Stream.concat(
                        Stream.of(Sha256.hex(Certificates.encode(certificate))),
                        certificates.getOrDefault(self, List.of()).stream())
                .limit(CERTIFICATES_MAX)
                .toList();
        certificates.put(self, all);
        CompletableFuture<?> written = hasRoom
                ? records.write(CERTIFICATES_KEY, encode(all))
                : CompletableFuture.failedFuture(
                        new IllegalStateException(PUBLISHERS_MAX + " other nodes have recorded theirs"));
        var _ = written.exceptionally(failure -> {
            LOG.warn(
                    "cannot record this node's certificate, so its stored messages will not outlast a rotation of the CA: {}",
                    failure.getMessage());
            return null;
        });
    }

    private static boolean covers(List<TopicFilter> patterns, TopicFilter wanted) {
        return patterns.stream().anyMatch(pattern -> pattern.covers(wanted.key()));
    }

    private static byte[] encodePatterns(List<TopicFilter> patterns) {
        return encode(patterns.stream().map(TopicFilter::text).toList());
    }

    private static List<TopicFilter> patternsIn(byte[] body) {
        try {
            return decode(body, TopicRules.RULES_MAX).stream()
                    .map(TopicFilter::new)
                    .toList();
        } catch (IllegalArgumentException e) {
            return List.of();
        }
    }

    private static byte[] encode(List<String> texts) {
        return new FieldWriter().number(VERSION).texts(texts).toBytes();
    }

    /** Returns an empty list for a malformed body or an unknown version. */
    private static List<String> decode(byte[] body, int max) {
        try {
            FieldReader in = new FieldReader(body);
            return in.number() == VERSION ? in.texts(max) : List.of();
        } catch (IllegalArgumentException e) {
            return List.of();
        }
    }
}

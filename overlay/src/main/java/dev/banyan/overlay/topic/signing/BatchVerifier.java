package dev.banyan.overlay.topic.signing;

import dev.banyan.overlay.base.digest.FieldWriter;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.overlay.net.security.MessageSignatures;
import dev.banyan.overlay.net.security.PeerTrust;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Verifies the signed batches of topics that {@code banyan.topic.from} restricts, and counts the rejected messages. Thread-safe. */
public final class BatchVerifier {
    /** A publisher's clock may be ahead of the CA's, and a message may be in transit when its certificate expires. */
    private static final Duration EXPIRY_GRACE = Duration.ofDays(1);

    /** The size of the cache of results, which lets all subscriptions share one verification of a signature. */
    private static final int CACHED_CHECKS_MAX = 1024;

    private final String group;
    private final TopicRules publisherRules;
    private final MessageSignatures signatures;
    private final SigningDirectory directory;
    private final Map<String, Boolean> signatureChecks = new ConcurrentHashMap<>();

    public BatchVerifier(
            String group, TopicRules publisherRules, MessageSignatures signatures, SigningDirectory directory) {
        this.group = group;
        this.publisherRules = publisherRules;
        this.signatures = signatures;
        this.directory = directory;
    }

    public boolean restricts(String topicOrPattern) {
        return publisherRules.restricts(topicOrPattern);
    }

    /** Whether a stream's stated publisher may publish on the stream's topic. */
    public boolean permits(StreamId stream) {
        return publisherRules.permits(stream.topic(), stream.publisher().name());
    }

    /** Counts messages as rejected because their stream is not {@linkplain #permits permitted}. */
    public void countUnlisted(StreamId stream, int count) {
        rejected(stream, count, unlistedReason(stream));
    }

    static String unlistedReason(StreamId stream) {
        return "banyan.topic.from on this node does not list "
                + stream.publisher().name() + " for the topic";
    }

    void rejected(StreamId stream, int count, String reason) {
        signatures.recordRejections(
                MessageSignatures.Kind.TOPIC,
                count,
                "a message of " + stream.publisher().name() + " on topic " + stream.topic(),
                reason);
    }

    /**
     * Returns the reason for rejecting a batch from a live stream; empty to accept it.
     *
     * @param wantsOnlyNew false if the subscription asks for past messages, whose certificate may have expired since
     */
    Optional<Refusal> refusal(StreamId stream, BatchSignature signature, long publishedMicros, boolean wantsOnlyNew) {
        return refusal(stream, signature, publishedMicros, false, Instant.MAX)
                .or(() -> wantsOnlyNew ? expiryRefusal(signature, Instant.now()) : Optional.empty());
    }

    /**
     * Returns a reader for the stored messages of a stream. It also accepts a certificate whose CA is no longer
     * trusted, if the publisher recorded it in the {@link SigningDirectory} while that CA was still trusted.
     *
     * @param storedAt supplies when a trusted store received the current bytes, or {@link Instant#MAX} for an untrusted store. Messages stored before
     *     their publisher was revoked remain valid.
     */
    public BatchReader storedReader(
            StreamId stream, Supplier<Instant> storedAt, Consumer<AuthenticMessages> onAccepted) {
        return new BatchReader(new BatchReader.Owner() {
            @Override
            public Optional<Refusal> refusal(BatchSignature signature, long publishedMicros) {
                return BatchVerifier.this.refusal(stream, signature, publishedMicros, true, storedAt.get());
            }

            @Override
            public void accepted(List<AuthenticMessages> runs) {
                runs.forEach(onAccepted);
            }

            @Override
            public void rejected(int count, String reason) {
                BatchVerifier.this.rejected(stream, count, reason);
            }
        });
    }

    /** Returns the reason for rejecting a batch; empty to accept it. For stored batches and {@code storedAt}, see {@link #storedReader}. */
    Optional<Refusal> refusal(
            StreamId stream, BatchSignature signature, long publishedMicros, boolean isStored, Instant storedAt) {
        PeerTrust trust = signatures.tls().trust();
        X509Certificate signer = signature.proof().signer();
        if (!permits(stream)) {
            return Optional.of(Refusal.of(unlistedReason(stream)));
        }
        if (!isSignatureValid(stream, signature)) {
            return Optional.of(Refusal.of(MessageSignatures.Verdict.FORGED));
        }
        if (!trust.isAnchored(signature.proof().chain())
                && !(isStored && directory.hasRecorded(stream.publisher().name(), signer))) {
            return Optional.of(Refusal.of(MessageSignatures.Verdict.UNTRUSTED));
        }
        if (trust.revocationsCovering(signer).stream().anyMatch(revocation -> !storedAt.isBefore(revocation.at()))) {
            return Optional.of(Refusal.of(MessageSignatures.Verdict.REVOKED));
        }
        // Check both times: the publisher can backdate a message, but not its arrival at a trusted store.
        return expiryRefusal(signature, Instant.ofEpochMilli(TimeUnit.MICROSECONDS.toMillis(publishedMicros)))
                .or(() -> storedAt.equals(Instant.MAX) ? Optional.empty() : expiryRefusal(signature, storedAt));
    }

    private static Optional<Refusal> expiryRefusal(BatchSignature signature, Instant at) {
        Instant expiry = signature.proof().expiry();
        return at.isAfter(expiry.plus(EXPIRY_GRACE))
                ? Optional.of(Refusal.of("it is signed with a certificate that expired at " + expiry))
                : Optional.empty();
    }

    private boolean isSignatureValid(StreamId stream, BatchSignature signature) {
        String node = stream.publisher().name();
        byte[] content = BatchSignature.signedContent(stream, signature.last(), signature.digests());
        if (signatureChecks.size() >= CACHED_CHECKS_MAX) {
            signatureChecks.clear();
        }
        return signatureChecks.computeIfAbsent(
                Sha256.hex(new FieldWriter()
                        .text(node)
                        .bytes(content)
                        .bytes(signature.proof().encode())
                        .toBytes()),
                _ -> signatures.verify(MessageSignatures.Kind.TOPIC, group, node, content, signature.proof())
                        != MessageSignatures.Verdict.FORGED);
    }
}

package dev.banyan.overlay.engine.state;

import dev.banyan.overlay.engine.state.core.StateMessage;
import dev.banyan.overlay.engine.state.core.Value;
import dev.banyan.overlay.net.security.CertificateNames;
import dev.banyan.overlay.net.security.MessageSignatures.Kind;
import dev.banyan.overlay.net.security.MessageSignatures.Verdict;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Verifies the signed responses to one query of this node, in order and off the event loop. A rejected response counts as no response. */
final class ResponseVerifier {
    private static final Logger LOG = LoggerFactory.getLogger(ResponseVerifier.class);

    /** Limits the responses that await verification. The excess is dropped, and a later wave asks those members again. */
    private static final long QUEUED_BYTES_MAX = 64L << 20;

    private final QuerySignatures signatures;
    private final String topic;
    private final Kind responseKind;
    private final byte[] queryDigest;
    private final Set<String> namedRecipients;
    private final Set<String> acceptedMembers = new HashSet<>();

    /** The normalized names of the signers. Certificates ignore case, so a member could otherwise respond under many spellings. */
    private final Set<String> signers = new HashSet<>();

    private final Map<String, Value> challenges = new ConcurrentHashMap<>();
    private final AtomicLong queuedBytes = new AtomicLong();
    private CompletableFuture<?> lastVerification = CompletableFuture.completedFuture(true);
    private volatile boolean isClosed;

    ResponseVerifier(QuerySignatures signatures, StateMessage.Asked query) {
        this.signatures = signatures;
        this.topic = query.topic();
        this.responseKind = QuerySignatures.responseKind(topic);
        this.queryDigest = QuerySignatures.digest(query);
        this.namedRecipients = Set.copyOf(query.to());
    }

    /**
     * Verifies responses on the executor, and passes the authentic ones, possibly none, to {@code onVerified}. Does
     * nothing if the responses would exceed {@link #QUEUED_BYTES_MAX}.
     */
    synchronized void submit(
            List<StateMessage.Answer> responses, Executor executor, Consumer<List<StateMessage.Answer>> onVerified) {
        long bytes =
                responses.stream().mapToLong(StateMessage.Answer::wireBytes).sum();
        if (queuedBytes.get() + bytes > QUEUED_BYTES_MAX) {
            return;
        }
        queuedBytes.addAndGet(bytes);
        lastVerification = lastVerification
                .thenRunAsync(() -> onVerified.accept(verify(responses)), executor)
                .handle((_, failure) -> {
                    if (failure != null) {
                        LOG.warn("cannot verify the responses to query {}", topic, failure);
                    }
                    return queuedBytes.addAndGet(-bytes);
                });
    }

    /** Stops verifying, because the query has ended. */
    void close() {
        isClosed = true;
    }

    /** Returns the challenge with which the member has responded (see {@link PermittedAskers}); empty if the member has sent none. */
    Optional<Value> challengeOf(String member) {
        return Optional.ofNullable(challenges.get(member));
    }

    /** Returns the authentic responses, without their signatures, at most one per member over all calls. One thread at a time. */
    List<StateMessage.Answer> verify(List<StateMessage.Answer> responses) {
        List<StateMessage.Answer> authentic = new ArrayList<>();
        for (StateMessage.Answer response : responses) {
            if (!isClosed && !acceptedMembers.contains(response.member())) {
                verifyAndRecord(response).ifPresent(verified -> {
                    acceptedMembers.add(verified.member());
                    authentic.add(verified);
                });
            }
        }
        return authentic;
    }

    private Optional<StateMessage.Answer> verifyAndRecord(StateMessage.Answer response) {
        String member = response.member();
        if (!namedRecipients.isEmpty() && !namedRecipients.contains(member)) {
            return recordRejection(member, "the query was not addressed to that member");
        }
        Optional<Value> encodedEnvelope = response.value().filter(QuerySignatures::isEnvelope);
        if (encodedEnvelope.isEmpty()) {
            return recordRejection(member, "it is not signed; a relay may have forged it");
        }
        QuerySignatures.Envelope envelope;
        try {
            envelope = QuerySignatures.decodeEnvelope(encodedEnvelope.get());
        } catch (IllegalArgumentException malformed) {
            return recordRejection(member, Verdict.FORGED.reason());
        }
        Outcome outcome = envelope.outcome();
        // A response in this node's name needs no check, because the router drops those that arrive over a link.
        Verdict verdict = member.equals(signatures.self())
                ? Verdict.VALID
                : signatures.verify(
                        responseKind, member, QuerySignatures.statement(queryDigest, outcome), envelope.proof());
        if (verdict != Verdict.VALID) {
            return recordRejection(member, verdict.reason());
        }
        if (!signers.add(CertificateNames.normalized(member))) {
            return recordRejection(member, "that node has already responded under another spelling of its name");
        }
        if (outcome.type() == Outcome.Type.CHALLENGE) {
            challenges.put(member, outcome.content());
        }
        return Optional.of(outcome.toAnswerFrom(member));
    }

    private Optional<StateMessage.Answer> recordRejection(String member, String reason) {
        signatures
                .node()
                .recordRejections(
                        responseKind,
                        1,
                        "a response of " + QueryService.printable(member) + " to query " + topic,
                        reason);
        return Optional.empty();
    }
}

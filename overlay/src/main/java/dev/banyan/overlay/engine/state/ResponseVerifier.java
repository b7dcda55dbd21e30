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
    private final Kind kind;
    private final byte[] digest;
    private final Set<String> recipients;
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
        this.kind = QuerySignatures.responseKind(topic);
        this.digest = QuerySignatures.digest(query);
        this.recipients = Set.copyOf(query.to());
    }

    /** On the executor, passes the authentic responses, possibly none, to {@code then}. Skipped if overloaded. */
    synchronized void submit(
            List<StateMessage.Answer> responses, Executor executor, Consumer<List<StateMessage.Answer>> then) {
        long bytes =
                responses.stream().mapToLong(StateMessage.Answer::wireBytes).sum();
        if (queuedBytes.get() + bytes > QUEUED_BYTES_MAX) {
            return;
        }
        queuedBytes.addAndGet(bytes);
        lastVerification = lastVerification
                .thenRunAsync(() -> then.accept(verify(responses)), executor)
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
                check(response).ifPresent(one -> {
                    acceptedMembers.add(one.member());
                    authentic.add(one);
                });
            }
        }
        return authentic;
    }

    private Optional<StateMessage.Answer> check(StateMessage.Answer response) {
        String member = response.member();
        if (!recipients.isEmpty() && !recipients.contains(member)) {
            return reject(member, "the query was not addressed to that member");
        }
        Optional<Value> sealed = response.value().filter(QuerySignatures::isEnvelope);
        if (sealed.isEmpty()) {
            return reject(member, "it is not signed; a relay may have forged it");
        }
        QuerySignatures.Envelope envelope;
        try {
            envelope = QuerySignatures.decodeEnvelope(sealed.get());
        } catch (IllegalArgumentException malformed) {
            return reject(member, Verdict.FORGED.reason());
        }
        Outcome outcome = envelope.outcome();
        // This node's own response needs no check: the router drops any in its name that arrives over a link.
        Verdict verdict = member.equals(signatures.self())
                ? Verdict.VALID
                : signatures.verify(kind, member, QuerySignatures.statement(digest, outcome), envelope.proof());
        if (verdict != Verdict.VALID) {
            return reject(member, verdict.reason());
        }
        if (!signers.add(CertificateNames.normalized(member))) {
            return reject(member, "that node has already responded under another spelling of its name");
        }
        if (outcome.type() == Outcome.Type.CHALLENGE) {
            challenges.put(member, outcome.content());
        }
        return Optional.of(outcome.toAnswerFrom(member));
    }

    private Optional<StateMessage.Answer> reject(String member, String reason) {
        signatures
                .node()
                .recordRejections(
                        kind, 1, "a response of " + QueryService.printable(member) + " to query " + topic, reason);
        return Optional.empty();
    }
}

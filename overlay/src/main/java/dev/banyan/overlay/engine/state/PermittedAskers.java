package dev.banyan.overlay.engine.state;

import dev.banyan.overlay.base.BoundedMap;
import dev.banyan.overlay.base.digest.FieldWriter;
import dev.banyan.overlay.engine.state.core.StateMessage;
import dev.banyan.overlay.engine.state.core.Value;
import dev.banyan.overlay.net.security.MessageSignatures.Kind;
import dev.banyan.overlay.net.security.MessageSignatures.Verdict;
import dev.banyan.overlay.net.security.NodeNames;
import java.time.Duration;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Challenge-response authentication for responders that permit only certain askers. A query is held until a permitted asker has signed
 * it together with a challenge. A challenge is random and valid once, so rejecting replays needs neither synchronized
 * clocks nor persistent state. Thread-safe.
 */
final class PermittedAskers {
    /** Bounds how long a relay can delay an authentic query. */
    static final Duration CHALLENGE_LIFETIME = Duration.ofMinutes(1);

    /** The maximum number of held queries. At this limit, a new query evicts the oldest. */
    static final int HELD_MAX = 1000;

    /** A refusal whose message is sent to the asker. */
    static final class RefusedException extends Exception {
        private static final long serialVersionUID = 1;

        private RefusedException(String reason) {
            super("the query was refused: " + reason, null, false, false);
        }
    }

    /** A query that waits for one of the permitted {@code askers} to sign {@code token}, its challenge's hash. */
    record HeldQuery(StateMessage.Asked query, NodeNames askers, Value token, long sinceNanos) {}

    private final QuerySignatures signatures;
    private final LongSupplier nanoClock;
    private final Map<Long, HeldQuery> held = new BoundedMap<>(HELD_MAX);

    PermittedAskers(QuerySignatures signatures, LongSupplier nanoClock) {
        this.signatures = signatures;
        this.nanoClock = nanoClock;
    }

    /** Holds a query, and returns a challenge for the asker to sign. Refuses a query that wants no signatures. */
    synchronized Outcome challenge(StateMessage.Asked query, NodeNames askers) throws RefusedException {
        if (!query.wantsSignatures()) {
            throw recordRefusal(query.topic(), "the responder accepts only signed queries");
        }
        Value challenge = new Value(new FieldWriter()
                .number(QuerySignatures.nonce())
                .number(QuerySignatures.nonce())
                .toBytes());
        dropExpired();
        held.put(
                query.id(),
                new HeldQuery(query, askers, AskerProof.token(signatures.self(), challenge), nanoClock.getAsLong()));
        return new Outcome(Outcome.Type.CHALLENGE, challenge);
    }

    /**
     * Verifies the {@link AskerProof} in a carrier query, and removes and returns the held query that it signs. An
     * invalid proof does not use up the challenge.
     */
    synchronized HeldQuery verifyAndRelease(StateMessage.Asked carrier) throws RefusedException {
        AskerProof proof;
        try {
            proof = AskerProof.decode(carrier.question());
        } catch (IllegalArgumentException malformed) {
            throw recordRefusal(carrier.topic(), Verdict.FORGED.reason());
        }
        dropExpired();
        HeldQuery waiting = held.get(proof.queryId());
        if (waiting == null || !proof.tokens().contains(waiting.token())) {
            throw recordRefusal(
                    carrier.topic(), "its signature has expired, has been used, or is for another member; ask again");
        }
        String topic = waiting.query().topic();
        Verdict verdict = proof.verify(signatures, waiting.query(), carrier.id());
        if (verdict != Verdict.VALID) {
            throw recordRefusal(topic, verdict.reason());
        }
        if (!waiting.askers().contains(proof.asker())) {
            throw recordRefusal(
                    topic,
                    proof.asker()
                            + " is not a permitted asker; list it in the responder's 'answer --from', or in Questions.answer");
        }
        held.remove(proof.queryId());
        return waiting;
    }

    private void dropExpired() {
        long nowNanos = nanoClock.getAsLong();
        held.values().removeIf(one -> nowNanos - one.sinceNanos() > CHALLENGE_LIFETIME.toNanos());
    }

    private RefusedException recordRefusal(String topic, String reason) {
        signatures.node().recordRejections(Kind.QUERY, 1, "query " + QueryService.printable(topic), reason);
        return new RefusedException(reason);
    }
}

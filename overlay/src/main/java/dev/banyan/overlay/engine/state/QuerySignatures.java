package dev.banyan.overlay.engine.state;

import dev.banyan.overlay.base.digest.FieldReader;
import dev.banyan.overlay.base.digest.FieldWriter;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.engine.state.core.StateMessage;
import dev.banyan.overlay.engine.state.core.Value;
import dev.banyan.overlay.net.security.MessageSignatures;
import dev.banyan.overlay.net.security.MessageSignatures.Kind;
import dev.banyan.overlay.net.security.MessageSignatures.Verdict;
import dev.banyan.overlay.net.security.Proof;
import java.security.SecureRandom;
import java.util.Arrays;

/**
 * Signs and verifies the queries and responses of one member of a group. Thread-safe.
 *
 * <p>A signed response travels as an ordinary value that encodes an {@link Envelope}. The asker unwraps it, so applications never see it.
 *
 * @param node this node's signer and verifier
 */
public record QuerySignatures(MessageSignatures node, String group, String self) {
    static final String ENVELOPE_TAG = "banyan signed response 1";
    private static final byte[] ENVELOPE_PREFIX =
            new FieldWriter().text(ENVELOPE_TAG).toBytes();

    /** A lazy holder, so that a node without certificates never creates the generator. */
    private static final class Nonces {
        static final SecureRandom RANDOM = new SecureRandom();
    }

    /** A response and its unverified signature, {@code proof}, which is empty if the responding member is also the asker. */
    record Envelope(Outcome outcome, Value proof) {}

    /** Returns a number that no other member can predict. */
    static long nonce() {
        return Nonces.RANDOM.nextLong();
    }

    /** Hashes the fields of a query that are the same in all its waves. */
    static byte[] digest(StateMessage.Asked query) {
        return Sha256.create()
                .digest(new FieldWriter()
                        .number(query.id())
                        .text(query.topic())
                        .bytes(query.question().bytes())
                        .toBytes());
    }

    static Kind responseKind(String topic) {
        return topic.equals(QueryService.DEPLOYMENT_REPORT_TOPIC) ? Kind.REPORT : Kind.RESPONSE;
    }

    /** @param isAsker whether this node is the asker; the response then passes no relay and needs no signature */
    Value encodeEnvelope(StateMessage.Asked query, Outcome outcome, boolean isAsker) {
        byte[] proof = isAsker ? new byte[0] : sign(responseKind(query.topic()), statement(digest(query), outcome));
        return new Value(
                outcome.write(new FieldWriter().text(ENVELOPE_TAG)).bytes(proof).toBytes());
    }

    static boolean isEnvelope(Value response) {
        byte[] bytes = response.bytes();
        return bytes.length >= ENVELOPE_PREFIX.length
                && Arrays.equals(ENVELOPE_PREFIX, 0, ENVELOPE_PREFIX.length, bytes, 0, ENVELOPE_PREFIX.length);
    }

    /** @throws IllegalArgumentException if the response is malformed */
    static Envelope decodeEnvelope(Value response) {
        FieldReader in = new FieldReader(response.bytes());
        in.bytes();
        return new Envelope(Outcome.read(in), new Value(in.bytes()));
    }

    /** Returns the statement that a member signs when it responds to the query with that {@link #digest}. */
    static byte[] statement(byte[] queryDigest, Outcome outcome) {
        return outcome.write(new FieldWriter().bytes(queryDigest)).toBytes();
    }

    byte[] sign(Kind kind, byte[] statement) {
        return node.sign(kind, group, self, statement).encode();
    }

    Verdict verify(Kind kind, String author, byte[] statement, Value proof) {
        try {
            return node.verify(kind, group, author, statement, Proof.decode(proof.bytes()));
        } catch (IllegalArgumentException malformed) {
            return Verdict.FORGED;
        }
    }
}

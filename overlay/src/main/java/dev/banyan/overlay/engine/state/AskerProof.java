package dev.banyan.overlay.engine.state;

import dev.banyan.overlay.base.digest.FieldReader;
import dev.banyan.overlay.base.digest.FieldWriter;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.engine.state.core.StateMessage;
import dev.banyan.overlay.engine.state.core.Value;
import dev.banyan.overlay.net.security.MessageSignatures.Kind;
import dev.banyan.overlay.net.security.MessageSignatures.Verdict;
import java.util.Arrays;
import java.util.List;

/**
 * Proves who sent a query: the asker's signature of the query and of the responders' challenges (see {@link PermittedAskers}).
 * The proof is sent as a second query, the carrier. A responder answers the original query by responding to the
 * carrier.
 *
 * @param queryId the ID of the original query
 * @param tokens the hash of each challenge; see {@link #token}
 */
record AskerProof(long queryId, String asker, List<Value> tokens, Value signature) {
    static final String TOPIC = QueryService.RESERVED_PREFIX + "asker-proof";

    /** Small enough that a proof and its recipients fit into a message. */
    static final int TOKENS_MAX = 512;

    private static final int TOKEN_BYTES = 16;

    /** Hashes a challenge with its member's name, so that no member can obtain a signature of another's challenge. */
    static Value token(String member, Value challenge) {
        byte[] both = new FieldWriter().text(member).bytes(challenge.bytes()).toBytes();
        return new Value(Arrays.copyOf(Sha256.create().digest(both), TOKEN_BYTES));
    }

    /** Signs a query and its tokens, for sending in the carrier with the given ID. */
    static AskerProof sign(QuerySignatures signatures, StateMessage.Asked query, long carrierId, List<Value> tokens) {
        byte[] signature = signatures.sign(Kind.QUERY, signedBytes(query, carrierId, tokens));
        return new AskerProof(query.id(), signatures.self(), tokens, new Value(signature));
    }

    Verdict verify(QuerySignatures signatures, StateMessage.Asked query, long carrierId) {
        return signatures.verify(Kind.QUERY, asker, signedBytes(query, carrierId, tokens), signature);
    }

    private static byte[] signedBytes(StateMessage.Asked query, long carrierId, List<Value> tokens) {
        return new FieldWriter()
                .bytes(QuerySignatures.digest(query))
                .number(carrierId)
                .list(tokens, (out, token) -> out.bytes(token.bytes()))
                .toBytes();
    }

    Value encode() {
        return new Value(new FieldWriter()
                .number(queryId)
                .text(asker)
                .list(tokens, (out, token) -> out.bytes(token.bytes()))
                .bytes(signature.bytes())
                .toBytes());
    }

    /** @throws IllegalArgumentException if the content is malformed */
    static AskerProof decode(Value content) {
        FieldReader in = new FieldReader(content.bytes());
        return new AskerProof(
                in.number(), in.text(), in.list(TOKENS_MAX, one -> new Value(one.bytes())), new Value(in.bytes()));
    }
}

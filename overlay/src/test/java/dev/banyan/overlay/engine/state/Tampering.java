package dev.banyan.overlay.engine.state;

import dev.banyan.overlay.base.digest.FieldWriter;
import dev.banyan.overlay.engine.state.core.StateMessage;
import dev.banyan.overlay.engine.state.core.Value;
import dev.banyan.overlay.node.StolenNode;
import dev.banyan.tree.actor.CborCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** What a {@link StolenNode} can do to the queries and responses that it relays. */
public final class Tampering {
    private static final CborCodec<StateMessage> CODEC = StateSchema.codec(1 << 20);

    private final StolenNode rig;

    public Tampering(StolenNode rig) {
        this.rig = rig;
    }

    /** Replaces each response of a member to the queries on a topic. */
    public void responses(
            String topic,
            String member,
            BiFunction<StateMessage.Asked, StateMessage.Answer, List<StateMessage.Answer>> change) {
        Map<Long, StateMessage.Asked> queries = new ConcurrentHashMap<>();
        messages(message -> {
            if (message instanceof StateMessage.Asked query && query.topic().equals(topic)) {
                queries.put(query.id(), query);
            } else if (message instanceof StateMessage.Answers all && queries.containsKey(all.id())) {
                List<StateMessage.Answer> changed = all.answers().stream()
                        .flatMap(one -> (one.member().equals(member)
                                        ? change.apply(queries.get(all.id()), one)
                                        : List.of(one))
                                .stream())
                        .toList();
                return new StateMessage.Answers(all.id(), all.wave(), changed, all.last());
            }
            return message;
        });
    }

    void queries(UnaryOperator<StateMessage.Asked> change) {
        messages(message -> message instanceof StateMessage.Asked query ? change.apply(query) : message);
    }

    private void messages(Function<StateMessage, StateMessage> change) {
        rig.rewrite(frame -> List.of(
                frame.type() == StolenNode.STATE ? frame.with(CODEC.encode(change.apply(decode(frame)))) : frame));
    }

    /** The queries that the thief has relayed to a neighbour. */
    List<StateMessage.Asked> relayed(String to, String topic) {
        return rig
                .recorded(
                        frame -> frame.type() == StolenNode.STATE && frame.to().equals(to))
                .stream()
                .map(Tampering::decode)
                .filter(StateMessage.Asked.class::isInstance)
                .map(StateMessage.Asked.class::cast)
                .filter(query -> query.topic().equals(topic))
                .toList();
    }

    void inject(String to, StateMessage message) {
        rig.inject(new StolenNode.Sent(to, StolenNode.STATE, CODEC.encode(message)));
    }

    private static StateMessage decode(StolenNode.Sent frame) {
        try {
            return CODEC.decode(frame.payload());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The value in a signed response. */
    public static byte[] valueOf(StateMessage.Answer signed) {
        return QuerySignatures.decodeEnvelope(signed.value().orElseThrow())
                .outcome()
                .content()
                .bytes();
    }

    /** A response without a signature. */
    public static StateMessage.Answer unsigned(String member, byte[] value) {
        return new StateMessage.Answer(member, Optional.of(new Value(value)), Optional.empty());
    }

    /** The response with its signature and another value. */
    public static StateMessage.Answer altered(StateMessage.Answer signed, byte[] value) {
        return altered(signed, Outcome.of(Optional.of(new Value(value))));
    }

    static StateMessage.Answer altered(StateMessage.Answer signed, Outcome outcome) {
        Value proof =
                QuerySignatures.decodeEnvelope(signed.value().orElseThrow()).proof();
        return unsigned(
                signed.member(),
                outcome.write(new FieldWriter().text(QuerySignatures.ENVELOPE_TAG))
                        .bytes(proof.bytes())
                        .toBytes());
    }

    /** A response in a member's name, signed with the thief's key. */
    public StateMessage.Answer forged(StateMessage.Asked query, String member, byte[] value) {
        return unsigned(
                member,
                as(member)
                        .encodeEnvelope(query, Outcome.of(Optional.of(new Value(value))), false)
                        .bytes());
    }

    QuerySignatures as(String member) {
        return new QuerySignatures(rig.signatures(StolenNode.THIEF), StolenNode.GROUP, member);
    }
}

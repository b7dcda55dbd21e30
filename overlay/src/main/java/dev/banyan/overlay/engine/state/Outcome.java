package dev.banyan.overlay.engine.state;

import dev.banyan.overlay.base.digest.FieldReader;
import dev.banyan.overlay.base.digest.FieldWriter;
import dev.banyan.overlay.engine.state.core.StateMessage;
import dev.banyan.overlay.engine.state.core.Value;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** A member's response to a query. The member's signature covers the type, so a relay cannot change it. */
record Outcome(Type type, Value content) {
    /** The names are part of the wire format. */
    enum Type {
        /** The member has no responder. */
        NONE,
        VALUE,
        /** The responder has failed; the content is the reason. */
        FAILURE,
        /** The content is a challenge, which the asker must sign before the responder runs; see {@link PermittedAskers}. */
        CHALLENGE
    }

    static final Outcome NONE = new Outcome(Type.NONE, new Value(new byte[0]));

    static Outcome of(Optional<Value> value) {
        return value.map(content -> new Outcome(Type.VALUE, content)).orElse(NONE);
    }

    static Outcome failure(String reason) {
        return new Outcome(Type.FAILURE, new Value(reason.getBytes(StandardCharsets.UTF_8)));
    }

    /** @throws IllegalArgumentException if the input is malformed */
    static Outcome read(FieldReader in) {
        return new Outcome(Type.valueOf(in.text()), new Value(in.bytes()));
    }

    FieldWriter write(FieldWriter out) {
        return out.text(type.name()).bytes(content.bytes());
    }

    Optional<Value> value() {
        return Optional.of(content).filter(_ -> type == Type.VALUE);
    }

    Optional<String> failure() {
        return type == Type.FAILURE
                ? Optional.of(new String(content.bytes(), StandardCharsets.UTF_8))
                : Optional.empty();
    }

    StateMessage.Answer toAnswerFrom(String member) {
        return new StateMessage.Answer(member, value(), failure());
    }
}

package dev.banyan.overlay.engine.state;

import dev.banyan.overlay.engine.state.core.StateMessage;
import dev.banyan.tree.actor.CborCodec;
import dev.banyan.tree.actor.MessageSchema;
import dev.banyan.tree.actor.MessageSchema.Kind;
import java.util.List;

/** The wire names of state and query messages on tree links. */
public final class StateSchema {
    private static final MessageSchema SCHEMA = new MessageSchema(
            List.of(
                    new Kind(StateMessage.Whole.class, "V.Whole"),
                    new Kind(StateMessage.Buckets.class, "V.Buckets"),
                    new Kind(StateMessage.Versions.class, "V.Versions"),
                    new Kind(StateMessage.Wanted.class, "V.Wanted"),
                    new Kind(StateMessage.Changes.class, "V.Changes"),
                    new Kind(StateMessage.Taken.class, "V.Taken"),
                    new Kind(StateMessage.Asked.class, "V.Asked"),
                    new Kind(StateMessage.Answers.class, "V.Answers")),
            List.of());

    private StateSchema() {}

    /** Returns a codec that rejects messages longer than {@code messageBytesMax}. */
    public static CborCodec<StateMessage> codec(int messageBytesMax) {
        return new CborCodec<>(StateMessage.class, SCHEMA, messageBytesMax);
    }
}

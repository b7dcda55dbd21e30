package dev.banyan.overlay.engine.state.core;

import java.util.List;
import java.util.Optional;

/** What a {@link StateCore} asks of its host, which calls it only after the call that led here has returned. */
public interface StateActions {
    /** Empty on a node without certificates. Called once. */
    default Optional<StateSignatures> signatures() {
        return Optional.empty();
    }

    /** Sends over a tree link: reliable and in order while it lives. */
    void send(int link, StateMessage message);

    /**
     * An entry is new here, or its owner has left or come back.
     *
     * @param alive whether the owner is a member, as far as is known here
     */
    void valueChanged(Entry entry, boolean alive);

    /** The entries of an owner that has gone are forgotten. */
    void valueForgotten(Entry entry);

    /** There is no room here for an entry of another member. */
    void valueRefused(Entry entry);

    /** Somebody asks this node too; {@link StateCore#answered} is the answer, at any time. Called once for each question. */
    void questionAsked(StateMessage.Asked question);

    /**
     * Responses have arrived for a query of this node that {@linkplain StateMessage.Asked#wantsSignatures wants signatures}. They count only once the
     * host has passed them to {@link StateCore#answersVerified}, in the same order.
     */
    default void verifyAnswers(long id, List<StateMessage.Answer> answers, boolean waveOver) {}

    /**
     * Members have answered a question of this node, each once.
     *
     * @param last nothing more will come
     */
    void questionAnswered(long id, List<StateMessage.Answer> answers, boolean last);
}

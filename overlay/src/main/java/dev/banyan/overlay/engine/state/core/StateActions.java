package dev.banyan.overlay.engine.state.core;

import java.util.List;
import java.util.Optional;

/** The effects of a {@link StateCore}. An implementation must not call the core until the current call has returned. */
public interface StateActions {
    /** Returns the signer and verifier of entries; empty on a node without certificates. Called once. */
    default Optional<StateSignatures> signatures() {
        return Optional.empty();
    }

    /** Sends over a tree link: reliable and in order while the link is open. */
    void send(int link, StateMessage message);

    /** An entry has changed, or its owner has departed ({@code alive} is false) or returned. */
    void valueChanged(Entry entry, boolean alive);

    /** An entry was dropped: it is void, its signer is distrusted, or there is no memory for its newer version. */
    void valueForgotten(Entry entry);

    /** An entry of another member was not stored, because of the memory limit. */
    void valueRefused(Entry entry);

    /** Called once per query put to this node. The host responds later with {@link QueryRouter#submitOwnResponse}. */
    void queryReceived(StateMessage.Asked question);

    /**
     * Responses have arrived for a query that this node issued and that {@linkplain StateMessage.Asked#wantsSignatures
     * wants signatures}. The host must pass the authentic ones to {@link QueryRouter#verified}, in the order of these
     * calls. {@code waveOver} marks a wave's last responses.
     */
    default void verifyResponses(long id, List<StateMessage.Answer> answers, boolean waveOver) {}

    /** Reports responses to this node's own query, at most one per member. {@code last} marks the end of the query. */
    void responsesReceived(long id, List<StateMessage.Answer> answers, boolean last);
}

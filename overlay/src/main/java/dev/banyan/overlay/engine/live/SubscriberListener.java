package dev.banyan.overlay.engine.live;

import dev.banyan.overlay.engine.live.core.EndCause;
import dev.banyan.overlay.engine.live.core.GapReason;
import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.overlay.engine.live.core.StreamPosition;
import io.netty.buffer.ByteBuf;
import java.time.Duration;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** The callbacks of a local subscription. They run on the group's event loop and must not block. */
public interface SubscriberListener {
    /** Called when the subscription is ready: every later message will reach it, or be reported as missed. */
    void ready();

    /**
     * Called when a stream of the topic starts, or resumes after its end was reported.
     *
     * @param at the message boundary at which the delivered bytes begin
     * @param fromNumber the number of the first message wanted, or {@link
     *     dev.banyan.overlay.engine.live.core.LiveEffect.StreamStarted#AFTER_LAST_DELIVERED} for the message after the last one delivered.
     *     The listener skips earlier messages. If delivery begins after this message, the messages in between are
     *     missing.
     */
    void started(StreamId stream, StreamPosition at, long fromNumber);

    /**
     * Delivers the next bytes of a stream, which may begin and end within a message. The listener owns the heap buffer.
     */
    void delivered(StreamId stream, ByteBuf bytes);

    /** Returns the budget for {@link SharedMessages}, or null if the listener may modify a delivered buffer. Constant; any thread. */
    default @Nullable ReassemblyBudget sharingBudget() {
        return null;
    }

    /**
     * Reports a gap: messages before {@code resume} that were not fully delivered are lost, and delivery continues at
     * {@code resume}. After {@link IncomingStreams#receiveAgain}, that position can precede bytes already delivered.
     */
    void gap(StreamId stream, StreamPosition resume, GapReason reason);

    /** Reports that messages may have been missed, without knowing which. The subscription continues. */
    default void interrupted() {}

    /** Like {@link #interrupted}, on a durable topic. Messages acknowledged by a storing member are not affected. */
    default void storesInterrupted() {
        interrupted();
    }

    /** Whether the listener rejects all messages of a stream, so that acknowledgements must not count this member. */
    default boolean refuses(StreamId stream) {
        return false;
    }

    /**
     * For a signed topic, returns the earliest publication time that the listener accepts in this stream. A listener
     * sets this limit if it cannot tell an older message from a replay by a malicious member. Older messages are
     * dropped, and reported through {@link #dropped}.
     *
     * <p>If the listener sets no limit, a subscription that asked only for new messages drops the messages that were
     * published before the subscription began, allowing for clock skew.
     *
     * @return microseconds since 1970; empty if the listener sets no limit
     */
    default OptionalLong oldestAcceptedMicros(StreamId stream) {
        return OptionalLong.empty();
    }

    /**
     * Reports that messages of a signed topic failed verification and were dropped. {@link #gap} is called if a later
     * message shows that authentic messages are missing.
     */
    default void dropped(StreamId stream) {}

    /**
     * Reports that a stream of a signed topic has ended, and that messages up to number {@code last} may be missing.
     * This is not reported as a gap, because no signature proves that those messages existed.
     */
    default void mayHaveMissed(StreamId stream, long last) {
        interrupted();
    }

    /** On a durable topic, reports that all stored messages up to the position {@code cursor} have been delivered. */
    default void cursorMoved(String cursor) {}

    /** On a durable topic, reports that the replay of the stored messages has ended. */
    default void replayEnded() {}

    /** Called when a stream has ended. Nothing more of it is delivered unless {@link #started} is called again. */
    void ended(StreamId stream, EndCause cause);

    /** Called when this subscription is demoted for being too slow. Delivery continues, but may skip messages. */
    default void demoted(StreamId stream, Duration stalled) {}

    /**
     * Called when this node ends the subscription, for example because the subscription was too slow under {@link
     * dev.banyan.overlay.engine.live.core.SlowPolicy#DISCONNECT}, a limit was reached, or the node has left the group. This is
     * the last callback.
     *
     * @param failure whether an error has ended the subscription; false, for example, if the node has left the group
     */
    void closed(String reason, boolean failure);
}

package dev.banyan.overlay.live;

import dev.banyan.overlay.live.core.EndCause;
import dev.banyan.overlay.live.core.GapReason;
import dev.banyan.overlay.live.core.StreamId;
import dev.banyan.overlay.live.core.StreamPosition;
import io.netty.buffer.ByteBuf;
import java.time.Duration;
import java.util.OptionalLong;

/** What a local subscription is told. On the group's event loop; must not block. */
public interface SubscriberListener {
    /** All that is published from now on will come. */
    void ready();

    /**
     * A stream of the topic begins, or goes on after its end was told.
     *
     * @param at boundary at which the delivered bytes begin
     * @param fromNumber first message wanted: those before it are to be skipped unseen; if {@code at} lies beyond it, those between are
     *     missing; {@link dev.banyan.overlay.live.core.LiveEffect.StreamStarted#GO_ON}: the one after the last that was delivered
     */
    void started(StreamId stream, StreamPosition at, long fromNumber);

    /**
     * The next bytes of a stream; they may begin and end within a message.
     *
     * @param bytes in an array; belongs to the listener
     */
    void delivered(StreamId stream, ByteBuf bytes);

    /** Messages up to {@code resume} that were not delivered whole will not be; what follows begins there. */
    void gap(StreamId stream, StreamPosition resume, GapReason reason);

    /** The subscription may have missed messages for which there will be no gap. It continues. */
    default void interrupted() {}

    /** Whether the listener rejects all messages of a stream, so that acknowledgements must not count this member. */
    default boolean refuses(StreamId stream) {
        return false;
    }

    /**
     * For a restricted topic: the publication time before which the listener wants no live message, because it could not tell a replayed one. Such
     * messages are dropped without a report.
     *
     * @return microseconds since 1970; empty to leave that to the start of the subscription
     */
    default OptionalLong oldestMicros(StreamId stream) {
        return OptionalLong.empty();
    }

    /** Messages of a restricted topic have been dropped. A gap follows if a later message shows that authentic ones are missing. */
    default void dropped(StreamId stream) {}

    /** A stream of a restricted topic has ended after missing messages, which no signature proves, up to this number. */
    default void mayHaveMissed(StreamId stream, long last) {
        interrupted();
    }

    /** All stored messages up to this cursor have been delivered. */
    default void cursorMoved(String cursor) {}

    /** All stored messages have been delivered. */
    default void replayEnded() {}

    /** Nothing more of the stream will come, unless it is started again. */
    void ended(StreamId stream, EndCause cause);

    /**
     * The subscription was too slow and is waited for no longer on this stream.
     *
     * @param stalled how long the stream stood still because of it
     */
    void demoted(StreamId stream, Duration stalled);

    /** The subscription was ended here: it was too slow and its policy is that, it found no room, or the group was left. The last call. */
    void closed(String reason, boolean failure);
}

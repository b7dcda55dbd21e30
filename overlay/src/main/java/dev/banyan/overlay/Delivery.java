package dev.banyan.overlay;

import java.time.Instant;

/**
 * An element of a subscription. The messages of each publisher are delivered in order and without duplicates. A
 * {@link Gap} reports every possible loss, and a {@link PublisherEnded} follows the last message. There is no order between
 * publishers.
 *
 * @param <T> the type of the message values
 */
public sealed interface Delivery<T> {
    /** Returns the publisher that this element refers to. */
    PublisherId publisher();

    /**
     * Returns whether this is the notice that the subscription may have missed messages and cannot know which. The
     * subscription continues. The notice is an empty {@link Gap}, so that it reaches every application that handles gaps.
     * Its publisher is one that was {@linkplain PublisherEnded.Cause#LOST lost}, or else {@link PublisherId#NONE}.
     */
    default boolean marksInterruption() {
        return this instanceof Gap<T> gap && gap.to() < gap.from();
    }

    /**
     * Returns whether this is a {@linkplain #marksInterruption notice of interruption} that guarantees that the
     * subscription has missed no message that was acknowledged as stored. Only durable subscriptions get such a notice,
     * after a period without a storing node.
     */
    default boolean sparesStoredMessages() {
        return this instanceof Gap<T> gap && marksInterruption() && gap.from() == 0;
    }

    /** Returns whether this is the notice that all stored messages have been delivered. It is a {@link PublisherEnded} of {@link PublisherId#NONE}. */
    default boolean marksEndOfReplay() {
        return this instanceof PublisherEnded<T> && publisher().equals(PublisherId.NONE);
    }

    /**
     * A published message.
     *
     * @param number its sequence number among its publisher's messages, starting at 1
     * @param publishedAt the publication time by the publisher's clock, with microsecond precision
     */
    record Message<T>(T value, PublisherId publisher, long number, Instant publishedAt, Headers headers)
            implements Delivery<T> {}

    /**
     * A range of missing messages. The publisher's next message follows the range. The range is empty in a {@linkplain
     * #marksInterruption notice of interruption}.
     *
     * @param from the number of the first missing message
     * @param to the number of the last missing message, inclusive
     */
    record Gap<T>(PublisherId publisher, long from, long to, Reason reason) implements Delivery<T> {
        /** The reason why messages are missing. */
        public enum Reason {
            /** This subscription or its node was too slow, and the publisher stopped waiting for it. */
            SLOW,
            /**
             * The messages are no longer retained, for example because their buffers were freed before this node joined
             * or while it was disconnected. A {@linkplain Delivery#marksInterruption notice of interruption} also has
             * this reason.
             */
            RELEASED,
            /** The message, or all partly received messages together, would take more than a quarter of the heap. */
            NO_ROOM,
            /**
             * The value could not be decoded. A Pekko stream fails instead of getting this gap, unless it has a
             * delivery limit or a resuming supervision strategy.
             */
            UNDECODABLE
        }
    }

    /** The end of a publisher's messages. If a lost publisher reconnects, its messages continue from this point. */
    record PublisherEnded<T>(PublisherId publisher, Cause cause) implements Delivery<T> {
        /** The reason why a publisher ended. */
        public enum Cause {
            /** The publisher was closed. */
            CLOSED,
            /** The publisher's node is no longer in the group. A notice of interruption precedes this, for its last messages. */
            LOST
        }
    }
}

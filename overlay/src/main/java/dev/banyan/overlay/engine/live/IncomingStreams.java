package dev.banyan.overlay.engine.live;

import dev.banyan.overlay.engine.live.core.StreamId;

/**
 * The handle of a local subscription, which delivers the streams of a topic to a {@link SubscriberListener}.
 * Thread-safe; calls from one thread take effect in order.
 */
public interface IncomingStreams {
    /** Allows {@code bytes} to be delivered in total since the subscription began. A value lower than an earlier one has no effect. */
    void grant(long bytes);

    /**
     * Asks this node to discard its copy of a stream and receive the stream again, because the subscriber has found
     * forged messages in it. This applies to topics whose messages are signed. The node calls {@link
     * SubscriberListener#gap} with an earlier position, from which delivery resumes. The node ignores the request if it
     * publishes the stream itself, holds none of the stream's data, or is currently appending data to its copy.
     */
    default void receiveAgain(StreamId stream) {}

    /** Ends the subscription. Deliveries in progress may still arrive. Idempotent. */
    void cancel();

    /** Delivers everything that this node has received, regardless of credit, and then closes the subscription. */
    void drain();
}

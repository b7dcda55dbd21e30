package dev.banyan.overlay.live;

import dev.banyan.overlay.live.core.StreamId;

/** One local subscription. Any thread; what one thread does keeps its order. */
public interface IncomingStreams {
    /**
     * Takes so many bytes in all, counted over all deliveries since the begin.
     *
     * @param bytes less than before counts as before
     */
    void grant(long bytes);

    /** Asks for a stream of a restricted topic again, because it contains forged messages. If that is possible, a gap that leads back follows. */
    default void receiveAgain(StreamId stream) {}

    /** Ends the subscription; deliveries that are under way may still come. A second call does nothing. */
    void cancel();

    /** Delivers all that this node has received, whatever was granted, and then closes the subscription. */
    void drain();
}

package dev.banyan.overlay;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;

/** A running subscription to a topic, or a registered listener. Thread-safe. */
public interface Subscription extends AutoCloseable {
    /**
     * Returns a stage that completes when the subscription is established: it covers every message that any member
     * publishes from then on. The stage fails if the subscription ends first.
     */
    CompletionStage<Done> ready();

    /**
     * Blocks until the subscription is established; see {@link #ready}.
     *
     * @throws OverlayException on timeout, or if the subscription ends first; see {@link Await#result}
     */
    default void waitUntilReady(Duration timeout) {
        Await.call(
                "Subscription.waitUntilReady",
                timeout,
                this::ready,
                () -> "the subscription has not reached all members; check Group.tree()");
    }

    /**
     * Returns a stage that completes when the subscription is cancelled or this node leaves the group. The stage fails if the
     * subscription or its listener fails. The listener is not called after the stage has completed.
     */
    CompletionStage<Done> ended();

    /**
     * Ends the subscription after it has delivered the messages that this node has already received. For a listener to
     * anything other than a topic, this is the same as {@link #cancel}.
     *
     * @return {@link #ended}; a listener must not wait for it
     */
    default CompletionStage<Done> drain() {
        cancel();
        return ended();
    }

    /**
     * Records that a delivery, and all earlier deliveries of its publisher, have been processed. Call this method when reading a
     * durable subscription as a Pekko Streams source; a listener's deliveries are recorded when the listener returns. This method does
     * nothing for other subscriptions.
     */
    default void acknowledge(Delivery<?> delivery) {}

    /**
     * Returns this subscription's position in the stored messages of durable topics, for {@link ListenOptions#withCursor(String)}. The
     * cursor covers only deliveries that a listener has returned from, or that a source has emitted, and lags behind live messages by
     * up to 16 s.
     *
     * @return at most 40 letters, digits, '-' and '_'; empty without {@link ListenOptions#withCursor()}, and until all stores of the topic have responded
     */
    default Optional<String> cursor() {
        return Optional.empty();
    }

    /** Ends the subscription and discards undelivered messages. Its Pekko Streams source completes. Idempotent. */
    void cancel();

    /** Calls {@link #cancel}. It does not wait for a running call of the listener, so the listener itself may call it. */
    @Override
    default void close() {
        cancel();
    }
}

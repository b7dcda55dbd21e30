package dev.banyan.overlay;

import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;

/** A running subscription. Thread-safe. */
public interface Subscription {
    /**
     * Returns a stage that completes when the subscription is established: it covers every message that any member
     * publishes from then on. The stage fails if the subscription ends first.
     */
    CompletionStage<Done> ready();

    /**
     * Returns a stage that completes when the subscription is cancelled or this node leaves the group. The stage fails
     * if the subscription or its listener fails.
     */
    default CompletionStage<Done> ended() {
        throw new UnsupportedOperationException("Subscription.ended is not implemented");
    }

    /** Ends the subscription and discards undelivered messages. Its source completes. Idempotent. */
    void cancel();
}

package dev.banyan.overlay;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import org.apache.pekko.Done;

/**
 * A {@link Flow.Subscriber} that publishes its items to a topic; see {@link Publisher#flowSubscriber}.
 *
 * @param <T> the type of the message values
 */
public interface PublishingSubscriber<T> extends Flow.Subscriber<T> {
    /**
     * Returns a stage that completes when the upstream has completed and {@link Publisher#close} has succeeded. It
     * fails if the upstream fails, a value cannot be published, or the topic's {@link Publisher} is closed before the
     * upstream completes. Failures are also logged.
     */
    CompletionStage<Done> completion();
}

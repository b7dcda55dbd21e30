package dev.banyan.overlay.net.actor;

import java.time.Duration;
import org.apache.pekko.actor.typed.SupervisorStrategy;

/**
 * The conditions under which a {@link LoopActor} that has failed is restarted. Durations are rounded up to the tick of
 * the node's scheduler.
 *
 * @param firstDelay the back-off before the first restart, which doubles with each further one; positive
 * @param delayMax the longest back-off
 * @param restartsMax the number of restarts after which the next failure stops the actor, or {@link #UNLIMITED}
 * @param stableAfter the time without a failure after which the back-off and the count of restarts begin again
 */
public record RestartPolicy(Duration firstDelay, Duration delayMax, int restartsMax, Duration stableAfter) {
    public static final int UNLIMITED = -1;

    SupervisorStrategy strategy() {
        return SupervisorStrategy.restartWithBackoff(firstDelay, delayMax, 0)
                .withMaxRestarts(restartsMax)
                .withResetBackoffAfter(stableAfter)
                .withStashCapacity(0)
                .withLoggingEnabled(false);
    }
}

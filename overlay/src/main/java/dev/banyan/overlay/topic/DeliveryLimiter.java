package dev.banyan.overlay.topic;

import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.DeliveryLimit;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.topic.store.StoredSubscription;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies a {@link DeliveryLimit} to one subscription. Only one message is unacknowledged at a time, so a failure is never
 * attributed to a message that was merely in flight. Thread-safe.
 */
final class DeliveryLimiter<T> {
    private static final Logger LOG = LoggerFactory.getLogger(DeliveryLimiter.class);

    /** The first pause of the exponential backoff between a listener's attempts. */
    private static final long PAUSE_MILLIS_MIN = 100;

    private static final long PAUSE_MILLIS_MAX = 30_000;

    private enum State {
        /** No message is held. */
        IDLE,
        /** The held message waits for the backoff, for its attempt to be recorded, or for its dead letter to be stored. */
        WAITING,
        /** The attempt is recorded, and the message may be delivered. */
        COUNTED,
        /** The application has the message. */
        DELIVERED
    }

    /** @param wake asks the {@link SubscriptionReader} to call {@link #next} again */
    record Wiring(StoredSubscription subscription, DeadLetters deadLetters, Executor callbacks, Runnable wake) {}

    private final DeliveryLimit limit;
    private final Wiring wiring;
    private State state = State.IDLE;
    private @Nullable Delivery<T> held;
    private DeadLetters.@Nullable Original original;
    private int attempt;
    private boolean isReaderWaiting;
    private boolean stopped;
    private @Nullable OverlayException failure;

    DeliveryLimiter(DeliveryLimit limit, Wiring wiring) {
        this.limit = limit;
        this.wiring = wiring;
    }

    /** Keeps the undecoded form of the message that is delivered next, in case it becomes a dead letter. */
    synchronized void keepOriginal(DeadLetters.Original message) {
        original = message;
    }

    /**
     * Returns the next delivery, or null if none is ready, as {@link SubscriptionReader#next} does.
     *
     * @throws OverlayException if a dead letter was not stored
     */
    synchronized @Nullable Delivery<T> next(Supplier<@Nullable Delivery<T>> source) {
        if (failure != null) {
            throw failure;
        }
        if (stopped) {
            // Discarded messages stay unacknowledged, so the next subscription gets them.
            Delivery<T> discarded;
            do {
                discarded = source.get();
            } while (discarded != null);
            return null;
        }
        if (state == State.COUNTED) {
            state = State.DELIVERED;
            return held;
        }
        if (state == State.IDLE) {
            Delivery<T> next = source.get();
            if (!(next instanceof Delivery.Message<T>) && !isUndecodable(next)) {
                return next;
            }
            held = next;
            state = State.WAITING;
            if (isUndecodable(next)) {
                moveToDeadLetters(1);
            } else {
                countAttempt();
            }
        }
        isReaderWaiting = true;
        return null;
    }

    private boolean isUndecodable(@Nullable Delivery<T> delivery) {
        return delivery instanceof Delivery.Gap<T> gap
                && gap.reason() == Delivery.Gap.Reason.UNDECODABLE
                && original != null
                && original.publisher().equals(gap.publisher())
                && original.number() == gap.to();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // counting does not fail
    private synchronized void countAttempt() {
        if (!stopped && state == State.WAITING) {
            DeadLetters.Original message = Objects.requireNonNull(original);
            wiring.subscription()
                    .attempts()
                    .begin(message.publisher(), message.number(), limit.attempts())
                    .thenAccept(this::onAttemptCounted);
        }
    }

    private synchronized void onAttemptCounted(int earlierAttempts) {
        if (earlierAttempts < limit.attempts()) {
            attempt = earlierAttempts + 1;
            state = State.COUNTED;
            if (stopped) {
                retractAttempt();
            }
            wiring.callbacks().execute(this::wakeReader);
        } else if (!stopped) {
            moveToDeadLetters(earlierAttempts);
        }
    }

    private void moveToDeadLetters(int attempts) {
        DeadLetters.Original message = Objects.requireNonNull(original);
        wiring.deadLetters()
                .publish(message, attempts)
                .whenCompleteAsync((_, error) -> onDeadLetterDone(message, error), wiring.callbacks());
    }

    private synchronized void onDeadLetterDone(DeadLetters.Original message, @Nullable Throwable error) {
        if (error == null) {
            LOG.warn("moved {} to the dead-letter topic {}", message, limit.deadLetterTopic());
            wiring.subscription().acknowledge(Objects.requireNonNull(held));
            finish(message);
        } else {
            Throwable cause =
                    error instanceof CompletionException && error.getCause() != null ? error.getCause() : error;
            failure = new OverlayException(
                    "cannot move " + message + " to the dead-letter topic " + limit.deadLetterTopic() + ": "
                            + cause.getMessage()
                            + "; the message stays unprocessed, and the next subscription tries again",
                    cause);
            wakeReader();
        }
    }

    private void finish(DeadLetters.Original message) {
        wiring.subscription().attempts().clear(message.publisher(), message.number());
        state = State.IDLE;
        held = null;
        original = null;
        wakeReader();
    }

    synchronized void onAcknowledged(Delivery<?> delivery) {
        if (state == State.DELIVERED
                && original != null
                && delivery instanceof Delivery.Message<?> message
                && message.publisher().equals(original.publisher())
                && message.number() >= original.number()) {
            finish(original);
        }
    }

    /** Delivers the held message again after a pause or, if no attempts remain, moves it to the dead-letter topic. */
    synchronized void retry() {
        state = State.WAITING;
        long pauseMillis = attempt >= limit.attempts()
                ? 0
                : Math.min(PAUSE_MILLIS_MAX, PAUSE_MILLIS_MIN << Math.min(attempt - 1, Short.SIZE));
        CompletableFuture.delayedExecutor(pauseMillis, TimeUnit.MILLISECONDS, wiring.callbacks())
                .execute(this::countAttempt);
    }

    /**
     * Ends the deliveries. An attempt that is recorded, but not yet delivered, is retracted.
     *
     * @param retractsDelivered whether to also retract the attempt of a delivered, unacknowledged message
     */
    synchronized void stop(boolean retractsDelivered) {
        stopped = true;
        if (state == State.COUNTED || (retractsDelivered && state == State.DELIVERED)) {
            retractAttempt();
        }
        wakeReader();
    }

    private void retractAttempt() {
        DeadLetters.Original message = Objects.requireNonNull(original);
        wiring.subscription().attempts().retract(message.publisher(), message.number());
        state = State.WAITING;
    }

    private synchronized void wakeReader() {
        if (isReaderWaiting) {
            isReaderWaiting = false;
            wiring.wake().run();
        }
    }
}

package dev.banyan.server.cli.client;

import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.tree.config.Durations;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Decides for how long the requests of one command are repeated, and tells the user once why it waits. Thread-safe. */
final class RetryPolicy {
    /** How long to retry before the node has ever responded. Short, because the address may be wrong. */
    static final Duration FIRST_CONTACT_TIMEOUT = Duration.ofSeconds(30);

    /** How long to retry once the node has responded. Long enough for its machine to reboot. */
    static final Duration OUTAGE_TIMEOUT = Duration.ofMinutes(5);

    /** How long to retry after an outage: a restarted node might not know a rollout until it rejoins its group. */
    static final Duration REJOIN_TIMEOUT = Duration.ofMinutes(1);

    /** The delay between attempts. Short, so that a waiting request keeps its place in the node's queue. */
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    private static final Duration DELAY_AFTER_FIRST_FAILURE = Duration.ofMillis(200);

    private final LongSupplier nanoClock;
    private final Consumer<Duration> pause;
    private final Consumer<String> notes;

    // Guarded by this object.
    private Optional<Duration> timeLimit = Optional.empty();
    private Optional<Long> outageStartNanos = Optional.empty();
    private Optional<Long> outageEndNanos = Optional.empty();
    private Optional<Long> startNanos = Optional.empty();
    private boolean hasResponded;
    private boolean isOutageNoted;
    private String notedWaitReason = "";

    RetryPolicy(LongSupplier nanoClock, Consumer<Duration> pause, Consumer<String> notes) {
        this.nanoClock = nanoClock;
        this.pause = pause;
        this.notes = notes;
    }

    /**
     * Limits the total time for uploading and waiting in the node's queue, and discards the time counted so far. The
     * limit also caps the retries while the node is unreachable.
     */
    synchronized void setTimeLimit(Duration limit) {
        timeLimit = Optional.of(limit);
        startNanos = Optional.empty();
    }

    /** Starts to count time towards the limit, unless it is being counted already. */
    synchronized void startClock() {
        if (startNanos.isEmpty()) {
            startNanos = Optional.of(nanoClock.getAsLong());
        }
    }

    /** The time left until the limit, negative once the limit has passed; empty without a limit. */
    synchronized Optional<Duration> remaining() {
        return timeLimit.map(limit -> limit.minus(startNanos.map(this::since).orElse(Duration.ZERO)));
    }

    /** Returns the read timeout. A shorter {@linkplain #setTimeLimit limit} reduces the timeout, but not below the time that a busy node needs to respond. */
    synchronized Duration readTimeout() {
        return timeLimit
                .filter(limit -> limit.compareTo(HttpsEndpoint.READ_TIMEOUT) < 0)
                .map(limit -> Collections.max(List.of(limit, AdminClient.RESPONSE_TIMEOUT)))
                .orElse(HttpsEndpoint.READ_TIMEOUT);
    }

    private Duration since(long nanos) {
        return Duration.ofNanos(nanoClock.getAsLong() - nanos);
    }

    /** Records that the node has responded, even if only to say that it is busy. This ends any outage. */
    synchronized void recordResponse() {
        if (outageStartNanos.isPresent()) {
            outageEndNanos = Optional.of(nanoClock.getAsLong());
        }
        outageStartNanos = Optional.empty();
        isOutageNoted = false;
        hasResponded = true;
    }

    /** Records a failed attempt. Returns false if the outage has lasted too long; else pauses and returns true. */
    boolean awaitRecovery(String failure) {
        Optional<Duration> delay = delayAfterFailure(failure);
        delay.ifPresent(pause);
        return delay.isPresent();
    }

    private synchronized Optional<Duration> delayAfterFailure(String failure) {
        if (outageStartNanos.isEmpty()) {
            outageStartNanos = Optional.of(nanoClock.getAsLong());
            return Optional.of(DELAY_AFTER_FIRST_FAILURE);
        }
        Duration defaultLimit = hasResponded ? OUTAGE_TIMEOUT : FIRST_CONTACT_TIMEOUT;
        Duration limit =
                timeLimit.filter(given -> given.compareTo(defaultLimit) < 0).orElse(defaultLimit);
        if (since(outageStartNanos.get()).compareTo(limit) >= 0) {
            return Optional.empty();
        }
        if (!isOutageNoted) {
            isOutageNoted = true;
            notes.accept(failure + "; retrying for up to " + Durations.format(limit));
        }
        return Optional.of(INTERVAL);
    }

    /** If the node may still be rejoining its group after an outage, pauses and returns true. */
    boolean awaitRejoin() {
        synchronized (this) {
            if (outageEndNanos
                    .filter(end -> since(end).compareTo(REJOIN_TIMEOUT) < 0)
                    .isEmpty()) {
                return false;
            }
        }
        pause.accept(INTERVAL);
        return true;
    }

    /** Pauses once before a retry at a busy node, or throws {@link CommandFailedException} if the time limit has passed. */
    void pauseAtBusyNode(String reason) {
        synchronized (this) {
            startClock();
            if (remaining().filter(left -> !left.isPositive()).isPresent()) {
                throw new CommandFailedException(
                        "timed out, and nothing was changed: " + reason + "; retry, or raise --timeout");
            }
            if (!notedWaitReason.equals(reason)) {
                notedWaitReason = reason;
                notes.accept(reason + "; waiting");
            }
        }
        pause.accept(INTERVAL);
    }
}

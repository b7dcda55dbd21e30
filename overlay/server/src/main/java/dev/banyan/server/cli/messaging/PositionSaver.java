package dev.banyan.server.cli.messaging;

import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Console;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Saves a durable subscription's position during one connection to the node, by acknowledging the events that the reader of stdout
 * has consumed. Has its own thread, because a slow reader blocks the thread that prints. Thread-safe.
 */
final class PositionSaver implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** Sends an acknowledgement to the node; {@code end} also ends the subscription. */
    interface Acknowledger {
        void acknowledge(@Nullable String ack, boolean end);
    }

    private final Console console;
    private final PrintedEvents printed;
    private final Acknowledger acknowledger;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("banyan-acknowledger").daemon().factory());
    private boolean suppressesWarning;
    private boolean hasStoppedSaving;

    PositionSaver(Console console, PrintedEvents printed, Acknowledger acknowledger) {
        this.console = console;
        this.printed = printed;
        this.acknowledger = acknowledger;
    }

    void start() {
        var _ = timer.scheduleWithFixedDelay(
                this::save, INTERVAL.toMillis(), INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Acknowledges the events that have been read. Only the first of consecutive failures is reported; the next call tries again. */
    synchronized void save() {
        if (hasStoppedSaving) {
            return;
        }
        try {
            printed.acknowledge(ack -> acknowledger.acknowledge(ack, false));
            suppressesWarning = false;
        } catch (CommandFailedException e) {
            if (!suppressesWarning) {
                console.notice("warning: the position was not saved: " + e.getMessage());
            }
            suppressesWarning = true;
        }
    }

    /** Stops saving. If an event has been read, acknowledges it, ends the subscription, and waits until the position is on disk. */
    synchronized void end() {
        hasStoppedSaving = true;
        printed.lastReadAck().ifPresent(ack -> acknowledger.acknowledge(ack, true));
    }

    /**
     * Like {@link #end}, but ends the subscription even if no event was read, so that the node does not count a failed
     * delivery attempt.
     */
    synchronized void endWithoutFailedDelivery() {
        hasStoppedSaving = true;
        acknowledger.acknowledge(printed.lastReadAck().orElse(null), true);
    }

    /** Ends the subscription early, after a termination signal or a gap. Does nothing if saving has stopped. */
    synchronized void endEarly(boolean hasDeliveryLimit) {
        if (hasStoppedSaving) {
            return;
        }
        if (hasDeliveryLimit) {
            endWithoutFailedDelivery();
        } else {
            end();
        }
    }

    /** Saves once more, ignoring failure. A node that has not restarted accepts acknowledgements even after the connection has ended. */
    @Override
    public synchronized void close() {
        timer.shutdown();
        suppressesWarning = true;
        save();
        hasStoppedSaving = true;
        printed.forgetEvents();
    }
}

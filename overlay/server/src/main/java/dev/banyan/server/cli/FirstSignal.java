package dev.banyan.server.cli;

import java.time.Duration;
import java.util.function.LongSupplier;

/** Forwards the first termination signal to another receiver. A second signal stops the process immediately. */
public class FirstSignal implements Signals.Receiver {
    /**
     * The same signal within this time is ignored: timeout(1), for example, signals the process and then its group.
     */
    private static final Duration DUPLICATE_WINDOW = Duration.ofMillis(500);

    private final Signals signals;
    private final LongSupplier nanoClock;
    private final Signals.Receiver receiver;
    private String firstSignalName = "";
    private long firstNanos;

    /** Creates a receiver that forwards the first signal to {@code receiver}, on the signal's thread. */
    public FirstSignal(Signals signals, LongSupplier nanoClock, Signals.Receiver receiver) {
        this.signals = signals;
        this.nanoClock = nanoClock;
        this.receiver = receiver;
    }

    @Override
    public final void received(String name, int number) {
        if (recordIfFirst(name)) {
            receiver.received(name, number);
        } else if (!isDuplicate(name)) {
            signals.halt(ExitCode.ofSignal(number));
        }
    }

    private synchronized boolean recordIfFirst(String name) {
        if (!firstSignalName.isEmpty()) {
            return false;
        }
        firstSignalName = name;
        firstNanos = nanoClock.getAsLong();
        return true;
    }

    private synchronized boolean isDuplicate(String name) {
        return name.equals(firstSignalName) && nanoClock.getAsLong() - firstNanos < DUPLICATE_WINDOW.toNanos();
    }
}

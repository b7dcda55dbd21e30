package dev.banyan.server.cli;

import java.time.Duration;
import java.util.function.LongSupplier;

/** Hands on the first signal that a command gets; a second one stops the process at once. */
public class FirstSignal implements Signals.Receiver {
    /** timeout(1), for one, sends a signal to the process and then to its group, so that it comes twice. */
    private static final Duration ECHO = Duration.ofMillis(500);

    private final Signals signals;
    private final LongSupplier nanoClock;
    private final Signals.Receiver receiver;
    private String first = "";
    private long firstNanos;

    /** @param receiver gets the first signal, on a thread of its own */
    public FirstSignal(Signals signals, LongSupplier nanoClock, Signals.Receiver receiver) {
        this.signals = signals;
        this.nanoClock = nanoClock;
        this.receiver = receiver;
    }

    @Override
    public final void received(String name, int number) {
        if (isFirst(name)) {
            receiver.received(name, number);
        } else if (!isEcho(name)) {
            signals.halt(ExitCode.ofSignal(number));
        }
    }

    private synchronized boolean isFirst(String name) {
        if (!first.isEmpty()) {
            return false;
        }
        first = name;
        firstNanos = nanoClock.getAsLong();
        return true;
    }

    private synchronized boolean isEcho(String name) {
        return name.equals(first) && nanoClock.getAsLong() - firstNanos < ECHO.toNanos();
    }
}

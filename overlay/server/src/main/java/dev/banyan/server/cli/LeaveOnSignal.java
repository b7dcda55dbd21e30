package dev.banyan.server.cli;

import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Makes a node leave on the first signal. A second one stops the process immediately. */
public final class LeaveOnSignal extends FirstSignal {
    /** Creates a receiver that passes the name of the first signal to {@code leave}, on the signal's thread. */
    public LeaveOnSignal(Signals signals, Console console, LongSupplier nanoClock, Consumer<String> leave) {
        super(signals, nanoClock, (name, _) -> {
            console.notice(name + ": leaving gracefully; a second signal stops immediately");
            leave.accept(name);
        });
    }
}

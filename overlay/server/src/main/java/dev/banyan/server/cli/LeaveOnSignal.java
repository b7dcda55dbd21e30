package dev.banyan.server.cli;

import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** What signals do to a command that runs a node: the first one makes the node leave, a second one stops the process at once. */
public final class LeaveOnSignal extends FirstSignal {
    /** @param leave gets the name of the first signal, on a thread of its own */
    public LeaveOnSignal(Signals signals, Console console, LongSupplier nanoClock, Consumer<String> leave) {
        super(signals, nanoClock, (name, number) -> {
            console.note("banyan: " + name + ": leaving gracefully; a second signal stops immediately");
            leave.accept(name);
        });
    }
}

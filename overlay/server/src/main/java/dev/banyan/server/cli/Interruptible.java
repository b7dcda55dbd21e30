package dev.banyan.server.cli;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** Lets a signal end the wait of a command whose work continues on the node. */
public final class Interruptible {
    private Interruptible() {}

    /**
     * Runs a wait that throws {@link CommandFailedException} when its thread is interrupted.
     *
     * @param continues the message after a signal
     */
    public static <T> T await(Signals signals, String continues, Supplier<T> wait) {
        AtomicInteger signal = new AtomicInteger();
        Thread waiting = Thread.currentThread();
        signals.redirect(new FirstSignal(signals, System::nanoTime, (name, number) -> {
            signal.set(number);
            waiting.interrupt();
        }));
        try {
            return wait.get();
        } catch (CommandFailedException e) {
            if (signal.get() == 0) {
                throw e;
            }
            throw new CommandFailedException(continues, ExitCode.ofSignal(signal.get()));
        } finally {
            Thread.interrupted();
        }
    }
}

package dev.banyan.server.cli;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** Lets a signal, such as SIGINT, end a command's wait for work on the node. The work itself continues. */
public final class Interruptible {
    private Interruptible() {}

    /**
     * Runs {@code wait}, a blocking call that must throw {@link CommandFailedException} when its thread is interrupted.
     * The signals remain redirected after this method returns.
     *
     * @param message the error message to report after a signal; it should say that the work continues
     */
    public static <T> T await(Signals signals, String message, Supplier<T> wait) {
        AtomicInteger signalNumber = new AtomicInteger();
        Thread waitingThread = Thread.currentThread();
        signals.redirect(new FirstSignal(signals, System::nanoTime, (_, number) -> {
            signalNumber.set(number);
            waitingThread.interrupt();
        }));
        try {
            return wait.get();
        } catch (CommandFailedException e) {
            if (signalNumber.get() == 0) {
                throw e;
            }
            throw new CommandFailedException(message, ExitCode.ofSignal(signalNumber.get()));
        } finally {
            Thread.interrupted();
        }
    }
}

package dev.banyan.server.cli.messaging;

import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.ExitCode;
import dev.banyan.server.cli.FirstSignal;
import dev.banyan.server.cli.Signals;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * Ends {@code subscribe} on a signal, after any running {@code --exec} command has finished and the position is saved.
 * Merely disconnecting would cause redeliveries, which count against a delivery limit. Thread-safe.
 */
final class SubscriptionStop {
    /** A signal to the process group can end the command of {@code --exec} up to this long before this process handles the signal. */
    private static final Duration SIGNAL_DELAY_MAX = Duration.ofMillis(500);

    private final Consumer<String> notices;
    private final Signals signals;
    private final ReentrantLock commandLock = new ReentrantLock();
    private final CountDownLatch signalled = new CountDownLatch(1);
    private volatile int exitCode;
    private volatile Runnable endAction = () -> {};

    SubscriptionStop(Consumer<String> notices, Signals signals) {
        this.notices = notices;
        this.signals = signals;
    }

    void installHandler() {
        signals.redirect(new FirstSignal(signals, System::nanoTime, this::onSignal));
    }

    /** Sets the action that saves the position and ends the subscription. It must be idempotent. */
    void setEndAction(Runnable action) {
        endAction = action;
    }

    /** Ends the subscription and halts the process on the signal's thread, because the main thread may be blocked on I/O. */
    private void onSignal(String name, int number) {
        exitCode = ExitCode.ofSignal(number);
        signalled.countDown();
        if (commandLock.isLocked()) {
            notices.accept(name + ": waiting for the command of --exec; a second signal stops immediately");
        }
        endAfterRunningCommand();
        signals.halt(exitCode);
    }

    private void endAfterRunningCommand() {
        commandLock.lock();
        try {
            endAction.run();
        } catch (CommandFailedException e) {
            notices.accept("warning: the position was not saved: " + e.getMessage());
        } finally {
            commandLock.unlock();
        }
    }

    boolean isRequested() {
        return signalled.getCount() == 0;
    }

    /** After a signal, ends the subscription and throws {@link CommandFailedException}. */
    void throwIfRequested() {
        if (isRequested()) {
            endAfterRunningCommand();
            throw new CommandFailedException("interrupted", exitCode);
        }
    }

    /**
     * Runs the {@code --exec} command for a message or, after a signal, throws as {@link #throwIfRequested} does. If
     * the first signal arrives during the command, the handler waits for the command to finish.
     */
    void runUnlessSignalled(Runnable command) {
        commandLock.lock();
        try {
            throwIfRequested();
            command.run();
        } catch (MessageProgram.Failure e) {
            if (e.wasSignalled()) {
                awaitSignal();
            }
            throwIfRequested();
            throw e;
        } finally {
            commandLock.unlock();
        }
    }

    private void awaitSignal() {
        try {
            var _ = signalled.await(SIGNAL_DELAY_MAX.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

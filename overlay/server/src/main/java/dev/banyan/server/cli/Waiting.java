package dev.banyan.server.cli;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** The delay between the attempts of a polling command. */
public final class Waiting {
    private Waiting() {}

    /** Sleeps, and throws a {@link CommandFailedException} if the thread is interrupted. */
    public static void pause(Duration time) {
        LockSupport.parkNanos(time.toNanos());
        if (Thread.currentThread().isInterrupted()) {
            throw new CommandFailedException("interrupted");
        }
    }
}

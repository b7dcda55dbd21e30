package dev.banyan.server.cli;

import java.time.Duration;

/** Pauses a command between polls or retries. */
public final class Waiting {
    private Waiting() {}

    /** Sleeps, and throws a {@link CommandFailedException} if the thread is interrupted. */
    public static void pause(Duration time) {
        try {
            Thread.sleep(Math.max(0, time.toMillis()));
        } catch (InterruptedException e) {
            throw CommandFailedException.interrupted(e);
        }
    }
}

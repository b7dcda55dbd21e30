package dev.banyan.server.cli;

/** Helpers for the shutdown hooks of commands. */
public final class Threads {
    private Threads() {}

    /** Removes a shutdown hook, unless the shutdown has begun. */
    public static void removeShutdownHook(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // The hook runs, or has run.
        }
    }
}

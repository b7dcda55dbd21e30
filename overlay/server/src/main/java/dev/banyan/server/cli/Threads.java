package dev.banyan.server.cli;

/** Helpers for the background threads of commands. */
public final class Threads {
    private Threads() {}

    /** Returns an unstarted daemon thread, so that a blocked read cannot keep the process alive after the command. */
    public static Thread daemon(String name, Runnable task) {
        return Thread.ofPlatform().name(name).daemon().unstarted(task);
    }

    /** Removes a shutdown hook, unless the shutdown has begun. */
    public static void removeShutdownHook(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // The hook runs, or has run.
        }
    }
}

package dev.banyan.bench.harness;

/** Runs an action when the JVM shuts down, for example after Ctrl-C, unless {@link #close} was called first. Thread-safe. */
public final class ShutdownHook implements AutoCloseable {
    private final Thread thread;

    /**
     * Registers the action, which runs on a thread with the given name.
     *
     * @throws BenchException if the JVM is already shutting down
     */
    public ShutdownHook(String name, Runnable action) {
        thread = new Thread(action, name);
        try {
            Runtime.getRuntime().addShutdownHook(thread);
        } catch (IllegalStateException e) {
            throw new BenchException("interrupted", e);
        }
    }

    @Override
    public void close() {
        try {
            Runtime.getRuntime().removeShutdownHook(thread);
        } catch (IllegalStateException e) {
            return; // the JVM is shutting down, and runs the action
        }
    }
}

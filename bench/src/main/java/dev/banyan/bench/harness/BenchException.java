package dev.banyan.bench.harness;

/** A failure that ends a benchmark. The message is shown to the user, and gives the cause and the next step. */
public final class BenchException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public BenchException(String message) {
        super(message);
    }

    public BenchException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Restores the thread's interrupt status, and returns the exception that ends the run. */
    public static BenchException interrupted(InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new BenchException("interrupted", cause);
    }
}

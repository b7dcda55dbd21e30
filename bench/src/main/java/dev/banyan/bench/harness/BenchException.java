package dev.banyan.bench.harness;

/** A failure of a benchmark or of one of its steps. The message tells the user the cause and what to do. */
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

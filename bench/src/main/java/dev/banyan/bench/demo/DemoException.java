package dev.banyan.bench.demo;

/** A failure of the demo. The message is one line for the user, with the offending value and the next step. */
public final class DemoException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public DemoException(String message) {
        super(message);
    }

    public DemoException(String message, Throwable cause) {
        super(message, cause);
    }
}

package dev.banyan.bench.chaos.history;

/**
 * The outcome of a command or request.
 *
 * @param code the exit code; for a request, 0 (success) or 1; {@link #UNKNOWN} if the client gave up or was killed
 * @param message the error, if any
 */
public record Result(int code, String message) {
    /** The code of an operation that may or may not have taken effect, and may still do so. */
    public static final int UNKNOWN = -1;

    public static final Result SUCCESS = new Result(0, "");

    private static final int MESSAGE_CHARS_MAX = 400;

    public Result {
        message = message.strip().replaceAll("\\s*\\R\\s*", " | ");
        if (message.length() > MESSAGE_CHARS_MAX) {
            message = "..." + message.substring(message.length() - MESSAGE_CHARS_MAX);
        }
    }

    /** Returns the result of a request that failed. */
    public static Result failure(String message) {
        return new Result(1, message);
    }

    public boolean succeeded() {
        return code == 0;
    }

    @Override
    public String toString() {
        if (succeeded()) {
            return "succeeded";
        }
        return (code == UNKNOWN ? "no result" : "failed with " + code) + " (" + message + ")";
    }
}

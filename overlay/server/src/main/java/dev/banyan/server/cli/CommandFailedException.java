package dev.banyan.server.cli;

/**
 * A command failed. The message is shown to the user, in one line: what failed, with which value, and what to do next.
 */
public final class CommandFailedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final int exitCode;

    public CommandFailedException(String message) {
        this(message, ExitCode.FAILED);
    }

    public CommandFailedException(String message, int exitCode) {
        super(message);
        this.exitCode = exitCode;
    }

    public CommandFailedException(String message, Throwable cause) {
        super(message, cause);
        this.exitCode = ExitCode.FAILED;
    }

    public int exitCode() {
        return exitCode;
    }
}

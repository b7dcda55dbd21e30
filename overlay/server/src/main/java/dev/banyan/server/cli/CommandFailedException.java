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

    /** Reports a cause whose message is already meant for the user. */
    public CommandFailedException(Throwable cause) {
        this(String.valueOf(cause.getMessage()), cause);
    }

    /** Returns a failure with {@link ExitCode#USAGE}. Unlike a {@link UsageException}, it does not point to the help. */
    public static CommandFailedException usage(String message) {
        return new CommandFailedException(message, ExitCode.USAGE);
    }

    /** Restores the interrupt status of the current thread, and returns the failure to throw. */
    public static CommandFailedException interrupted(InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new CommandFailedException("interrupted", cause);
    }

    public int exitCode() {
        return exitCode;
    }
}

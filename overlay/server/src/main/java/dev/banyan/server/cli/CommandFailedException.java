package dev.banyan.server.cli;

/** A command could not do what it was asked; the message is written for the user and says what to do next. */
public final class CommandFailedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final int exitCode;

    /** @param message one line: what failed, with which value, what to do next */
    public CommandFailedException(String message) {
        this(message, ExitCode.FAILED);
    }

    /** @param message one line: what failed, with which value, what to do next */
    public CommandFailedException(String message, int exitCode) {
        super(message);
        this.exitCode = exitCode;
    }

    /** @param message one line: what failed, with which value, what to do next */
    public CommandFailedException(String message, Throwable cause) {
        super(message, cause);
        this.exitCode = ExitCode.FAILED;
    }

    /** How the command ends because of it. */
    public int exitCode() {
        return exitCode;
    }
}

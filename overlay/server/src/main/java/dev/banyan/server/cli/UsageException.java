package dev.banyan.server.cli;

import java.util.function.Supplier;

/** The arguments of a command are invalid. Reported like an error of the parser, with a pointer to the command's help. */
public final class UsageException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public UsageException(String message) {
        super(message);
    }

    /** Runs a step that validates arguments, and reports its {@link IllegalArgumentException} as a usage error. */
    public static <T> T validating(Supplier<T> step) {
        try {
            return step.get();
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }
}

package dev.banyan.server.admin.request;

import java.util.function.Supplier;

/** An invalid request. Its message is returned to the client with status 400. */
public final class BadRequestException extends RuntimeException {
    private static final long serialVersionUID = 1;
    private static final int QUOTED_CHARS_MAX = 100;

    /** The message should name the invalid field or parameter, and say how to correct it. */
    public BadRequestException(String message) {
        super(message);
    }

    /** Runs a step that validates input, and reports its {@link IllegalArgumentException} as a bad request. */
    public static <T> T validating(Supplier<T> step) {
        return validating("", step);
    }

    /** As {@link #validating(Supplier)}, with a prefix for the message. */
    public static <T> T validating(String prefix, Supplier<T> step) {
        try {
            return step.get();
        } catch (IllegalArgumentException e) {
            throw new BadRequestException(prefix + e.getMessage());
        }
    }

    /** Quotes and truncates a value for an error message. */
    public static String quoted(String value) {
        return "'" + (value.length() <= QUOTED_CHARS_MAX ? value : value.substring(0, QUOTED_CHARS_MAX) + "...") + "'";
    }
}

package dev.banyan.spring;

import org.jspecify.annotations.Nullable;

/** A start-up failure that the operator can correct. It is reported without a stack trace. */
final class NodeStartException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String action;

    NodeStartException(String message, String action, @Nullable Throwable cause) {
        super(message, cause);
        this.action = action;
    }

    /** Creates the exception for a missing, unknown or invalid setting. */
    static NodeStartException invalidSetting(String message, @Nullable Throwable cause) {
        return new NodeStartException(message, "Correct the setting in the application's configuration.", cause);
    }

    /** What the operator should do, for the "Action" section of Spring Boot's failure report. */
    String action() {
        return action;
    }
}

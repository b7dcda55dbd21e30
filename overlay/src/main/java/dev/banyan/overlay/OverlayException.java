package dev.banyan.overlay;

import org.jspecify.annotations.Nullable;

/**
 * A requested operation failed. The message states what failed, the offending value, and what to do next. Its wording
 * may change between versions.
 */
public class OverlayException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** Creates an exception with a message for the user. */
    public OverlayException(String message) {
        super(message);
    }

    /** Creates an exception with a cause, and a message for the user. */
    public OverlayException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}

package dev.banyan.overlay;

import org.jspecify.annotations.Nullable;

/**
 * A requested operation failed. The message states what failed, the offending value, and what to do next. Its wording
 * may change between versions, so code should test the {@link #reason}.
 */
public class OverlayException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** The kind of a failure. Later releases may add reasons, and use them for failures that are now {@link #OTHER}. */
    public enum Reason {
        /** A wait has timed out. The operation may still take effect. */
        TIMEOUT,
        /** The waiting thread was interrupted, and keeps its interrupt flag. */
        INTERRUPTED,
        /** A publisher has too many unsent or unacknowledged messages. The message was not published; retry it later. */
        BUFFER_FULL,
        /** A message, state value or query exceeds its size limit. */
        TOO_LARGE,
        /** The codec cannot encode or decode a value. */
        CODEC,
        /** The publisher, subscription, group or node was closed, or has stopped because of the error in the message. */
        CLOSED,
        /** A message lacks the required subscribers or stored copies. Some subscribers may still have received it. */
        NOT_ACKNOWLEDGED,
        /** A subscription has missed messages, or may have. */
        MESSAGES_MISSED,
        /** A name, label or selector matches no member. */
        NO_SUCH_MEMBER,
        /** Any other failure, such as an invalid name or an unreadable file. */
        OTHER
    }

    private final Reason reason;

    /** Creates an exception with a message for the user, and {@link Reason#OTHER}. */
    public OverlayException(String message) {
        this(Reason.OTHER, message);
    }

    /** Creates an exception with a message for the user. It has the reason of its cause, or else {@link Reason#OTHER}. */
    public OverlayException(String message, @Nullable Throwable cause) {
        this(cause instanceof OverlayException failure ? failure.reason : Reason.OTHER, message, cause);
    }

    /** Creates an exception with a reason, and a message for the user. */
    public OverlayException(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    /** Creates an exception with a reason, a message for the user, and a cause. */
    public OverlayException(Reason reason, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.reason = reason;
    }

    /** Returns the kind of this failure. */
    public Reason reason() {
        return reason;
    }
}

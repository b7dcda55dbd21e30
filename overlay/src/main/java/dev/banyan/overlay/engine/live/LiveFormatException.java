package dev.banyan.overlay.engine.live;

/** Thrown when a peer sends a malformed frame. The message names the invalid field and its value. */
public final class LiveFormatException extends Exception {
    private static final long serialVersionUID = 1L;

    /** Creates the exception without a stack trace, because a peer can cause many such exceptions. */
    LiveFormatException(String message) {
        super(message, null, false, false);
    }
}

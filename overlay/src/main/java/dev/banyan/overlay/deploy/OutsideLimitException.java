package dev.banyan.overlay.deploy;

import dev.banyan.overlay.OverlayException;

/** A command would affect members outside {@link Requester#limit}. Nothing has changed. */
public final class OutsideLimitException extends OverlayException {
    private static final long serialVersionUID = 1;

    /** Creates an exception with a message for the user. */
    public OutsideLimitException(String message) {
        super(message);
    }
}

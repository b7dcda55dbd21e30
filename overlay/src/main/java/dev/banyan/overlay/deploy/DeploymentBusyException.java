package dev.banyan.overlay.deploy;

import dev.banyan.overlay.OverlayException;

/**
 * A {@link Requester}'s deployment must wait for a rollout or an earlier request. Nothing has changed. The request keeps its place in the queue if it is
 * repeated with the same {@link Requester#requestKey} at least every 30 s.
 */
public final class DeploymentBusyException extends OverlayException {
    private static final long serialVersionUID = 1;

    /** Creates an exception with a message for the user. */
    public DeploymentBusyException(String message) {
        super(message);
    }
}

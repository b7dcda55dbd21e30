package dev.banyan.overlay.deploy.core;

/** A command does not apply to the state of the deployment. The message tells the operator what to do instead. */
public final class CommandRefusedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    CommandRefusedException(String message) {
        super(message);
    }
}

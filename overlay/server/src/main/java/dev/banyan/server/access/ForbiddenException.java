package dev.banyan.server.access;

/** A request exceeds its caller's grant. The message is for the caller, and reveals nothing outside the grant. */
public final class ForbiddenException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public ForbiddenException(String message) {
        super(message);
    }
}

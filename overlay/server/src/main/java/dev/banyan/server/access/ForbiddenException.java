package dev.banyan.server.access;

/** A request exceeds its caller's access grant. The message, for the caller, reveals nothing outside the grant. */
public final class ForbiddenException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public ForbiddenException(String message) {
        super(message);
    }
}

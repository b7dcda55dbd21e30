package dev.banyan.overlay.files.release.core;

/** There is no version to roll back to; the message says why and what to do next. */
public final class RollbackRefusedException extends Exception {
    private static final long serialVersionUID = 1L;

    RollbackRefusedException(String message) {
        super(message);
    }
}

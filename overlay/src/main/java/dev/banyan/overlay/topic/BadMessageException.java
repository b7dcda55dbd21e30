package dev.banyan.overlay.topic;

/** Thrown for stream bytes that are not a well-formed message. */
final class BadMessageException extends Exception {
    private static final long serialVersionUID = 1;

    BadMessageException(String message) {
        super(message);
    }
}

package dev.banyan.overlay.net.link;

/** The {@link LinkService} could not start. The message says what failed and what to do. */
public final class LinkServiceException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    LinkServiceException(String message) {
        super(message);
    }

    LinkServiceException(String message, Throwable cause) {
        super(message, cause);
    }
}

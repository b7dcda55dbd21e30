package dev.banyan.server.admin.routes;

/** An invalid request. Its message is returned to the client with status 400. */
final class BadRequestException extends RuntimeException {
    private static final long serialVersionUID = 1;
    private static final int QUOTED_CHARS = 100;

    BadRequestException(String message) {
        super(message);
    }

    /** Quotes and truncates a value for an error message. */
    static String quoted(String value) {
        return "'" + (value.length() <= QUOTED_CHARS ? value : value.substring(0, QUOTED_CHARS) + "...") + "'";
    }
}

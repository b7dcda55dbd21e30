package dev.banyan.server.admin.registry;

import dev.banyan.server.mirror.common.Status;

/** The failure of a registry request, with an HTTP status and an OCI error code. The client sees the message. */
final class RegistryException extends RuntimeException {
    private static final long serialVersionUID = 1;
    private static final int MESSAGE_CHARS_MAX = 1000;

    /** The error codes of the OCI distribution specification, each with its usual status. */
    enum Code {
        BLOB_UNKNOWN(Status.NOT_FOUND),
        BLOB_UPLOAD_INVALID(Status.RANGE_NOT_SATISFIABLE),
        BLOB_UPLOAD_UNKNOWN(Status.NOT_FOUND),
        DIGEST_INVALID(Status.BAD_REQUEST),
        MANIFEST_BLOB_UNKNOWN(Status.BAD_REQUEST),
        MANIFEST_INVALID(Status.BAD_REQUEST),
        MANIFEST_UNKNOWN(Status.NOT_FOUND),
        NAME_INVALID(Status.BAD_REQUEST),
        NAME_UNKNOWN(Status.NOT_FOUND),
        SIZE_INVALID(Status.CONTENT_TOO_LARGE),
        DENIED(Status.FORBIDDEN),
        UNSUPPORTED(Status.METHOD_NOT_ALLOWED),
        TOOMANYREQUESTS(Status.TOO_MANY_REQUESTS);

        private final int status;

        Code(int status) {
            this.status = status;
        }

        /** Returns an exception with this code and its usual status. */
        RegistryException because(String message) {
            return new RegistryException(status, this, message);
        }
    }

    private final int status;
    private final Code code;

    /** Truncates the message and replaces its control characters, because it may quote the request. */
    RegistryException(int status, Code code, String message) {
        super(message.substring(0, Math.min(message.length(), MESSAGE_CHARS_MAX))
                .replaceAll("\\p{Cc}", " "));
        this.status = status;
        this.code = code;
    }

    int status() {
        return status;
    }

    Code code() {
        return code;
    }
}

package dev.banyan.server.registry;

/** A refused request. The message is for the client. */
final class RegistryException extends RuntimeException {
    private static final long serialVersionUID = 1;
    private static final int MESSAGE_CHARS_MAX = 1000;

    /** The error codes of the OCI distribution specification. */
    enum Code {
        BLOB_UNKNOWN,
        BLOB_UPLOAD_INVALID,
        BLOB_UPLOAD_UNKNOWN,
        DIGEST_INVALID,
        MANIFEST_BLOB_UNKNOWN,
        MANIFEST_INVALID,
        MANIFEST_UNKNOWN,
        NAME_INVALID,
        NAME_UNKNOWN,
        SIZE_INVALID,
        DENIED,
        UNSUPPORTED,
        TOOMANYREQUESTS
    }

    private final int status;
    private final Code code;

    /** @param message may quote the request */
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

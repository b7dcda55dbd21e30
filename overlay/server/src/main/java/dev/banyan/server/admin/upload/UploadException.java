package dev.banyan.server.admin.upload;

import dev.banyan.overlay.OverlayException;

/** The node refuses a request about an upload. The message is for the user. */
public final class UploadException extends OverlayException {
    private static final long serialVersionUID = 1;

    /** The cause, with the HTTP status and the error code by which clients recognise it. */
    public enum Reason {
        INVALID(400, "invalid-upload"),
        /** The upload has expired, was deleted, was lost in a restart of the node, or belongs to another caller. */
        UNKNOWN(404, "unknown-upload"),
        INCOMPLETE(409, "incomplete-upload"),
        TOO_LARGE(413, "upload-too-large"),
        TOO_MANY(429, "too-many-uploads"),
        NO_SPACE(507, "no-space");

        private final int status;
        private final String code;

        Reason(int status, String code) {
            this.status = status;
            this.code = code;
        }

        public int status() {
            return status;
        }

        public String code() {
            return code;
        }
    }

    private final Reason reason;

    public UploadException(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    /** A malformed request. */
    public static UploadException invalid(String message) {
        return new UploadException(Reason.INVALID, message);
    }

    static UploadException unknown() {
        return new UploadException(
                Reason.UNKNOWN, "the upload is unknown; it has expired or the node has restarted, so upload it again");
    }

    public Reason uploadReason() {
        return reason;
    }
}

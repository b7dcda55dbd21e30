package dev.banyan.overlay.group.enrol;

import java.io.IOException;

/** A certificate could not be obtained. The message is meant for the operator, and contains no secret. */
public final class EnrolException extends IOException {
    private static final long serialVersionUID = 1;

    private final EnrolResponse.Cause kind;
    private final boolean mayRetry;

    EnrolException(EnrolResponse.Cause kind, String message) {
        this(kind, message, kind == EnrolResponse.Cause.RETRY);
    }

    EnrolException(EnrolResponse.Cause kind, String message, boolean mayRetry) {
        super(message);
        this.kind = kind;
        this.mayRetry = mayRetry;
    }

    /** Whether to try again. False if a proxy refused the connection, although the kind is then {@code RETRY}. */
    public boolean mayRetry() {
        return mayRetry;
    }

    /** The kind of failure, which tells whether another attempt or another name may succeed. */
    public EnrolResponse.Cause kind() {
        return kind;
    }
}

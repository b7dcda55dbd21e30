package dev.banyan.server.mirror.registry;

import java.io.IOException;

/** Thrown if the group cannot deliver some content. The registry might still deliver it directly. */
final class GroupException extends IOException {
    private static final long serialVersionUID = 1;

    GroupException(String reason) {
        super(reason);
    }

    GroupException(Throwable cause) {
        super(cause.getMessage(), cause);
    }
}

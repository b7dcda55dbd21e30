package dev.banyan.server.mirror.registry;

import java.io.IOException;

/** The group cannot deliver content. The registry may still deliver it directly. */
final class GroupException extends IOException {
    private static final long serialVersionUID = 1;

    GroupException(String reason) {
        super(reason);
    }

    GroupException(Throwable cause) {
        super(cause.getMessage(), cause);
    }
}

package dev.banyan.server.admin.image;

import java.io.IOException;

/** A manifest refers to a blob or to another manifest that is not in its archive, or has not been pushed. */
public final class MissingBlobException extends IOException {
    private static final long serialVersionUID = 1;

    MissingBlobException(String message) {
        super(message);
    }
}

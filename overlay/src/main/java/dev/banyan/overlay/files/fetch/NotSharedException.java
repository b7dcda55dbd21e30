package dev.banyan.overlay.files.fetch;

import java.io.IOException;

/** The node cannot supply some content, but the client can download it from the origin itself. The message says why. */
public final class NotSharedException extends IOException {
    private static final long serialVersionUID = 1;

    /** @param reason a clause such as "the origin does not state its length" */
    public NotSharedException(String reason) {
        super(reason);
    }
}

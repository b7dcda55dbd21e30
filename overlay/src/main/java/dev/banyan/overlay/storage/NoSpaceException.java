package dev.banyan.overlay.storage;

import java.io.IOException;

/** Content does not fit, even after eviction. The message says what uses the space. */
public final class NoSpaceException extends IOException {
    private static final long serialVersionUID = 1;

    NoSpaceException(String message) {
        super(message);
    }
}

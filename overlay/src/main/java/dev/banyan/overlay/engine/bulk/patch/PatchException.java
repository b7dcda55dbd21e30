package dev.banyan.overlay.engine.bulk.patch;

import java.io.IOException;

/** A patch is malformed, has an unknown format or does not fit the old version to which it is applied. */
public class PatchException extends IOException {
    private static final long serialVersionUID = 1L;

    public PatchException(String message) {
        super(message);
    }
}

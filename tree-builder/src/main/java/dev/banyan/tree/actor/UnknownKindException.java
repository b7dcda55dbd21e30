package dev.banyan.tree.actor;

import java.io.IOException;

/** The bytes are a message of a kind that this version does not know; a later one may. */
public final class UnknownKindException extends IOException {
    private static final long serialVersionUID = 1;

    UnknownKindException(String kind) {
        super("unknown message kind: " + kind);
    }
}

package dev.banyan.tree.actor;

import java.io.IOException;

/** Signals a message of a kind that this version does not know, such as one from a later version. */
public final class UnknownKindException extends IOException {
    private static final long serialVersionUID = 1;

    final String kind;

    UnknownKindException(String kind) {
        super("unknown message kind: " + kind);
        this.kind = kind;
    }
}

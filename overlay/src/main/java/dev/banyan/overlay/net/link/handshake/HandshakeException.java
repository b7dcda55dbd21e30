package dev.banyan.overlay.net.link.handshake;

import dev.banyan.overlay.net.link.frame.LinkReason;

/** A handshake frame that cannot be read or accepted. */
public final class HandshakeException extends Exception {
    private static final long serialVersionUID = 1L;

    private final LinkReason reason;

    public HandshakeException(LinkReason reason, String message) {
        super(message);
        this.reason = reason;
    }

    public LinkReason reason() {
        return reason;
    }
}

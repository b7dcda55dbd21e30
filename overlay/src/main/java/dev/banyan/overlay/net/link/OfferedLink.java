package dev.banyan.overlay.net.link;

import dev.banyan.overlay.net.link.frame.LinkReason;
import dev.banyan.overlay.net.link.handshake.Hello;

/** An incoming link that waits to be accepted or refused. Only the first decision takes effect. Thread-safe. */
public interface OfferedLink {
    /** Returns the peer's hello. The caller must still check its {@link Hello#group} and {@link Hello#kind}. */
    Hello hello();

    /**
     * Accepts the link. The listener receives {@code opened}, or only {@code closed} if the offer has expired or the
     * peer has disconnected.
     */
    void accept(LinkListener listener);

    /**
     * Refuses the link, and increments this node's counter for {@code reason}.
     *
     * @param text a human-readable explanation; truncated to 500 characters
     */
    void refuse(LinkReason reason, String text);
}

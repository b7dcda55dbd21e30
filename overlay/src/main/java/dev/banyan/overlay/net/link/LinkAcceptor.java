package dev.banyan.overlay.net.link;

/** Accepts or refuses the links that other nodes open to this node. */
public interface LinkAcceptor {
    /**
     * Called when a peer offers a link, provided that it has the same cluster name ({@code banyan.cluster}) as this
     * node and a protocol version in common with it. Runs on the link's event loop and must not block. The offer may be
     * accepted or refused now, or later from any thread; it expires after {@code handshake-timeout}.
     */
    void offered(OfferedLink offered);
}

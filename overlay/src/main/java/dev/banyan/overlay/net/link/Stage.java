package dev.banyan.overlay.net.link;

import dev.banyan.overlay.net.link.frame.Frame;
import dev.banyan.overlay.net.link.frame.LinkReason;

/** The handler for a connection's current state: handshake, open or closing. Called on the connection's event loop. */
interface Stage {
    /** Handles a frame that the current {@code FrameRules} allow. The stage must release it. */
    void onFrame(Frame frame);

    /** Called when the bytes received from the peer violate the protocol, or TLS fails. No further frames follow. */
    void fault(LinkReason reason, String detail);

    /** The last call: the socket has closed. Unless the stage has finished or been aborted, the connection was lost. */
    void onSocketClosed(Loss loss);

    /** This node has aborted the connection. The stage must notify any listener, but sends and logs nothing. */
    void aborted();

    /** The node is stopping: close gracefully. */
    void stop();

    /** The first bytes have been read from the socket. They may belong to the TLS handshake. */
    default void onFirstBytes() {}

    /** A certificate has been revoked or a CA is no longer trusted, so the peer's certificate must be checked again. */
    default void trustChanged() {}

    /** The socket is writable again. */
    default void socketWritable() {}

    /**
     * The circumstances in which a connection was lost.
     *
     * @param detail a human-readable description
     * @param closedByPeer whether the peer's process closed the connection, as opposed to a network failure. Always false for
     *     a connection through a proxy, because the proxy may have closed it
     * @param midFrame whether the received bytes ended within a frame
     */
    record Loss(String detail, boolean closedByPeer, boolean midFrame) {}
}

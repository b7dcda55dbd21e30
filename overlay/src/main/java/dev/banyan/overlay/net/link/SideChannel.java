package dev.banyan.overlay.net.link;

/** A node-wide protocol whose frames travel on the existing tree and mail links. Called on the link's event loop; must not block. */
public interface SideChannel {
    /** A link has opened. Frames of type {@code FrameTypes.SIDE} may be sent on it. */
    void opened(Link link);

    /** A frame of type {@code FrameTypes.SIDE} has arrived. */
    void received(Link link, byte[] payload);

    /** A link that had opened has ended. */
    void closed(Link link);
}

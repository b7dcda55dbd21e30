package dev.banyan.overlay.net.link;

/**
 * A node-wide protocol that shares the node's existing links (connections to peers) instead of opening its own. It runs
 * on all links that connect a parent and a child in a distribution tree ({@code
 * LinkKind.Tree}) or carry control messages ({@code LinkKind.Mail}). The methods are called on the link's event loop
 * and must not block.
 */
public interface SideChannel {
    /** A link has opened. Frames of type {@code FrameTypes.SIDE} may be sent on it. */
    void opened(Link link);

    /** A frame of type {@code FrameTypes.SIDE} has arrived. */
    void received(Link link, byte[] payload);

    /** A link that had opened has ended. */
    void closed(Link link);
}

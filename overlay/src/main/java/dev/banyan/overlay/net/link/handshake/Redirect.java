package dev.banyan.overlay.net.link.handshake;

import dev.banyan.tree.protocol.NodeId;

/**
 * An alternative node that is suggested to a peer whose connection request is refused.
 *
 * @param dataAddress the {@code host:port} on which the alternative node accepts connections
 */
public record Redirect(NodeId node, String dataAddress) {}

package dev.banyan.overlay.net.link.handshake;

import dev.banyan.tree.protocol.NodeId;

/** An alternative node for a refused dialler, with the {@code host:port} on which it accepts links. */
public record Redirect(NodeId node, String dataAddress) {}

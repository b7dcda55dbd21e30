package dev.banyan.overlay.group.mail.core;

import dev.banyan.tree.protocol.NodeId;

/** Identifies the other end of a mail link. It omits the node's incarnation, which may differ between groups. */
record Route(String name, String address) {
    static Route to(NodeId node) {
        return new Route(node.name(), node.address());
    }

    /** The route to whichever node listens at a link address. */
    static Route to(String linkAddress) {
        return new Route("", linkAddress);
    }
}

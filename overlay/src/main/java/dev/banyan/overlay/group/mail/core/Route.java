package dev.banyan.overlay.group.mail.core;

import dev.banyan.tree.protocol.NodeId;

/** Identifies the other end of a mail link. It has no incarnation, because a node may have a different one in each group. */
record Route(String name, String address) {
    static Route to(NodeId node) {
        return new Route(node.name(), node.address());
    }

    /** The route to whichever node listens at a link address. */
    static Route to(String linkAddress) {
        return new Route("", linkAddress);
    }
}

package dev.banyan.overlay.group.core;

import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The tree links of one group at one node, open or on the way: at most one for each peer. */
final class TreeLinks {
    /** One link, from the order to dial or accept it until it is closed. */
    static final class TreeLink {
        final int number;
        final NodeId peer;
        /** What the peer is to this node. */
        final LinkRole role;
        /** Where the peer accepts links; empty for a child, which dials itself. */
        final String dataAddress;

        boolean open;

        private TreeLink(int number, NodeId peer, LinkRole role, String dataAddress) {
            this.number = number;
            this.peer = peer;
            this.role = role;
            this.dataAddress = dataAddress;
        }

        /** What is sent to a child that was just accepted waits until its link is open. */
        boolean isWritable() {
            return open || role == LinkRole.CHILD;
        }
    }

    /** A handful, looked through for every message. */
    private final List<TreeLink> links = new ArrayList<>(4);

    private int lastNumber;

    TreeLink add(NodeId peer, LinkRole role, String dataAddress) {
        TreeLink link = new TreeLink(++lastNumber, peer, role, dataAddress);
        links.add(link);
        return link;
    }

    /** Null if that link is no more. */
    @Nullable
    TreeLink get(int number) {
        for (int i = 0; i < links.size(); i++) {
            if (links.get(i).number == number) {
                return links.get(i);
            }
        }
        return null;
    }

    /** Null if there is none. */
    @Nullable
    TreeLink to(NodeId peer) {
        for (int i = 0; i < links.size(); i++) {
            if (links.get(i).peer.equals(peer)) {
                return links.get(i);
            }
        }
        return null;
    }

    void remove(TreeLink link) {
        links.remove(link);
    }

    /** In the order in which they were dialled or accepted. */
    List<TreeLink> all() {
        return List.copyOf(links);
    }
}

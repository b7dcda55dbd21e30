package dev.banyan.overlay.group.core;

import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The tree links of one group, open or still connecting: at most one for each peer. */
final class TreeLinks {
    /** One link, from its dial or acceptance until it closes. */
    static final class TreeLink {
        final int number;
        final NodeId peer;
        final LinkRole peerRole;
        /** The {@code host:port} that was dialled if the peer is the parent; empty if it is a child. */
        final String dataAddress;

        boolean open;

        private TreeLink(int number, NodeId peer, LinkRole peerRole, String dataAddress) {
            this.number = number;
            this.peer = peer;
            this.peerRole = peerRole;
            this.dataAddress = dataAddress;
        }

        /** A link to a child is writable before it opens, because the host queues its messages. */
        boolean isWritable() {
            return open || peerRole == LinkRole.CHILD;
        }
    }

    /** A list, because a linear search of so few links is fast enough for every message. */
    private final List<TreeLink> links = new ArrayList<>(4);

    private int lastNumber;

    TreeLink add(NodeId peer, LinkRole peerRole, String dataAddress) {
        TreeLink link = new TreeLink(++lastNumber, peer, peerRole, dataAddress);
        links.add(link);
        return link;
    }

    @Nullable
    TreeLink get(int number) {
        for (int i = 0; i < links.size(); i++) {
            if (links.get(i).number == number) {
                return links.get(i);
            }
        }
        return null;
    }

    @Nullable
    TreeLink linkTo(NodeId peer) {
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

    /** Returns the links in the order in which they were dialled or accepted. */
    List<TreeLink> all() {
        return List.copyOf(links);
    }
}

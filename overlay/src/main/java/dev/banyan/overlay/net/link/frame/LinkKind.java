package dev.banyan.overlay.net.link.frame;

import dev.banyan.tree.protocol.NodeId;

/** The purpose of a link. Two nodes may be connected by several links at once, of the same or different kinds. */
public sealed interface LinkKind {
    /**
     * A tree link, which the child dials. The child has either reserved one of the parent's slots beforehand, or
     * requests one in the handshake.
     *
     * @param reservation the number under which the parent reserved the child's slot; 0 if there is a request
     * @param request a request for a slot, in printable ASCII that the tree protocol interprets; empty if there is a
     *     reservation
     */
    record Tree(long reservation, String request) implements LinkKind {
        /** Longest request in characters. */
        public static final int MAX_REQUEST_CHARS = 2000;

        /** Creates the kind for a reserved slot. */
        public Tree(long reservation) {
            this(reservation, "");
        }
    }

    /**
     * A bulk link, which carries the chunks of one file transfer.
     *
     * @param transferId identifies the transfer; 1 to {@value #MAX_TRANSFER_ID_CHARS} characters
     */
    record Bulk(String transferId) implements LinkKind {
        /** Longest transfer id in characters. */
        public static final int MAX_TRANSFER_ID_CHARS = 200;

        public Bulk {
            if (transferId.isBlank() || transferId.length() > MAX_TRANSFER_ID_CHARS) {
                throw new IllegalArgumentException("a transfer ID must have 1 to " + MAX_TRANSFER_ID_CHARS
                        + " characters and must not be blank, had " + transferId.length());
            }
        }
    }

    /**
     * A link for fetching missing data from a peer that is not a tree neighbour. This release does not implement that,
     * and refuses such links. Only {@code banyan doctor} dials one, to find out from the handshake whether the peer
     * belongs to another cluster.
     */
    record Repair() implements LinkKind {}

    /**
     * A mail link, which carries control messages in both directions and for all groups. It has no pings. Its
     * handshake verifies the names of the nodes, but not their incarnations, because a node's incarnation can differ
     * between groups. Dial-backs and the short links of {@code RecordVisits} are also of this kind, with their own
     * group names.
     */
    record Mail() implements LinkKind {
        /** The group name in the handshake of an ordinary mail link. No real group can have this name. */
        public static final String NO_GROUP = "*";

        /** The group name in the handshake of a dial-back: a mail link that only tests whether a node is reachable. */
        public static final String DIAL_BACK = "*dial-back";

        /** The peer to dial when only its address is known. Any node of the cluster may respond. */
        public static final NodeId ANY_NODE = new NodeId("*", 0, "*");

        /** Whether {@code actual} is an acceptable peer for a mail link that is addressed to {@code wanted}. */
        public static boolean isIntendedPeer(NodeId wanted, NodeId actual) {
            return wanted.equals(ANY_NODE) || wanted.name().equals(actual.name());
        }
    }
}

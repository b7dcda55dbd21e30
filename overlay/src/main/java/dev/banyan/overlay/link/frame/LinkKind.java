package dev.banyan.overlay.link.frame;

import dev.banyan.tree.protocol.NodeId;

/** What a link is for. Two neighbours may have one link of each kind (bulk: one per transfer). */
public sealed interface LinkKind {
    /** Dispatches on the kind. */
    <R> R accept(Visitor<R> visitor);

    /**
     * The link between a parent and its child in the tree of a group; the child dials.
     *
     * @param reservation the number with which the parent granted the slot; 0 with a request
     * @param request asks for a slot, as printable ASCII that the owner of the link understands; empty with a reservation
     */
    record Tree(long reservation, String request) implements LinkKind {
        /** Longest request in characters. */
        public static final int MAX_REQUEST_CHARS = 2000;

        /** With a reservation. */
        public Tree(long reservation) {
            this(reservation, "");
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.tree(this);
        }
    }

    /**
     * Carries the chunks of one transfer between two neighbours; paced at the up-limit of the node and those of {@code LinkListener.pacers}.
     *
     * @param transferId names the transfer; 1 to {@value #MAX_TRANSFER_ID_CHARS} characters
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

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.bulk(this);
        }
    }

    /** A short-lived link on which a node fetches what it lacks from a peer that is not its neighbour in the tree. */
    record Repair() implements LinkKind {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.repair(this);
        }
    }

    /**
     * Carries control messages, in both directions and for all groups, between two nodes of which at least one is an edge node. It has no pings.
     * The handshake verifies the names of the nodes, but not their incarnations, which differ between groups.
     */
    record Mail() implements LinkKind {
        /** The group in the handshake of a mail link; no group can have this name. */
        public static final String NO_GROUP = "*";

        /** The group in the handshake of a seed's test connection to a node that may be behind NAT. */
        public static final String DIAL_BACK = "*dial-back";

        /** The peer to dial when only its address is known. Any node of the cluster may respond. */
        public static final NodeId ANY_NODE = new NodeId("*", 0, "*");

        /** Whether {@code actual} is a node that a dial to {@code wanted} may reach. */
        public static boolean reaches(NodeId wanted, NodeId actual) {
            return wanted.equals(ANY_NODE) || wanted.name().equals(actual.name());
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.mail(this);
        }
    }

    /** One method per kind. */
    interface Visitor<R> {
        R tree(Tree kind);

        R bulk(Bulk kind);

        R repair(Repair kind);

        R mail(Mail kind);
    }
}

package dev.banyan.tree.protocol;

import java.util.List;
import java.util.Optional;

/** An action that a {@link TreeProtocol} requests from its host. */
public sealed interface Effect {
    /** Sends a message by mail. Delivery is at most once, and in order for each pair of nodes. */
    record Send(NodeId to, TreeMessage message) implements Effect {}

    /**
     * Sends a message over the open tree link to a neighbour. Delivery is reliable and in order while the link stays
     * open.
     */
    record SendOnLink(NodeId to, TreeMessage message) implements Effect {}

    /** Offers candidate parents, nearest first. The host passes them on as {@link Input.CandidatesOffered}. */
    record OfferCandidates(List<Candidate> nearestFirst) implements Effect {
        public OfferCandidates {
            nearestFirst = List.copyOf(nearestFirst);
        }
    }

    /**
     * Dials a tree link to a prospective parent. The host reports the result with {@link Input.LinkOpened} or {@link
     * Input.LinkClosed}.
     *
     * @param dataAddress the {@code host:port} at which the peer accepts links
     * @param reservation the number that the peer issued when it reserved a slot for this node; 0 if {@code request} is
     *     present
     * @param request a slot request to send in the link handshake, which saves a round trip
     */
    record OpenLink(NodeId to, String dataAddress, long reservation, Optional<TreeMessage> request) implements Effect {}

    /** Accepts the link that an {@link Input.LinkOffered} announced. The link is open from now on. */
    record AcceptLink(NodeId peer) implements Effect {}

    /** Refuses the link that an {@link Input.LinkOffered} announced. */
    record RefuseLink(NodeId peer, String reason) implements Effect {}

    /**
     * Closes the tree link to the peer after the messages already sent on it. This node receives no {@link
     * Input.LinkClosed} for the link.
     */
    record CloseLink(NodeId peer, String reason) implements Effect {}

    /** Publishes an event, such as a change of parent, to this node's event log and the other listeners. */
    record Emit(TreeEvent event) implements Effect {}
}

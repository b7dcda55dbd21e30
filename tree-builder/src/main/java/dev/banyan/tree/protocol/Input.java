package dev.banyan.tree.protocol;

import java.util.List;
import java.util.Optional;

/** An input to a {@link TreeProtocol}. Each input is handled completely before the next. */
public sealed interface Input {
    /**
     * The members that the membership service lists have changed. The first such input also starts the state machine,
     * except that a tree builder starts only with a non-empty list.
     */
    record ContactsChanged(List<NodeId> oldestFirst) implements Input {
        public ContactsChanged {
            oldestFirst = List.copyOf(oldestFirst);
        }
    }

    /** A message arrived, by mail or over the link to a tree neighbour. */
    record Received(NodeId from, TreeMessage message) implements Input {}

    /** The time requested by {@link TreeProtocol#nextWakeNanos} has been reached. A tick may also arrive early. */
    record Tick() implements Input {}

    /** The peers that the tree builder currently proposes as parents, nearest first. Replaces the previous list. */
    record CandidatesOffered(List<Candidate> nearestFirst) implements Input {
        public CandidatesOffered {
            nearestFirst = List.copyOf(nearestFirst);
        }
    }

    /**
     * A peer has dialled a tree link to become this node's child, and either presents a reservation or requests a slot.
     * The state machine responds with {@link Effect.AcceptLink} or {@link Effect.RefuseLink}.
     *
     * @param reservation the number that this node issued when it reserved a slot for the peer; ignored if {@code
     *     request} is present
     * @param request the peer's slot request, if it has no reservation
     */
    record LinkOffered(NodeId peer, long reservation, Optional<TreeMessage> request) implements Input {}

    /** The tree link that this node dialled to the peer is open. */
    record LinkOpened(NodeId peer) implements Input {}

    /**
     * The tree link to the peer is gone, or the dial to it failed.
     *
     * @param processGone the peer's process is known to be dead (connection refused, or reset by a closing process)
     */
    record LinkClosed(NodeId peer, String cause, boolean processGone) implements Input {}

    /** The tree link to the peer has been silent for so long that the peer may have failed. The link is still open. */
    record LinkSuspected(NodeId peer) implements Input {}

    /** Data has arrived again on a suspected tree link. */
    record LinkRecovered(NodeId peer) implements Input {}

    /** A round trip to a tree neighbour was measured on the link. */
    record RttMeasured(NodeId peer, long rttNanos) implements Input {}

    /**
     * Suspends or resumes voluntary parent changes and site inference. The host suspends them during a file transfer. An orphan still
     * searches for a parent, and a node behind NAT still searches for a parent on its local network.
     */
    record MovesHeld(boolean held) implements Input {}

    /**
     * This node is active, for example because it transfers a file or publishes messages. It therefore needs root
     * heartbeats at the full rate, on the links between it and the root.
     *
     * @param lasting true if the activity continues until the next input of this kind; false if it is momentary or has
     *     ended
     */
    record Activity(boolean lasting) implements Input {}

    /** The node has become short of CPU time, or has recovered. */
    record Starved(boolean starved) implements Input {}

    /**
     * Notifies a tree builder that the tree has become idle, or is changing again. The tree counts as idle if no member
     * has recently joined, left or failed, or if this node receives root heartbeats at a reduced rate. A builder may
     * pause while the tree is idle, although data may still flow.
     */
    record IdleChanged(boolean idle) implements Input {}

    /** This node's site label has changed. The site is {@link Site#NONE} if the label was removed. */
    record SiteLabelled(Site site) implements Input {}

    /**
     * A seed node has tested whether it can connect to this node.
     *
     * @param publicAddress empty if the seed node could connect; otherwise the IP address from which it saw this node
     *     connect (see {@link Connectivity#publicAddress})
     */
    record NatTested(String publicAddress) implements Input {}

    /** A seed has named these members of the group. They may be in a separate tree, which this node may join. */
    record Introduced(List<NodeId> members) implements Input {
        public Introduced {
            members = List.copyOf(members);
        }
    }

    /** Requests that the node leave the group gracefully. {@link TreeEvent.Left} reports completion. */
    record LeaveRequested() implements Input {}
}

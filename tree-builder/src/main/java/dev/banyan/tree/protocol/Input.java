package dev.banyan.tree.protocol;

import java.util.List;
import java.util.Optional;

/** An input to a {@link TreeProtocol}. Each input is handled completely before the next. */
public sealed interface Input {
    /** Dispatches on the kind of input. Adding a kind causes a compile error until every state machine handles it. */
    void accept(Visitor visitor);

    /**
     * The contacts have changed. The first input of this kind also starts the state machine; a tree builder waits for a
     * list that is not empty.
     */
    record ContactsChanged(List<NodeId> oldestFirst) implements Input {
        public ContactsChanged {
            oldestFirst = List.copyOf(oldestFirst);
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.contactsChanged(this);
        }
    }

    /** A message arrived, over the control channel or over the link to a tree neighbour. */
    record Received(NodeId from, TreeMessage message) implements Input {
        @Override
        public void accept(Visitor visitor) {
            visitor.received(this);
        }
    }

    /** The time requested by {@link TreeProtocol#nextWakeNanos} has been reached. A tick may also arrive early. */
    record Tick() implements Input {
        @Override
        public void accept(Visitor visitor) {
            visitor.tick(this);
        }
    }

    /** The peers that the tree builder currently proposes as parents, nearest first. Replaces the previous list. */
    record CandidatesOffered(List<Candidate> nearestFirst) implements Input {
        public CandidatesOffered {
            nearestFirst = List.copyOf(nearestFirst);
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.candidatesOffered(this);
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
    record LinkOffered(NodeId peer, long reservation, Optional<TreeMessage> request) implements Input {
        @Override
        public void accept(Visitor visitor) {
            visitor.linkOffered(this);
        }
    }

    /** The tree link that this node dialled to the peer is open. */
    record LinkOpened(NodeId peer) implements Input {
        @Override
        public void accept(Visitor visitor) {
            visitor.linkOpened(this);
        }
    }

    /**
     * The tree link to the peer is gone, or the dial to it failed.
     *
     * @param processGone the peer's process is known to be dead (connection refused, or reset by a closing process)
     */
    record LinkClosed(NodeId peer, String cause, boolean processGone) implements Input {
        @Override
        public void accept(Visitor visitor) {
            visitor.linkClosed(this);
        }
    }

    /** The tree link to the peer has been silent for so long that the peer may have failed. The link is still open. */
    record LinkSuspected(NodeId peer) implements Input {
        @Override
        public void accept(Visitor visitor) {
            visitor.linkSuspected(this);
        }
    }

    /** Data has arrived again on a suspected tree link. */
    record LinkRecovered(NodeId peer) implements Input {
        @Override
        public void accept(Visitor visitor) {
            visitor.linkRecovered(this);
        }
    }

    /** A round trip to a tree neighbour was measured on the link. */
    record RttMeasured(NodeId peer, long rttNanos) implements Input {
        @Override
        public void accept(Visitor visitor) {
            visitor.rttMeasured(this);
        }
    }

    /**
     * Suspends or resumes voluntary parent changes and site inference. The host suspends them during a file transfer. An orphan still
     * searches for a parent, and a node behind NAT still searches for a parent on its local network.
     */
    record MovesHeld(boolean held) implements Input {
        @Override
        public void accept(Visitor visitor) {
            visitor.movesHeld(this);
        }
    }

    /**
     * This node is active, for example because it transfers a file or publishes messages. It therefore needs root
     * heartbeats at the full rate, on the links between it and the root.
     *
     * @param lasting whether the activity continues until the next input of this kind; otherwise it is momentary
     */
    record Activity(boolean lasting) implements Input {

        @Override
        public void accept(Visitor visitor) {
            visitor.activity(this);
        }
    }

    /** The node has become starved, or has recovered. */
    record Starved(boolean starved) implements Input {
        @Override
        public void accept(Visitor visitor) {
            visitor.starved(this);
        }
    }

    /**
     * Notifies a tree builder that the tree has become idle, or is changing again. The tree counts as idle if no member
     * has recently joined, left or failed, or if this node receives root heartbeats at a reduced rate. A builder may
     * pause while the tree is idle.
     */
    record IdleChanged(boolean idle) implements Input {
        @Override
        public void accept(Visitor visitor) {
            visitor.idleChanged(this);
        }
    }

    /** This node's site label has changed. The site is {@link Site#NONE} if the label was removed. */
    record SiteLabelled(Site site) implements Input {
        @Override
        public void accept(Visitor visitor) {
            visitor.siteLabelled(this);
        }
    }

    /**
     * A seed node has tested whether it can connect to this node.
     *
     * @param publicAddress empty if the seed node could connect; otherwise the IP address from which it saw this node
     *     connect (see {@link Connectivity#publicAddress})
     */
    record NatTested(String publicAddress) implements Input {
        @Override
        public void accept(Visitor visitor) {
            visitor.natTested(this);
        }
    }

    /** A seed has named these members of the group. They may be in a separate tree, which this node may join. */
    record Introduced(List<NodeId> members) implements Input {
        public Introduced {
            members = List.copyOf(members);
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.introduced(this);
        }
    }

    /** Requests that the node leave the group gracefully. {@link TreeEvent.Left} reports completion. */
    record LeaveRequested() implements Input {
        @Override
        public void accept(Visitor visitor) {
            visitor.leaveRequested(this);
        }
    }

    /** One method per kind of input. */
    interface Visitor {
        void contactsChanged(ContactsChanged input);

        void received(Received input);

        void tick(Tick input);

        void candidatesOffered(CandidatesOffered input);

        void linkOffered(LinkOffered input);

        void linkOpened(LinkOpened input);

        void linkClosed(LinkClosed input);

        void linkSuspected(LinkSuspected input);

        void linkRecovered(LinkRecovered input);

        void rttMeasured(RttMeasured input);

        void movesHeld(MovesHeld input);

        void activity(Activity input);

        void starved(Starved input);

        void idleChanged(IdleChanged input);

        void siteLabelled(SiteLabelled input);

        void natTested(NatTested input);

        void introduced(Introduced input);

        void leaveRequested(LeaveRequested input);
    }
}

package dev.banyan.tree.attach;

import dev.banyan.tree.latency.Coordinate;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import dev.banyan.tree.protocol.TreeMessage;
import java.util.List;
import java.util.Optional;

/**
 * The messages by which members find a parent and maintain the tree. The messages from {@link ProbeRequest} to
 * {@link Abdicated}, in the order of this file, travel by mail between any two members.
 * {@link RootHeartbeat} and all later messages travel on the tree link between a parent and its child. As an exception,
 * an {@link AttachRequest} may be sent in the handshake of a new link, and is then accepted on that link.
 */
public sealed interface AttachMessage extends TreeMessage {
    /** The reason why a node refuses an attach request. */
    enum Refusal {
        /** The requester is an ancestor of the refusing node, so accepting it would create a cycle. */
        IN_ROOT_PATH,
        /** The refusing node has no path to the root. */
        NOT_ATTACHED,
        /** The refusing node takes no children at all. */
        NO_SLOTS,
        /** The refusing node is moving, a handover has timed out, or all slots are reserved for nodes yet to dial. */
        MOVING,
        /** The refusing node is leaving the group. */
        LEAVING,
        /** The requester ranks above the current root in the root election, and should become the root itself. */
        BETTER_ROOT
    }

    /**
     * One entry of a failover plan: {@code child} attaches to {@code target}.
     *
     * @param dataAddress the address at which the target accepts tree links; empty if unknown
     */
    record Assignment(NodeId child, NodeId target, Optional<String> dataAddress) {
        /** @param dataAddress empty if unknown */
        Assignment(NodeId child, NodeId target, String dataAddress) {
            this(child, target, Optional.of(dataAddress).filter(address -> !address.isEmpty()));
        }
    }

    /**
     * Requests the receiver's {@link Position}.
     *
     * @param natSite the sender's site, if the sender is behind NAT
     */
    record ProbeRequest(long sequence, Optional<Site> natSite) implements AttachMessage {
        /** Creates the probe of a sender that is not behind NAT. */
        public ProbeRequest(long sequence) {
            this(sequence, Optional.empty());
        }
    }

    /**
     * Responds to a probe with the sender's position.
     *
     * @param localPeers members of the sender's subtree that may be on the receiver's local network; present only if
     *     the receiver is behind NAT
     */
    record ProbeReply(long sequence, Position position, Optional<List<NodeId>> localPeers) implements AttachMessage {}

    /**
     * Asks the receiver to accept the sender as a child.
     *
     * @param attachNumber the attach number that the sender will have if the receiver becomes its parent
     * @param rttNanos the round-trip time to the receiver, as measured by the sender; 0 if unknown
     * @param subtreeSize the number of members in the sender's subtree, including the sender
     * @param displaces the receiver's child whose slot the sender wants to take; empty to request a free slot
     * @param offers in an exchange, the displaced child's new parent: the sender's parent, or the sender if it
     *     displaces its own parent (see {@link VacateRequested}); empty if the child must move below the sender
     * @param lastResort present if the sender cannot connect to any member that has a free slot. The sender then gets
     *     an outbound slot if one is free. Ignored for a sender behind NAT in another network, which uses a NAT slot
     */
    record AttachRequest(
            long sequence,
            Member child,
            long attachNumber,
            long rttNanos,
            Urgency urgency,
            int subtreeSize,
            Optional<NodeId> displaces,
            Optional<NodeId> offers,
            Optional<Boolean> lastResort)
            implements AttachMessage {
        /** Returns the displaced child if it must move below the sender, that is, unless this is an exchange. */
        Optional<NodeId> childToMoveBelow() {
            return offers.isPresent() ? Optional.empty() : displaces;
        }
    }

    /**
     * Reserves a slot for the requester, which must open a tree link to {@code dataAddress} before the reservation
     * expires. If the request came in the handshake of a link, that link is used instead.
     */
    record AttachAccepted(long sequence, long reservation, String dataAddress, Position position)
            implements AttachMessage {}

    /** Responds that the sender has no free slot, and lists its children in ordinary slots, nearest to it first. */
    record AttachRedirected(long sequence, Position position, List<ChildHint> children) implements AttachMessage {
        public AttachRedirected {
            children = List.copyOf(children);
        }
    }

    /** Refuses an attach request and states the reason. */
    record AttachRefused(long sequence, Refusal refusal, Position position) implements AttachMessage {}

    /** Releases a reservation that the requester no longer needs. */
    record AttachCancelled(long reservation) implements AttachMessage {}

    /** Announces a root and asks which root the receiver follows. */
    record RootProbe(Member root) implements AttachMessage {}

    /** Names the root that the sender follows, or a higher-ranked root that the sender has learned of. */
    record RootReply(Member root) implements AttachMessage {}

    /** Notifies the root's designated successor that the root is leaving. The successor takes over immediately. */
    record Abdicated(long sequence) implements AttachMessage {}

    /**
     * Shows that the root is alive. Each member forwards this message to its children. It is sent frequently, so it
     * omits the root's description, which travels in {@link AncestorPath}.
     *
     * @param delayNanos the delay from the root to the sender
     * @param heldNanos the heartbeat's age if a member stored it and resent it later, for example to a new child; 0 if
     *     every member forwarded it on arrival
     */
    record RootHeartbeat(long number, long delayNanos, long heldNanos) implements AttachMessage {}

    /**
     * Announces the sender's root and its path from that root. Sent on a new link and after each change.
     *
     * @param path the members from the root to the sender, both included
     */
    record AncestorPath(Member root, Optional<Member> successor, List<NodeId> path) implements AttachMessage {
        public AncestorPath {
            path = List.copyOf(path);
        }
    }

    /**
     * Announces that the sender or one of its ancestors has lost its path to the root and is searching for a parent.
     *
     * @param lost the parent that the searching member has lost. While the member redials that parent, it names
     *     itself instead, because naming a parent that is the root would make descendants assume that it has failed
     * @param gone whether the process of the lost parent is known to be dead
     * @param searchingNanos the duration of the search so far
     */
    record Adrift(NodeId lost, boolean gone, long searchingNanos) implements AttachMessage {}

    /**
     * Reports changes in the sender's subtree to its parent.
     *
     * @param subtreeSize the number of members that the sender knows in its subtree, including itself; absent before
     *     protocol version 5
     */
    record Report(
            List<MembershipRecord> memberRecords,
            int slots,
            int freeSlots,
            Coordinate coordinate,
            Optional<Integer> subtreeSize)
            implements AttachMessage {
        public Report {
            memberRecords = List.copyOf(memberRecords);
        }
    }

    /** Assigns each child a new parent in case the sender fails. If child A is assigned to its sibling B, B's entry precedes A's. */
    record FailoverPlan(List<Assignment> assignments) implements AttachMessage {
        public FailoverPlan {
            assignments = List.copyOf(assignments);
        }
    }

    /** Asks a child to move below {@code target}, in order to free its slot. */
    record MoveRequested(NodeId target) implements AttachMessage {}

    /**
     * Asks a child to vacate its slot for another member by moving to any free slot.
     *
     * @param promised the parent that the other member proposes for the child ({@link AttachRequest#offers}). A slot
     *     there becomes available when the other member takes the vacated slot, so the child should probe that parent
     *     soon after its move
     */
    record VacateRequested(NodeId promised) implements AttachMessage {}

    /**
     * The sender is leaving the group, so its children follow the failover plan at once. {@code root} says whether the
     * sender is the root; receivers ignore it.
     */
    record Leaving(boolean root) implements AttachMessage {}

    /** Notifies the parent that the sender has moved to another parent or, if {@code leaving}, leaves the group. */
    record Detached(boolean leaving) implements AttachMessage {}

    /**
     * Announces the interval of the root heartbeats that follow. Sent to a child when the interval changes, and to a
     * new child unless the whole tree runs at the full rate. Requires protocol version 5 or later.
     *
     * @param intervalNanos the heartbeat interval of an idle link, at most {@link IdleSettings#INTERVAL_MAX}; 0 for the
     *     full rate
     * @param dataOnly present if the link has the full rate only because it carries data. The receiver may then keep
     *     the longer interval on the links to those of its children that carry no data
     */
    record Pace(long intervalNanos, Optional<Boolean> dataOnly) implements AttachMessage {
        /** Creates an announcement that applies to the receiver's whole subtree. */
        public Pace(long intervalNanos) {
            this(intervalNanos, Optional.empty());
        }

        public Pace {
            if (intervalNanos < 0 || intervalNanos > IdleSettings.INTERVAL_MAX.toNanos()) {
                throw new IllegalArgumentException("invalid heartbeat interval: " + intervalNanos + " ns");
            }
        }
    }

    /**
     * Notifies the parent that the sender's subtree needs heartbeats at the full rate. Requires protocol version 5 or
     * later.
     *
     * @param dataOnly present if the reason is data traffic, so that only the links between the sender and the root
     *     need the full rate
     */
    record Active(Optional<Boolean> dataOnly) implements AttachMessage {
        /** Creates a request for the full rate in the whole tree. */
        public Active() {
            this(Optional.empty());
        }
    }

    /**
     * Asks a child to report its whole subtree again. Sent only to a child whose reports include its subtree size.
     *
     * @param knownSize the number of members that the sender knows in that subtree, including the child
     */
    record ReportAgain(int knownSize) implements AttachMessage {}
}

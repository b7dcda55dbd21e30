package dev.banyan.tree.attach;

import dev.banyan.tree.latency.Coordinate;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import dev.banyan.tree.protocol.TreeMessage;
import dev.banyan.tree.protocol.WireBytes;
import java.util.List;
import java.util.Optional;

/**
 * What attachment machines say to each other. Up to {@link Abdicated} over the control channel between any two members,
 * from {@link RootHeartbeat} on over the tree link between neighbours.
 */
public sealed interface AttachMessage extends TreeMessage {
    /** Dispatches on the kind of message. */
    void accept(Visitor visitor);

    /** Why a node does not take a child. */
    enum Refusal {
        /** The asker is an ancestor of the refusing node: a cycle would follow. */
        IN_ROOT_PATH,
        /** The refusing node has no way to the root itself. */
        NOT_ATTACHED,
        /** The refusing node takes no children at all. */
        NO_SLOTS,
        /** The refusing node is changing its own parent. */
        MOVING,
        /** The refusing node is leaving the group. */
        LEAVING,
        /** The asker would be the better root and should declare itself. */
        BETTER_ROOT
    }

    /**
     * One line of a failover plan.
     *
     * @param dataAddress where the target accepts links; empty if the planner does not know
     */
    record Assignment(NodeId child, NodeId target, Optional<String> dataAddress) {
        /** @param dataAddress empty if unknown */
        Assignment(NodeId child, NodeId target, String dataAddress) {
            this(child, target, Optional.of(dataAddress).filter(address -> !address.isEmpty()));
        }

        int wireBytes() {
            return WireBytes.RECORD + child.wireBytes() + target.wireBytes() + WireBytes.of(dataAddress, WireBytes::of);
        }
    }

    /**
     * Asks where the receiver stands.
     *
     * @param natSite the sender's site, if the sender is behind NAT
     */
    record ProbeRequest(long sequence, Optional<Site> natSite) implements AttachMessage {
        /** From a sender that is not behind NAT. */
        public ProbeRequest(long sequence) {
            this(sequence, Optional.empty());
        }

        @Override
        public int wireBytes() {
            return WireBytes.message("A.ProbeRequest")
                    + WireBytes.of(sequence)
                    + WireBytes.of(natSite, Site::wireBytes);
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.probeRequest(this);
        }
    }

    /**
     * Answers a probe.
     *
     * @param localPeers for a receiver behind NAT: members of the sender's subtree that may be on the receiver's local network
     */
    record ProbeReply(long sequence, Position position, Optional<List<NodeId>> localPeers) implements AttachMessage {
        /** Without local peers. */
        public ProbeReply(long sequence, Position position) {
            this(sequence, position, Optional.empty());
        }

        @Override
        public int wireBytes() {
            return WireBytes.message("A.ProbeReply")
                    + WireBytes.of(sequence)
                    + position.wireBytes()
                    + WireBytes.of(localPeers, peers -> WireBytes.of(peers));
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.probeReply(this);
        }
    }

    /** Asks the receiver to take the sender as a child.
     *
     * @param attachNumber the number this attachment will have
     * @param rttNanos round trip time to the receiver as the sender measured it; 0 if unknown
     * @param subtreeSize members the sender brings along, itself included
     * @param displaces the receiver's child whose place the sender wants
     * @param offers under whom that child may move once the sender has its place: the parent that the sender leaves, or the sender if
     *     the child is its parent; empty if the child is to move under the sender at once
     * @param lastResort present if the sender reaches no member with a free slot, and accepts an outbound slot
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
        /** A request for an ordinary slot. */
        public AttachRequest(
                long sequence,
                Member child,
                long attachNumber,
                long rttNanos,
                Urgency urgency,
                int subtreeSize,
                Optional<NodeId> displaces,
                Optional<NodeId> offers) {
            this(sequence, child, attachNumber, rttNanos, urgency, subtreeSize, displaces, offers, Optional.empty());
        }

        /** The child that is to move under the sender at once. */
        Optional<NodeId> movesUnderSender() {
            return offers.isPresent() ? Optional.empty() : displaces;
        }

        @Override
        public int wireBytes() {
            return WireBytes.message("A.AttachRequest")
                    + WireBytes.of(sequence)
                    + child.wireBytes()
                    + WireBytes.of(attachNumber)
                    + WireBytes.of(rttNanos)
                    + WireBytes.of(urgency)
                    + WireBytes.of(subtreeSize)
                    + WireBytes.of(displaces, NodeId::wireBytes)
                    + WireBytes.of(offers, NodeId::wireBytes)
                    + WireBytes.of(lastResort, flag -> WireBytes.FLAG);
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.attachRequest(this);
        }
    }

    /** Grants a slot until the reservation ends; the asker dials the data address. */
    record AttachAccepted(long sequence, long reservation, String dataAddress, Position position)
            implements AttachMessage {
        @Override
        public int wireBytes() {
            return WireBytes.message("A.AttachAccepted")
                    + WireBytes.of(sequence)
                    + WireBytes.of(reservation)
                    + WireBytes.of(dataAddress)
                    + position.wireBytes();
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.attachAccepted(this);
        }
    }

    /** The receiver is full; its children might do, nearest first. */
    record AttachRedirected(long sequence, Position position, List<ChildHint> children) implements AttachMessage {
        public AttachRedirected {
            children = List.copyOf(children);
        }

        @Override
        public int wireBytes() {
            return WireBytes.message("A.AttachRedirected")
                    + WireBytes.of(sequence)
                    + position.wireBytes()
                    + WireBytes.of(children, ChildHint::wireBytes);
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.attachRedirected(this);
        }
    }

    /** Denies a request and says why. */
    record AttachRefused(long sequence, Refusal refusal, Position position) implements AttachMessage {
        @Override
        public int wireBytes() {
            return WireBytes.message("A.AttachRefused")
                    + WireBytes.of(sequence)
                    + WireBytes.of(refusal)
                    + position.wireBytes();
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.attachRefused(this);
        }
    }

    /** The asker no longer wants the slot it was granted. */
    record AttachCancelled(long reservation) implements AttachMessage {
        @Override
        public int wireBytes() {
            return WireBytes.message("A.AttachCancelled") + WireBytes.of(reservation);
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.attachCancelled(this);
        }
    }

    /** A root presents itself and asks whom the receiver follows. */
    record RootProbe(Member root) implements AttachMessage {
        @Override
        public int wireBytes() {
            return WireBytes.message("A.RootProbe") + root.wireBytes();
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.rootProbe(this);
        }
    }

    /** Names the root that the sender follows, or a better one it has heard of. */
    record RootReply(Member root) implements AttachMessage {
        @Override
        public int wireBytes() {
            return WireBytes.message("A.RootReply") + root.wireBytes();
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.rootReply(this);
        }
    }

    /** The root leaves; the receiver is its successor and takes over at once. */
    record Abdicated(long sequence) implements AttachMessage {
        @Override
        public int wireBytes() {
            return WireBytes.message("A.Abdicated") + WireBytes.of(sequence);
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.abdicated(this);
        }
    }

    /** The root lives; passed down the tree by every hop. Small because it is frequent; the rest is in the ancestor path.
     *
     * @param delayNanos delay from the root to the sender
     * @param heldNanos how long it was kept on its way, by a hop that tells a new child of the last one it heard; not negative
     */
    record RootHeartbeat(long number, long delayNanos, long heldNanos) implements AttachMessage {
        @Override
        public int wireBytes() {
            return WireBytes.message("A.Beacon")
                    + WireBytes.of(number)
                    + WireBytes.of(delayNanos)
                    + WireBytes.of(heldNanos);
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.beacon(this);
        }
    }

    /** Whom the sender follows and by which way; sent on a new link and when it changes.
     *
     * @param path from the root to the sender, both included
     */
    record AncestorPath(Member root, Optional<Member> successor, List<NodeId> path) implements AttachMessage {
        public AncestorPath {
            path = List.copyOf(path);
        }

        @Override
        public int wireBytes() {
            return WireBytes.message("A.Lineage")
                    + root.wireBytes()
                    + WireBytes.of(successor, Member::wireBytes)
                    + WireBytes.of(path);
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.ancestorPath(this);
        }
    }

    /**
     * The sender's line has lost its way to the root and an ancestor is searching.
     *
     * @param lost the parent that the searching ancestor lost, or that ancestor itself while it dials the same parent again
     * @param gone whether the process of the lost parent is known to be dead
     * @param searchingNanos for how long so far
     */
    record Adrift(NodeId lost, boolean gone, long searchingNanos) implements AttachMessage {
        @Override
        public int wireBytes() {
            return WireBytes.message("A.Adrift") + lost.wireBytes() + WireBytes.FLAG + WireBytes.of(searchingNanos);
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.adrift(this);
        }
    }

    /** What changed in the sender's subtree.
     *
     * @param freeSlots of the sender
     * @param slots of the sender
     * @param coordinate of the sender
     * @param subtreeSize the members that the sender knows in its subtree, including itself; absent before version 5
     */
    record Report(
            List<MembershipRecord> memberRecords,
            int slots,
            int freeSlots,
            Coordinate coordinate,
            Optional<Integer> subtreeSize)
            implements AttachMessage {
        /** As version 4 sends it. */
        public Report(List<MembershipRecord> memberRecords, int slots, int freeSlots, Coordinate coordinate) {
            this(memberRecords, slots, freeSlots, coordinate, Optional.empty());
        }

        public Report {
            memberRecords = List.copyOf(memberRecords);
        }

        @Override
        public int wireBytes() {
            return WireBytes.message("A.Report")
                    + WireBytes.of(memberRecords, MembershipRecord::wireBytes)
                    + WireBytes.of(slots)
                    + WireBytes.of(freeSlots)
                    + coordinate.wireBytes()
                    + WireBytes.of(subtreeSize, size -> WireBytes.of(size.intValue()));
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.report(this);
        }
    }

    /** Where each child of the sender goes if the sender is lost: parents before their children. */
    record FailoverPlan(List<Assignment> assignments) implements AttachMessage {
        public FailoverPlan {
            assignments = List.copyOf(assignments);
        }

        @Override
        public int wireBytes() {
            return WireBytes.message("A.RescuePlan") + WireBytes.of(assignments, Assignment::wireBytes);
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.failoverPlan(this);
        }
    }

    /** Asks the child to move under that node, to make room. */
    record MoveRequested(NodeId target) implements AttachMessage {
        @Override
        public int wireBytes() {
            return WireBytes.message("A.MoveRequested") + target.wireBytes();
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.moveRequested(this);
        }
    }

    /**
     * Asks the child to leave its slot to another for any that it finds, and to look for a better one after that: the other
     * leaves one under {@code promised}.
     */
    record VacateRequested(NodeId promised) implements AttachMessage {
        @Override
        public int wireBytes() {
            return WireBytes.message("A.VacateRequested") + promised.wireBytes();
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.vacateRequested(this);
        }
    }

    /** The sender leaves the group; its children move now, as the failover plan says. */
    record Leaving(boolean root) implements AttachMessage {
        @Override
        public int wireBytes() {
            return WireBytes.message("A.Leaving") + WireBytes.FLAG;
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.leaving(this);
        }
    }

    /** The sender has another parent now, or leaves. */
    record Detached(boolean leaving) implements AttachMessage {
        @Override
        public int wireBytes() {
            return WireBytes.message("A.Detached") + WireBytes.FLAG;
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.detached(this);
        }
    }

    /**
     * The rate of the root heartbeats that follow. Sent to a child when it changes, and to a new child unless it is
     * the full rate of an active tree. Only on links of version 5 or later.
     *
     * @param intervalNanos the interval of an idle link, at most {@link IdleSettings#INTERVAL_MAX}; 0 for the full rate
     * @param dataOnly present if the link has the full rate only because of its data, so that links without data stay idle
     */
    record Pace(long intervalNanos, Optional<Boolean> dataOnly) implements AttachMessage {
        /** A rate for the receiver's whole subtree. */
        public Pace(long intervalNanos) {
            this(intervalNanos, Optional.empty());
        }

        public Pace {
            if (intervalNanos < 0 || intervalNanos > IdleSettings.INTERVAL_MAX.toNanos()) {
                throw new IllegalArgumentException("invalid heartbeat interval: " + intervalNanos + " ns");
            }
        }

        @Override
        public int wireBytes() {
            return WireBytes.message("A.Pace")
                    + WireBytes.of(intervalNanos)
                    + WireBytes.of(dataOnly, flag -> WireBytes.FLAG);
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.pace(this);
        }
    }

    /**
     * Tells the parent that the sender's subtree needs heartbeats at the full rate. Only on links of version 5 or later.
     *
     * @param dataOnly present if the rest of the tree may stay idle
     */
    record Active(Optional<Boolean> dataOnly) implements AttachMessage {
        /** Wakes the whole tree. */
        public Active() {
            this(Optional.empty());
        }

        @Override
        public int wireBytes() {
            return WireBytes.message("A.Active") + WireBytes.of(dataOnly, flag -> WireBytes.FLAG);
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.active(this);
        }
    }

    /**
     * Asks a child to report its whole subtree again. Only for a child that has reported its size.
     *
     * @param knownSize the members that the sender knows in that subtree, including the child
     */
    record ReportAgain(int knownSize) implements AttachMessage {
        @Override
        public int wireBytes() {
            return WireBytes.message("A.ReportAgain") + WireBytes.of(knownSize);
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.reportAgain(this);
        }
    }

    /** One method per kind of message. */
    interface Visitor {
        void probeRequest(ProbeRequest message);

        void probeReply(ProbeReply message);

        void attachRequest(AttachRequest message);

        void attachAccepted(AttachAccepted message);

        void attachRedirected(AttachRedirected message);

        void attachRefused(AttachRefused message);

        void attachCancelled(AttachCancelled message);

        void rootProbe(RootProbe message);

        void rootReply(RootReply message);

        void abdicated(Abdicated message);

        void beacon(RootHeartbeat message);

        void ancestorPath(AncestorPath message);

        void adrift(Adrift message);

        void report(Report message);

        void failoverPlan(FailoverPlan message);

        void moveRequested(MoveRequested message);

        void vacateRequested(VacateRequested message);

        void leaving(Leaving message);

        void detached(Detached message);

        void pace(Pace message);

        void active(Active message);

        void reportAgain(ReportAgain message);
    }
}

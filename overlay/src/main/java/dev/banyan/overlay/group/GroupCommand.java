package dev.banyan.overlay.group;

import dev.banyan.overlay.bulk.coordinator.InlineContent;
import dev.banyan.overlay.bulk.coordinator.TransferCoordinator;
import dev.banyan.overlay.transfers.GroupTransfers;
import dev.banyan.tree.protocol.Candidate;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import dev.banyan.tree.protocol.TreeMessage;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;

/** What a {@link StreamingActor} is told. */
public sealed interface GroupCommand {
    /** The group as the membership service sees it now, oldest member first, this node included. */
    record ContactsChanged(List<NodeId> oldestFirst) implements GroupCommand {}

    /** The tree builder offers possible parents, nearest first. */
    record CandidatesOffered(List<Candidate> nearestFirst) implements GroupCommand {}

    /** Another member wrote about places in the tree. */
    record MailReceived(NodeId from, TreeMessage message) implements GroupCommand {}

    /** The tree builder has something to tell the node's operator. */
    record Happened(TreeEvent event) implements GroupCommand {}

    /**
     * The application sends a file.
     *
     * @param content all of it, if it is small enough to go out with its announcement
     * @param limitBitsPerSecond what each node may send of it; 0 for no limit
     */
    record SendFile(GroupTransfers.Sending file, Optional<InlineContent> content, long limitBitsPerSecond)
            implements GroupCommand {}

    /** The application changes or ends a transfer that it has begun, or the node's up-limit has changed. */
    record ChangeTransfers(TransferCoordinator.Call how) implements GroupCommand {}

    /** @param nodeStops the node stops: what is unfinished stays on disk for its next start */
    record Leave(boolean nodeStops) implements GroupCommand {}

    /** The node's ActorSystem is about to be replaced: the actor stops, the group goes on. */
    record HandOver(ActorRef<Done> replyTo) implements GroupCommand {}

    /** Nothing of the group runs here any more. */
    record Stop() implements GroupCommand {}
}

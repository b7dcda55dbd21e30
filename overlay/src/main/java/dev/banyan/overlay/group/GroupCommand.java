package dev.banyan.overlay.group;

import dev.banyan.tree.protocol.Candidate;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import java.util.List;

/** The messages of a {@link StreamingActor}. */
sealed interface GroupCommand {
    /** The members according to the membership service, including this node. */
    record ContactsChanged(List<NodeId> oldestFirst) implements GroupCommand {}

    /** The tree builder proposes parents. */
    record CandidatesOffered(List<Candidate> nearestFirst) implements GroupCommand {}

    /** The tree builder reports an event. */
    record TreeChanged(TreeEvent event) implements GroupCommand {}

    /** See {@link GroupContext#enqueue}. */
    record Run(Runnable command) implements GroupCommand {}

    /** Leaves the group. If the node is stopping, partly received files stay on disk for its next start. */
    record Leave(boolean nodeStops) implements GroupCommand {}

    /** The session is over. */
    record Stop() implements GroupCommand {}
}

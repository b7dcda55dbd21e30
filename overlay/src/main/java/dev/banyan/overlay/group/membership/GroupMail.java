package dev.banyan.overlay.group.membership;

import dev.banyan.tree.actor.TreeMail;
import dev.banyan.tree.actor.TreePost;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import java.util.List;

/** One group's access to the mail links, to the seeds and, on a core node, to the cluster. Any thread; no method blocks. */
public interface GroupMail extends TreePost {
    /** Receives the input of one session of the group. Called on any thread; must not block. */
    interface Inbox {
        void mail(TreeMail mail);

        /** The cluster's list of the group's core nodes has changed. It includes this node. Not called on an edge node. */
        void listed(List<NodeId> oldestFirst);

        /** A seed has named members of the group. */
        void introduced(List<NodeId> members);

        /** Reports this node's public address behind NAT; empty if the node is not behind NAT. */
        void natTested(String publicAddress);

        /** This node's dial to the peer has succeeded, and the messages queued for it have just been sent. */
        void connected(NodeId peer);
    }

    /** Starts a session, which lasts until this node leaves the tree. It replaces the previous session. */
    void open(NodeId self, Inbox inbox);

    /** Reports a change of this node's position in the tree. {@link TreeEvent.Left} ends the session. */
    void treeChanged(TreeEvent event);

    /** Reports the group's contacts, oldest first. */
    void contactsChanged(List<NodeId> contacts);

    /** Drops all outgoing messages from now on, so that peers see this node as dead. */
    void cut();
}

package dev.banyan.overlay.group.membership;

import dev.banyan.tree.actor.TreeMail;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import java.util.List;

/** One group's access to the seeds, and to the mail links that carry the control messages of edge nodes. Any thread; no method blocks. */
public interface EdgeChannel {
    /** Receives the input of one session of the group. Called on the event loop of the mail links; must not block. */
    interface Inbox {
        void mail(TreeMail mail);

        /** A seed has named members of the group. */
        void introduced(List<NodeId> members);

        /** Reports this node's public address behind NAT; empty if the node is not behind NAT. */
        void natTested(String publicAddress);

        /** This node's dial to the peer has succeeded, and the messages queued for it have just been sent. */
        void connected(NodeId peer);
    }

    /** Starts a session, which lasts until this node leaves the tree. It replaces the previous session. */
    void open(NodeId self, Inbox inbox);

    /** Sends a message. It is delivered at most once, and in order with the other messages to the same node. */
    void send(TreeMail mail);

    /** Reports a change of this node's position in the tree. {@link TreeEvent.Left} ends the session. */
    void treeChanged(TreeEvent event);

    /** Reports the group's contacts, oldest first. */
    void contactsChanged(List<NodeId> contacts);
}

package dev.banyan.overlay.group;

import dev.banyan.overlay.net.actor.Releasable;
import dev.banyan.overlay.net.link.Link;
import dev.banyan.overlay.net.link.LinkEnd;
import dev.banyan.overlay.net.link.OfferedLink;
import dev.banyan.overlay.net.link.frame.Frame;
import dev.banyan.overlay.net.link.frame.LinkKind;
import dev.banyan.overlay.net.link.frame.LinkReason;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;

/** The messages of a {@link StreamingActor}. Most name a session or one of its ports, because mail can outlast a session. */
sealed interface GroupMessage {
    // ---- from the tree links

    /** The frames that the tree links have read in one turn of the loop, in order. It grows until the actor takes it. */
    record FramesReceived(TreePorts ports, ArrayDeque<Arrival> frames) implements GroupMessage, Releasable {
        record Arrival(TreePort port, Link link, Frame frame) {}

        @Override
        public void release() {
            for (Arrival next = frames.poll(); next != null; next = frames.poll()) {
                next.frame().release();
            }
        }
    }

    /** A peer has dialled a tree link. */
    record LinkOffered(TreePorts ports, OfferedLink offer, LinkKind.Tree kind) implements GroupMessage, Releasable {
        @Override
        public void release() {
            offer.refuse(LinkReason.NO_RESERVATION, "this node is not currently a member of the group");
        }
    }

    record LinkOpened(TreePort port, Link link) implements GroupMessage, Releasable {
        @Override
        public void release() {
            link.close(GroupContext.LEFT);
        }
    }

    /** A link that was full has room again. */
    record LinkDrained(TreePort port) implements GroupMessage {}

    /** A link has ended, or its dial has failed. */
    record LinkClosed(TreePort port, LinkEnd end) implements GroupMessage {}

    // ---- from timers, the mail links, the tree builder and the features

    /** An input of the group's core. */
    record ToCore(GroupSession<?> session, GroupContext.CoreInput input) implements GroupMessage {}

    /** See {@link GroupContext#enqueue}. */
    record Command(GroupSession<?> session, Runnable command) implements GroupMessage {}

    /** See {@link GroupContext#runOnLoop(Runnable)}. */
    record Task(GroupSession<?> session, Runnable task) implements GroupMessage, Releasable {
        /** Runs the task without the actor: after its session, a task still frees resources or answers a caller. */
        @Override
        public void release() {
            session.runWithoutActor(task);
        }
    }

    // ---- the membership

    /** Starts the first session. */
    record Join() implements GroupMessage {}

    /** Leaves the group. If the node is stopping, partly received files stay on disk for its next start. */
    record Leave(boolean nodeStops) implements GroupMessage {}

    /** Stops without notifying any peer, as if the process had crashed. */
    record Crash() implements GroupMessage {}

    /** A request to the {@link SessionSource} has completed, normally or not. */
    record HostRenewed(CompletableFuture<GroupHost> host) implements GroupMessage {}

    /** A session has released all its resources. */
    record SessionClosed() implements GroupMessage {}
}

package dev.banyan.overlay.group;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.OverlayException.Reason;
import dev.banyan.overlay.group.events.GroupEvents;
import dev.banyan.overlay.group.membership.GroupMail;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.pekko.Done;

/** This node's membership in one group, from joining to leaving: the handle of its {@link StreamingActor}. Any thread. */
public final class GroupLifecycle<F extends GroupFeatures> {
    /** Updates the state that outlives the sessions. Called on the group's event loop, except for {@link #ended}; must not block. */
    public interface Listener {
        /** An internal error has ended the current session, which is not replaced yet. May throw. */
        void failed();

        /** A new session has become the current one. */
        void replaced();

        /** {@link GroupSession#knownMembers} has changed. Any thread. */
        void clusterChanged();

        /** The new session has lasted long enough to count as stable. */
        void stable();

        /** The membership is over. May be called more than once. */
        void ended();
    }

    /** The parts that all sessions share. */
    public record Wiring<F extends GroupFeatures>(
            String name,
            GroupMail control,
            SessionSource sessions,
            GroupEvents events,
            GroupFeatures.Factory<F> features,
            Listener listener) {}

    private final Wiring<F> wiring;
    private final StreamingActor<F> actor;
    private final CompletableFuture<Done> placed = new CompletableFuture<>();
    private final CompletableFuture<Done> ended = new CompletableFuture<>();
    private final CompletionStage<Done> stopped = Callbacks.onCallbackThread(ended);

    private volatile List<NodeId> recentRoots = List.of();
    private volatile boolean left;
    private volatile boolean leftByApplication;
    private volatile boolean cut;

    /** Creates the actor and its first session, but does not start that session; see {@link #start}. */
    public GroupLifecycle(Wiring<F> wiring, GroupHost host) {
        this.wiring = wiring;
        this.actor = new StreamingActor<>(this, wiring, host);
        actor.spawn(host.actors(), "streaming." + wiring.name());
        var _ = ended.thenRun(() -> placed.completeExceptionally(new OverlayException(
                Reason.CLOSED, "this node left group " + wiring.name() + " before it had joined the tree")));
    }

    /** Starts looking for a position in the tree. Call once. */
    public void start() {
        actor.tell(new GroupMessage.Join());
    }

    public GroupSession<F> session() {
        return actor.session();
    }

    /** Completes, on the event loop, when this node first has a position in the tree; fails if it leaves earlier. */
    public CompletionStage<Done> placed() {
        return placed;
    }

    /** Whether this node has left the tree and will not rejoin by itself. */
    public boolean hasLeft() {
        return left;
    }

    /** Whether the application has called {@link #leave}. */
    public boolean wasLeftByApplication() {
        return leftByApplication;
    }

    /** Completes, on a callback thread, when this node has left the group and released all its resources. */
    public CompletionStage<Done> stopped() {
        return stopped;
    }

    /** Whether {@link #stopped} has completed or is about to. */
    public boolean isStopped() {
        return ended.isDone();
    }

    /** Leaves the group at the application's request, and deletes partial copies. */
    public CompletionStage<Done> leave() {
        leftByApplication = true;
        actor.tell(new GroupMessage.Leave(false));
        return stopped;
    }

    /**
     * Leaves because the node is stopping. Partial copies are kept for the next start, unless {@link #leave} was called
     * earlier.
     *
     * @return completes when all transfers have ended and their files are closed
     */
    public CompletionStage<Done> stop() {
        actor.tell(new GroupMessage.Leave(!leftByApplication));
        return ended;
    }

    /** Stops without notifying any peer, as if the process had crashed. */
    public void cut() {
        cut = true;
        wiring.control().cut();
        actor.tell(new GroupMessage.Crash());
    }

    /** Ends the membership at once, whether or not its sessions have ended, and fails the pending requests. */
    public void abandon() {
        left = true;
        session().signalEnded();
        ended.complete(Done.getInstance());
        wiring.listener().ended();
    }

    boolean isCut() {
        return cut;
    }

    /** The latest root of this node's tree, followed by the one before it, as far as there were any. */
    public List<NodeId> recentRoots() {
        return recentRoots;
    }

    private void rootChanged(NodeId root) {
        recentRoots = Stream.concat(Stream.of(root), recentRoots.stream())
                .distinct()
                .limit(2)
                .toList();
        if (root.equals(session().host().self())) {
            placed.complete(Done.getInstance());
        }
    }

    void treeChanged(TreeEvent event) {
        switch (event) {
            case TreeEvent.ParentChanged _ -> placed.complete(Done.getInstance());
            case TreeEvent.RootChanged changed -> rootChanged(changed.root());
            case TreeEvent.Left _ -> left = true;
            default -> {}
        }
    }
}

package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.disk.CommitGuard;
import dev.banyan.overlay.engine.bulk.disk.CommitListener;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.TransferEffect;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.net.link.LinkEnd;
import dev.banyan.tree.protocol.NodeId;
import java.nio.file.Path;

/**
 * Receives the events of a {@link TransferActor}. Except where noted, calls run on the transfer's event loop and must
 * not block; {@link #ended} is the last.
 */
public interface TransferListener {
    /** Reports this member's progress or result. A final result is reported immediately. */
    void stateChanged(MemberState state);

    /** Passes on the core's measured rates, and its requests for links and slots. */
    void forward(TransferEffect.ForGroup effect);

    /**
     * Reports the transfer's statistics: at most once per {@code SNAPSHOT_INTERVAL}, and also when piped input ends,
     * just before a final {@link #stateChanged}, and at the end.
     */
    void snapshot(TransferSnapshot snapshot);

    /** Returns the sink that receives the content as it arrives, for example that of a download or an image. */
    default ContentSink sink() {
        return ContentSink.NONE;
    }

    /** Returns the supplier of the transfer's patch. Called once, by the thread that creates the actor. */
    default PatchSupplier patchSupplier() {
        return PatchSupplier.NONE;
    }

    /**
     * Returns the guard that decides whether the received file may be committed. Called by the thread that
     * creates the actor.
     */
    default CommitGuard commitGuard() {
        return CommitGuard.ALWAYS;
    }

    /** Called on the disk pool just before the received content is committed; see {@link CommitListener#beforeCommit}. */
    default void beforeCommit(Path target, Path currentPath, boolean alreadyStored) throws StoreException {}

    /** Returns the check that verifies the content's authenticity before the content is committed. */
    default AuthenticityCheck authenticityCheck() {
        return AuthenticityCheck.NONE;
    }

    /**
     * Called on the source when the content's final length and digest are known. For an empty file, it is called as
     * soon as the transfer starts.
     *
     * @param finalHeader the header with the final length
     * @param digest the digest of all chunk digests; empty for an empty file
     */
    default void contentDigestKnown(TransferHeader finalHeader, byte[] digest) {}

    /** Called when this node has learnt the final length of piped input. */
    default void pipedInputEnded() {}

    /** Called when a bulk link to a peer has opened, regardless of which end dialled it. */
    void linkOpened(NodeId peer);

    /**
     * Called when a bulk link to a peer has closed, or a dial to the peer has failed.
     *
     * @param peer as given to {@link TransferActor#linkListener}
     * @param wasOpen false if the dial failed
     */
    void linkClosed(NodeId peer, LinkEnd end, boolean wasOpen);

    /**
     * Called when a bulk link that this node has dialled is no longer needed, because both ends have the whole file.
     */
    void linkNoLongerNeeded(NodeId peer);

    /**
     * Called when the actor has released its resources: the links are closing, the file is closed, and no buffers are
     * held.
     */
    void ended();
}

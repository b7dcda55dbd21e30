package dev.banyan.overlay.bulk;

import dev.banyan.overlay.bulk.disk.CommitGuard;
import dev.banyan.overlay.bulk.disk.CommitListener;
import dev.banyan.overlay.bulk.disk.StoreException;
import dev.banyan.overlay.bulk.transfer.AccessRate;
import dev.banyan.overlay.bulk.transfer.MemberState;
import dev.banyan.overlay.bulk.transfer.SiteSlot;
import dev.banyan.overlay.bulk.transfer.TransferHeader;
import dev.banyan.overlay.link.LinkEnd;
import dev.banyan.tree.protocol.NodeId;
import java.nio.file.Path;

/**
 * What the owner of a {@link TransferRunner} is told. All calls come on the transfer's event loop and must not block;
 * {@link #ended} is the last.
 */
public interface TransferListener {
    /** How far this node is, for the directory and the results; at once when final. */
    void stateChanged(MemberState state);

    /**
     * Reports this node's rates over the last second or somewhat more.
     *
     * @param urgent whether only a new plan can help a peer, and the CPU did not limit the rates
     */
    void measured(AccessRate rate, boolean urgent);

    /** The transfer needs a share of the cross-site limit, and waits for {@link TransferRunner#slotGranted}. */
    void slotWanted(SiteSlot.Request request);

    /** Figures of the transfer; at most every {@code snapshot-interval}, just before {@link #stateChanged} to what is final, and at the end. */
    void snapshot(TransferSnapshot snapshot);

    /** Where downloaded content goes as it arrives. */
    default ContentSink sink() {
        return ContentSink.NONE;
    }

    /** Supplies the patch; asked once, by the thread that creates the runner. */
    default PatchSupplier patches() {
        return PatchSupplier.NONE;
    }

    /** Decides whether the received file may take its name; asked once, by the thread that creates the runner. */
    default CommitGuard admission() {
        return CommitGuard.ALWAYS;
    }

    /** What was received is about to get its name; as {@link CommitListener#about}. */
    default void naming(Path target, Path what, boolean wasThere) throws StoreException {}

    /** Verifies the source before received content takes effect. */
    default SourceCheck sourceCheck() {
        return SourceCheck.NONE;
    }

    /** On the source of a file, directory or rollback: the final length and digest are known. The parameters are those of {@link SourceCheck#commit}. */
    default void digested(TransferHeader exact, byte[] digest) {}

    /** The end of a stream is known here. */
    default void streamEnded() {}

    /** A bulk link to a peer opened, whoever dialled it. */
    void linkOpened(NodeId peer);

    /**
     * A bulk link to a peer ended, or the dial to it failed.
     *
     * @param peer as given to {@link TransferRunner#linkListener}
     * @param wasOpen false if the dial failed
     */
    void linkClosed(NodeId peer, LinkEnd end, boolean wasOpen);

    /** Both ends of the bulk link to a peer, which this node has dialled, have the whole file. */
    void linkDone(NodeId peer);

    /** Others take from this node what it does not have: it needs links to all its neighbours that may. */
    void linksWanted();

    /** This node has begun to pull, and needs links to more holders. */
    default void peersWanted() {}

    /** Packet loss limits the link from this peer, so this node needs several. */
    default void parallelLinksWanted(NodeId peer) {}

    /** Everything is given back: links are closing, the file is closed, no buffer is held. */
    void ended();
}

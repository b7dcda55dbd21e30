package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import java.util.concurrent.CompletableFuture;

/** Decides whether received content really comes from its stated sender, and so may be committed, that is, given its final path. */
public interface AuthenticityCheck {
    /** Accepts everything. */
    AuthenticityCheck NONE = (_, _, commit) -> commit.run();

    @FunctionalInterface
    interface CommitAction {
        void run() throws StoreException;
    }

    /**
     * Returns a future that completes when {@link #commitIfAuthentic} can decide without waiting. The future may complete on any
     * thread, and never fails. This method is called when all of the content has arrived.
     */
    default CompletableFuture<?> whenReady() {
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Runs {@code commit} if the transfer is authentic, and otherwise throws an exception that states the reason. This
     * method blocks.
     *
     * @param exactHeader the transfer's header, with the exact length of the content instead of an upper bound
     * @param digest the digest over the digests of all chunks, as computed on this node; empty if there is no content
     */
    void commitIfAuthentic(TransferHeader exactHeader, byte[] digest, CommitAction commit) throws StoreException;
}

package dev.banyan.overlay.files.fetch;

import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.files.fetch.origin.OriginContent;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The objects that {@link Fetches} keeps for one cache key whose content is requested or arriving. On the group's event loop. */
final class PendingFetch {
    final String name;
    /** May be used from any thread. */
    final IncomingCopy copy;
    /** The request for a download from the origin, with a client's credentials; null if no client allows one. */
    @Nullable
    OriginContent originRequest;
    /** Each member's upload limit for the download, in bits per second; 0 for no limit. */
    long limit;
    /** The preload that waits for this node's download. */
    @Nullable
    Preload preload;
    /** Completes when the attempt to reserve room in the cache has finished. */
    CompletableFuture<Void> roomReserved = CompletableFuture.completedFuture(null);

    @Nullable
    Download download;

    PendingFetch(String name, IncomingCopy copy) {
        this.name = name;
        this.copy = copy;
    }

    /**
     * Content that members are to receive without requesting it.
     *
     * @param limit each member's upload limit for it, in bits per second; 0 for no limit
     * @param begun completes when the transfer has started
     */
    record Preload(RecipientSet recipients, long limit, CompletableFuture<Transfer> begun) {}
}

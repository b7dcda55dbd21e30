package dev.banyan.overlay.group;

import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.FetchedContent.From;
import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.bulk.transfer.Takers;
import dev.banyan.overlay.bulk.transfer.TransferId;
import dev.banyan.overlay.origin.OriginContent;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Content on its way to this node, or here and on offer to others. On the group's event loop, except where noted. */
final class Wanted {
    final String key;
    final String name;
    final Growth growth;
    /** Where this node may fetch it; null if nobody here has asked for it, and it is brought here. */
    @Nullable
    OriginContent content;
    /** Members that get it too as soon as this node fetches it; null if none do. */
    @Nullable
    Preload preload;

    FetchOptions options = FetchOptions.defaults();

    /** Completes when there is room for it. */
    CompletableFuture<Void> room = CompletableFuture.completedFuture(null);

    /** Who brings it; any thread. */
    volatile From from = From.UNDECIDED;
    /** Whether all of it is in the store under its name. */
    boolean named;
    /** Whether a client waits that does not only want what members have. */
    boolean mayFetch;
    /** The fetch of this node that has not ended; null if another member fetches it. */
    @Nullable
    Download download;

    Wanted(String key, String name, long bytes, @Nullable OriginContent content) {
        this.key = key;
        this.name = name;
        this.growth = new Growth(bytes);
        this.content = content;
    }

    /** Whether this node fetches it in that transfer. */
    boolean isFetchedIn(TransferId transfer) {
        return download != null && download.id().equals(transfer);
    }

    /**
     * Content that members are to get without asking.
     *
     * @param limit what each member sends of it, bits per second; 0 for no limit
     * @param begun completes when it is on its way to them
     */
    record Preload(Takers takers, long limit, CompletableFuture<Transfer> begun) {}
}

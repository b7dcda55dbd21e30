package dev.banyan.overlay.node.member;

import dev.banyan.overlay.base.threads.Lazy;
import dev.banyan.overlay.engine.bulk.TransferSample;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.state.core.StateActions;
import dev.banyan.overlay.group.GroupContext;
import dev.banyan.overlay.group.GroupFeatures;
import dev.banyan.overlay.group.TransferFeature;
import dev.banyan.overlay.net.route.PacketListener;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;

/** The features of one session of a group. {@code transfers} starts {@code sessionTransfers} on first use. */
record SessionFeatures(
        GroupContext group,
        Lazy<SessionTransfers> sessionTransfers,
        TransferFeature transfers,
        StateActions state,
        PacketListener packets)
        implements GroupFeatures {

    /** Passes the bandwidth limits to the group. They are read on the event loop, so the latest values win. */
    void applyLimits(LongSupplier upBitsPerSecond, LongSupplier crossSiteBitsPerSecond) {
        group.enqueue(() -> group.tellCore((core, now) -> {
            core.setUploadLimit(now, upBitsPerSecond.getAsLong());
            core.setCrossSiteLimit(now, crossSiteBitsPerSecond.getAsLong());
        }));
    }

    CompletionStage<TransferSample> sample(TransferId id) {
        return sessionTransfers
                .ifStarted()
                .map(started -> started.transfers().sample(id))
                .orElseGet(() -> CompletableFuture.completedStage(TransferSample.NONE));
    }
}

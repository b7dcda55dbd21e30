package dev.banyan.overlay.topic.store;

import java.util.List;

/** Decides when to report an interruption: a notice to a subscription that it may have missed messages. */
final class LossNotices {

    private final StoreContext context;
    private final MergedStream.Output output;
    private final ReadPosition position;

    private boolean outagesChecked;
    private boolean deferred;
    private long unacknowledgedNotices;

    LossNotices(StoreContext context, MergedStream.Output output) {
        this.context = context;
        this.output = output;
        this.position = output.position;
    }

    void report() {
        report(false);
    }

    /** @param onlyUnstoredLost whether only messages that no store has acknowledged can be missing */
    private void report(boolean onlyUnstoredLost) {
        deferred = false;
        unacknowledgedNotices++;
        position.owesNotice = true;
        position.dirty = true;
        if (onlyUnstoredLost) {
            output.listener.storesInterrupted();
        } else {
            output.listener.interrupted();
        }
    }

    void noticeAcknowledged() {
        unacknowledgedNotices = Math.max(0, unacknowledgedNotices - 1);
        position.owesNotice = unacknowledgedNotices > 0;
    }

    /** Whether the report of an interruption is postponed, because the stores may still supply the missed messages. */
    boolean isDeferred() {
        return deferred;
    }

    /** Reports an interruption of live delivery, or defers the report. Returns {@link #isDeferred}. */
    boolean liveInterrupted() {
        if (output.autoAcknowledges || !context.catalog.isFullyStored(position.key)) {
            report();
        } else {
            deferred = true;
        }
        return deferred;
    }

    /**
     * Reports or dismisses possible losses after a {@link StoreListing} pass has asked each online store for its changed streams.
     *
     * @param complete whether every awaited store has responded in this pass
     * @param allListed whether the replay is running, and every awaited store has finished its listing
     * @param pendingStores the stores whose listing is still outstanding
     */
    void passEnded(boolean complete, boolean allListed, boolean replaying, List<KnownStore> pendingStores) {
        if (complete || allListed) {
            reportLostStores(replaying, complete);
        }
        if (deferred) {
            boolean fullyStored = context.catalog.isFullyStored(position.key);
            boolean unrecoverable = pendingStores.isEmpty()
                    ? !hasContinuousStore()
                    : !replaying && !pendingStores.stream().allMatch(context::isAwaited);
            if (!fullyStored || unrecoverable) {
                report(fullyStored && pendingStores.isEmpty());
            } else if (pendingStores.isEmpty()) {
                deferred = false;
            }
        }
        if (complete && !deferred) {
            position.confirmEpochs();
        }
    }

    /** Whether some store has recorded all subscribed topics, without an interruption, since the last complete pass. */
    private boolean hasContinuousStore() {
        return context.catalog.storesOf(position.key).stream()
                .anyMatch(store -> store.online()
                        && position.hasRecordedThroughout(store.id())
                        && context.host.listedStores().storesAllOf(store, position.key));
    }

    /**
     * Reports an interruption if a store is gone and no other has recorded the subscribed topics throughout, or, at the
     * first call only, if all stores had outages.
     */
    private void reportLostStores(boolean replaying, boolean complete) {
        List<KnownStore> stores = context.catalog.storesOf(position.key);
        // After the replay, a subscription without a durable name (autoAcknowledges) relies on liveInterrupted instead.
        boolean lost =
                position.forgetStoresExcept(stores) && !hasContinuousStore() && (replaying || !output.autoAcknowledges);
        if (lost || (!outagesChecked && hadOutageOfAllStores(stores))) {
            report(!lost && complete);
        }
        outagesChecked = true;
    }

    /** Whether there may have been a time, while the durable name was not in use, at which no store recorded its topics. */
    private boolean hadOutageOfAllStores(List<KnownStore> stores) {
        return stores.stream()
                        .anyMatch(store -> position.newOutagesOf(store.id()).orElse(0) > 0)
                && stores.stream()
                        .noneMatch(store -> position.newOutagesOf(store.id()).orElse(1) == 0
                                && context.host.listedStores().storesAllOf(store, position.key));
    }
}

package dev.banyan.overlay.topic.store;

import java.util.List;

/** Decides when to tell a subscription's listener of an interruption, that is, that it may have missed unknown messages. */
final class LossNotices {

    private final StoreContext context;
    private final MergedStream.Output output;
    private final ReadPosition position;

    private boolean absenceChecked;
    private boolean deferred;
    private long unacknowledged;

    LossNotices(StoreContext context, MergedStream.Output output) {
        this.context = context;
        this.output = output;
        this.position = output.position;
    }

    void send() {
        send(false);
    }

    /** @param sparesStored whether only messages that no store has acknowledged can be missing */
    private void send(boolean sparesStored) {
        deferred = false;
        unacknowledged++;
        position.owesNotice = true;
        position.dirty = true;
        if (sparesStored) {
            output.listener.storesInterrupted();
        } else {
            output.listener.interrupted();
        }
    }

    void acknowledged() {
        unacknowledged = Math.max(0, unacknowledged - 1);
        position.owesNotice = unacknowledged > 0;
    }

    /** Whether the report of an interruption is postponed, because the stores may still supply the missed messages. */
    boolean isDeferred() {
        return deferred;
    }

    /** Reports an interruption of live delivery, or defers the report. Returns {@link #isDeferred}. */
    boolean liveInterrupted() {
        if (output.acknowledges || !context.catalog.isFullyStored(position.key)) {
            send();
        } else {
            deferred = true;
        }
        return deferred;
    }

    /**
     * Reports or dismisses possible losses after a {@link StoreListing} pass has asked each online store for its changed streams.
     *
     * @param allListed whether the replay has listed every awaited store
     */
    void passEnded(boolean complete, boolean allListed, boolean replaying, List<KnownStore> unlisted) {
        if (complete || allListed) {
            reportLostStores(replaying, complete);
        }
        if (deferred) {
            boolean fullyStored = context.catalog.isFullyStored(position.key);
            boolean unrecoverable = unlisted.isEmpty()
                    ? !isCovered()
                    : !replaying && !unlisted.stream().allMatch(context::isAwaited);
            if (!fullyStored || unrecoverable) {
                send(fullyStored && unlisted.isEmpty());
            } else if (unlisted.isEmpty()) {
                deferred = false;
            }
        }
        if (complete && !deferred) {
            position.confirmEpochs();
        }
    }

    /** Whether some store has recorded all the topics, without an interruption, since the last complete pass. */
    private boolean isCovered() {
        return context.catalog.of(position.key).stream()
                .anyMatch(store -> store.online()
                        && position.isContinuous(store.id())
                        && context.host.listed().storesAllOf(store, position.key));
    }

    /** Reports an interruption if a store is gone and no other has recorded its topics throughout, or if all stores had outages. */
    private void reportLostStores(boolean replaying, boolean complete) {
        List<KnownStore> stores = context.catalog.of(position.key);
        // After its replay, a subscription without a durable name reports each lapse of live delivery itself.
        boolean lost = position.forgetStoresExcept(stores) && !isCovered() && (replaying || !output.acknowledges);
        if (lost || (!absenceChecked && wentUnrecorded(stores))) {
            send(!lost && complete);
        }
        absenceChecked = true;
    }

    /** Whether there may have been a time, while the durable name was not in use, at which no store recorded its topics. */
    private boolean wentUnrecorded(List<KnownStore> stores) {
        return stores.stream().anyMatch(store -> position.outagesOf(store.id()).orElse(0) > 0)
                && stores.stream()
                        .noneMatch(store -> position.outagesOf(store.id()).orElse(1) == 0
                                && context.host.listed().storesAllOf(store, position.key));
    }
}

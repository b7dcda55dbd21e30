package dev.banyan.overlay.topic.store;

import dev.banyan.tree.backoff.Backoff;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/**
 * Polls the stores for the streams that have changed, on behalf of one subscription. A pass fetches all pages from each
 * online store. Passes slow down and finally stop, unless live delivery may have missed a stream.
 */
final class StoreListing {
    private static final Backoff BACKOFF = Backoff.of(Duration.ofMillis(250), Duration.ofSeconds(16));

    interface Owner {
        /** Receives one page. {@code forgotten} is whether the store has forgotten possibly wanted streams. */
        void pageReceived(List<StreamSummary> streams, boolean forgotten);

        /** Ends a pass, which is complete if every store that is still awaited has responded. */
        void passEnded(boolean complete);

        /** Called after each response, so that the owner can make progress and request the next page. */
        void advance();
    }

    private final StoreContext context;
    private final ReadPosition position;
    private final Owner owner;
    private final boolean withContent;
    private final Queue<KnownStore> remaining = new ArrayDeque<>();

    /** By node, the ID of the store whose last page has been received at least once. */
    private final Map<String, Long> listedStoreIds = new HashMap<>();

    private Duration pause = Duration.ZERO;
    private long endedNanos;
    /** The lowest logical clock value that the stores reported with their last pages in this pass. */
    private long passClock;

    private long backoffResetNanos;
    private boolean due = true;
    private boolean complete;
    private boolean asking;

    /** Whether the outstanding request was sent before the last call of {@link #invalidate}. */
    private boolean stale;

    private boolean cancelled;

    StoreListing(StoreContext context, ReadPosition position, boolean withContent, Owner owner) {
        this.context = context;
        this.position = position;
        this.withContent = withContent;
        this.owner = owner;
        this.endedNanos = context.host.nanos();
        this.backoffResetNanos = endedNanos;
    }

    /** Requests a pass without a pause, and resets the backoff. */
    void requestPassNow() {
        pause = Duration.ZERO;
        backoffResetNanos = context.host.nanos();
        due = true;
    }

    /** Requests one more pass, after the current pause. */
    void requestPassLater() {
        if (!due) {
            due = true;
            endedNanos = context.host.nanos();
        }
    }

    boolean isAsking() {
        return asking;
    }

    boolean isInPass() {
        return !remaining.isEmpty();
    }

    /** Makes every store {@linkplain #pendingStores pending} until a later request has returned its last page. */
    void invalidate() {
        listedStoreIds.clear();
        stale = true;
    }

    void cancel() {
        cancelled = true;
    }

    /** Returns the stores whose last page has not been received yet. */
    List<KnownStore> pendingStores() {
        return context.catalog.storesOf(position.key).stream()
                .filter(store -> listedStoreIds.getOrDefault(store.node(), 0L) != store.id())
                .toList();
    }

    /** Requests the next page, if one is due. */
    void requestNextPage() {
        if (asking || cancelled || (remaining.isEmpty() && !(due && context.host.hasElapsed(pause, endedNanos)))) {
            return;
        }
        if (remaining.isEmpty()) {
            List<KnownStore> stores = context.catalog.storesOf(position.key);
            stores.stream().filter(KnownStore::online).forEach(remaining::add);
            complete = stores.stream().allMatch(store -> store.online() || !context.isAwaited(store));
            passClock = Long.MAX_VALUE;
            // Keep polling: a store can still obtain earlier messages for as long as other nodes retain them.
            due = !context.host.hasElapsed(context.host.settings().outageMax().multipliedBy(2), backoffResetNanos)
                    || pause.toNanos() < BACKOFF.maxNanos();
            pause = Duration.ofNanos(BACKOFF.nextNanos(pause.toNanos()));
        }
        KnownStore store = remaining.peek();
        if (store == null) {
            endPass();
        } else {
            asking = true;
            stale = false;
            position.startListing(store);
            // Ask for inline messages only if no store is responsive; otherwise read them in the stored order.
            boolean inline =
                    withContent && context.responsiveStores(position.key).isEmpty();
            context.client.ask(
                    store, position.nextPageRequest(store.id(), inline), response -> received(store, response));
        }
    }

    private void received(KnownStore store, StoreMessage response) {
        asking = false;
        if (cancelled) {
            return;
        }
        if (response instanceof StoreMessage.Page page) {
            due |= page.unwritten();
            owner.pageReceived(page.streams(), position.advance(store.id(), page));
            if (!page.more() && !stale) {
                listedStoreIds.put(store.node(), store.id());
                passClock = Math.min(passClock, page.clock());
                remaining.remove();
            }
        } else {
            complete &= !context.isAwaited(store);
            due = true;
            if (context.isResponsive(store)) {
                pause = Duration.ofNanos(BACKOFF.firstNanos());
            }
            remaining.remove();
        }
        if (remaining.isEmpty()) {
            endPass();
        }
        owner.advance();
    }

    private void endPass() {
        endedNanos = context.host.nanos();
        due |= !complete;
        if (complete && passClock != Long.MAX_VALUE) {
            position.listedStamp = passClock;
        }
        owner.passEnded(complete);
    }
}

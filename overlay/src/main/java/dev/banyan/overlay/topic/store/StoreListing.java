package dev.banyan.overlay.topic.store;

import dev.banyan.tree.backoff.Backoff;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/**
 * Polls the stores for the streams that have changed, on behalf of one position. A pass fetches all pages from each
 * online store. The pause between passes grows, and passes finally stop, until the owner requests another.
 */
final class StoreListing {
    private static final Backoff BACKOFF = Backoff.of(Duration.ofMillis(250), Duration.ofSeconds(16));

    interface Owner {
        /** Receives one page. {@code forgotten} is whether the store has forgotten possibly wanted streams. */
        void pageReceived(List<StreamSummary> streams, boolean forgotten);

        /** Called at the end of a pass, which is complete if every store that is still awaited has responded. */
        void passEnded(boolean passComplete);

        /** Called after each response, so that the owner can make progress and request the next page. */
        void advance();
    }

    private final StoreContext context;
    private final ReadPosition position;
    private final Owner owner;
    private final boolean withContent;
    private final Queue<KnownStore> storesLeftInPass = new ArrayDeque<>();

    /** By node, the ID of the store whose last page has been received since the last {@link #invalidate}. */
    private final Map<String, Long> listedStoreIds = new HashMap<>();

    private Duration pause = Duration.ZERO;
    private long pauseStartNanos;
    /** The lowest logical clock value that the stores reported with their last pages in this pass. */
    private long passClock;

    private long backoffResetNanos;
    private boolean anotherPassWanted = true;
    private boolean passComplete;
    private boolean requestOutstanding;

    /** Whether the outstanding request was sent before the last call of {@link #invalidate}. */
    private boolean requestStale;

    private boolean cancelled;

    StoreListing(StoreContext context, ReadPosition position, boolean withContent, Owner owner) {
        this.context = context;
        this.position = position;
        this.withContent = withContent;
        this.owner = owner;
        this.pauseStartNanos = context.host.nanos();
        this.backoffResetNanos = pauseStartNanos;
    }

    /** Requests a pass without a pause, and resets the backoff. */
    void requestPassNow() {
        pause = Duration.ZERO;
        backoffResetNanos = context.host.nanos();
        anotherPassWanted = true;
    }

    /** Requests one more pass, after the current pause. */
    void requestPassLater() {
        if (!anotherPassWanted) {
            anotherPassWanted = true;
            pauseStartNanos = context.host.nanos();
        }
    }

    boolean hasOutstandingRequest() {
        return requestOutstanding;
    }

    boolean isInPass() {
        return !storesLeftInPass.isEmpty();
    }

    /** Makes every store {@linkplain #pendingStores pending} until a later request has returned its last page. */
    void invalidate() {
        listedStoreIds.clear();
        requestStale = true;
    }

    void cancel() {
        cancelled = true;
    }

    /** Returns the stores whose last page has not been received since the start or the last {@link #invalidate}. */
    List<KnownStore> pendingStores() {
        return context.catalog.storesOf(position.key).stream()
                .filter(store -> listedStoreIds.getOrDefault(store.node(), 0L) != store.id())
                .toList();
    }

    /** Requests the next page, if one is due. */
    void requestNextPage() {
        if (requestOutstanding
                || cancelled
                || (storesLeftInPass.isEmpty()
                        && !(anotherPassWanted && context.host.hasElapsed(pause, pauseStartNanos)))) {
            return;
        }
        if (storesLeftInPass.isEmpty()) {
            List<KnownStore> stores = context.catalog.storesOf(position.key);
            stores.stream().filter(KnownStore::online).forEach(storesLeftInPass::add);
            passComplete = stores.stream().allMatch(store -> store.online() || !context.isAwaited(store));
            passClock = Long.MAX_VALUE;
            // Keep polling: a store can still obtain earlier messages for as long as other nodes retain them.
            anotherPassWanted =
                    !context.host.hasElapsed(context.host.settings().outageMax().multipliedBy(2), backoffResetNanos)
                            || pause.toNanos() < BACKOFF.maxNanos();
            pause = Duration.ofNanos(BACKOFF.nextNanos(pause.toNanos()));
        }
        KnownStore store = storesLeftInPass.peek();
        if (store == null) {
            endPass();
        } else {
            requestOutstanding = true;
            requestStale = false;
            position.startListing(store);
            // Ask for inline messages only if no store is responsive; otherwise read them in the stored order.
            boolean inline =
                    withContent && context.responsiveStores(position.key).isEmpty();
            context.client.ask(
                    store, position.nextPageRequest(store.id(), inline), response -> onResponse(store, response));
        }
    }

    private void onResponse(KnownStore store, StoreMessage response) {
        requestOutstanding = false;
        if (cancelled) {
            return;
        }
        if (response instanceof StoreMessage.Page page) {
            anotherPassWanted |= page.unwritten();
            owner.pageReceived(page.streams(), position.advance(store.id(), page));
            if (!page.more() && !requestStale) {
                listedStoreIds.put(store.node(), store.id());
                passClock = Math.min(passClock, page.clock());
                storesLeftInPass.remove();
            }
        } else {
            passComplete &= !context.isAwaited(store);
            anotherPassWanted = true;
            if (context.isResponsive(store)) {
                pause = Duration.ofNanos(BACKOFF.firstNanos());
            }
            storesLeftInPass.remove();
        }
        if (storesLeftInPass.isEmpty()) {
            endPass();
        }
        owner.advance();
    }

    private void endPass() {
        pauseStartNanos = context.host.nanos();
        anotherPassWanted |= !passComplete;
        if (passComplete && passClock != Long.MAX_VALUE) {
            position.listedStamp = passClock;
        }
        owner.passEnded(passComplete);
    }
}

package dev.banyan.overlay.topic.store;

import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/** Asks one store after the other for the next messages of a stream. */
final class StoreSearch {
    /** Whether messages that were not found can still appear. The last that applies wins, but removed ones are GONE. */
    enum Outlook {
        /** No awaited store can supply the messages any more. */
        GONE,
        /** Some store has responded, but has not received them yet. */
        IN_FLIGHT,
        /** Some store that may have them is offline or has long been failing, but is still awaited. */
        UNREACHABLE,
        /** Some store that may have them has failed this request, but still counts as responsive. */
        FAILING
    }

    /**
     * @param chunks the earliest of the requested messages that any of the stores has returned
     * @param tooEarly the number of the last message that precedes the request's start time; 0 if none is known
     * @param missingTo the number of the last missing message to which the outlook applies; 0 if none is missing
     */
    record Finding(List<Chunk> chunks, long tooEarly, long missingTo, Outlook outlook) {}

    private final StoreContext context;
    private final StoreMessage.Read request;
    private final Consumer<Finding> onDone;
    private final Iterator<KnownStore> stores;
    private List<Chunk> earliestChunks = List.of();
    private long missingTo;
    private Removed removed = Removed.NONE;
    private Outlook outlook = Outlook.GONE;

    StoreSearch(StoreContext context, StoreMessage.Read request, Consumer<Finding> onDone) {
        this.context = context;
        this.request = request;
        this.onDone = onDone;
        this.stores = context.catalog.storesOf(request.stream().topic()).iterator();
        this.missingTo = request.to();
    }

    void askNextStore() {
        while (stores.hasNext()) {
            KnownStore store = stores.next();
            if (store.online()) {
                context.client.ask(store, request, response -> onResponse(store, response));
                return;
            }
            noteNoResponse(store);
        }
        Finding finding = removed.lastRemoved() >= request.from()
                ? new Finding(earliestChunks, 0, Math.min(missingTo, removed.lastRemoved()), Outlook.GONE)
                : new Finding(earliestChunks, 0, missingTo, outlook);
        context.host.loop().execute(() -> onDone.accept(finding));
    }

    private void noteNoResponse(KnownStore store) {
        if (context.isResponsive(store)) {
            outlook = Outlook.FAILING;
        } else if (context.isAwaited(store) && outlook != Outlook.FAILING) {
            outlook = Outlook.UNREACHABLE;
        }
    }

    private void onResponse(KnownStore store, StoreMessage response) {
        if (response instanceof StoreMessage.Content content) {
            long first = content.chunks().isEmpty()
                    ? Long.MAX_VALUE
                    : content.chunks().getFirst().first();
            if (first <= request.from() || content.tooEarly() >= request.from()) {
                onDone.accept(new Finding(content.chunks(), content.tooEarly(), 0, Outlook.GONE));
                return;
            }
            Removed reported = Objects.requireNonNullElse(content.removed(), Removed.NONE);
            if (reported.purged() >= request.from()) {
                onDone.accept(new Finding(content.chunks(), 0, reported.purged(), Outlook.GONE));
                return;
            }
            removed = reported.lastRemoved() > removed.lastRemoved() ? reported : removed;
            if (first - 1 <= missingTo) {
                earliestChunks = content.chunks();
                missingTo = first - 1;
            }
            if (content.last() >= request.from()) {
                missingTo = Math.min(missingTo, content.last());
            } else if (outlook == Outlook.GONE) {
                outlook = Outlook.IN_FLIGHT;
            }
        } else {
            noteNoResponse(store);
        }
        askNextStore();
    }
}

package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.PurgeResult;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Lists the latest purge of each topic and pattern that the stores know, and its progress. As a side effect, it makes the
 * stores apply any of these purges that they have missed. Runs on {@link StoreHost#loop}.
 */
final class PurgeHistory {
    private static final int APPLIED_AT_ONCE = 100;

    private final StoreContext context;
    private final CompletableFuture<List<PurgeResult>> outcome;
    private final List<KnownStore> responsive = new ArrayList<>();
    private final List<Purge> listed = new ArrayList<>();
    private final List<PurgeResult> results = new ArrayList<>();
    private int pendingStores;

    private PurgeHistory(StoreContext context, CompletableFuture<List<PurgeResult>> outcome) {
        this.context = context;
        this.outcome = outcome;
    }

    static void collect(StoreContext context, CompletableFuture<List<PurgeResult>> results) {
        PurgeHistory history = new PurgeHistory(context, results);
        List<KnownStore> stores = PurgeCoordinator.reachableStores(context);
        history.pendingStores = stores.size();
        stores.forEach(store -> history.list(store, 0, 0));
        if (stores.isEmpty()) {
            history.listingEnded();
        }
    }

    private void list(KnownStore store, long afterSequence, int listedCount) {
        context.client.ask(store, new StoreMessage.ListPurges(afterSequence, false, 0), response -> {
            if (response instanceof StoreMessage.Purges page) {
                page.purges().stream()
                        .filter(purge -> isTrusted(context.host.listedStores(), store, purge))
                        .forEach(listed::add);
                if (page.more() && !page.purges().isEmpty() && listedCount < StorePurges.PURGES_MAX) {
                    list(store, page.sequence(), listedCount + page.purges().size());
                    return;
                }
                responsive.add(store);
            }
            if (--pendingStores == 0) {
                listingEnded();
            }
        });
    }

    private void listingEnded() {
        if (responsive.isEmpty() && !context.catalog.all().isEmpty()) {
            outcome.completeExceptionally(
                    new OverlayException("no store can list its purges; 'banyan topic list' shows the stores"));
            return;
        }
        Set<String> keys = new HashSet<>();
        apply(listed.stream()
                .sorted(Comparator.comparingLong(Purge::stamp).reversed())
                .filter(purge -> keys.add(purge.key()))
                .toList());
    }

    private void apply(List<Purge> purges) {
        List<Purge> batch =
                purges.stream().skip(results.size()).limit(APPLIED_AT_ONCE).toList();
        if (batch.isEmpty()) {
            outcome.complete(results);
            return;
        }
        context.askAll(responsive, new StoreMessage.ApplyPurges(batch), responses -> {
            Map<String, StoreMessage> byNode = new HashMap<>();
            for (int i = 0; i < responsive.size(); i++) {
                byNode.put(responsive.get(i).node(), responses.get(i));
            }
            batch.forEach(purge -> results.add(PurgeCoordinator.resultOf(context, purge, byNode)));
            apply(purges);
        });
    }

    private static boolean isTrusted(ListedStores listed, KnownStore store, Purge purge) {
        return !listed.rules().restricts(purge.key()) || listed.lists(purge.key(), store.node());
    }
}

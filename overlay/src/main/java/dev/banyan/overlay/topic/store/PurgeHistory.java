package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.PurgeResult;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Lists the latest purges that the stores know, and the progress of each. As a side effect, it makes the stores apply
 * any of these purges that they have missed.
 */
final class PurgeHistory {
    private static final int PURGES_MAX = 100;

    private PurgeHistory() {}

    static void collect(StoreContext context, CompletableFuture<List<PurgeResult>> results) {
        List<KnownStore> stores = PurgeCoordinator.reachableStores(context);
        context.askAll(stores, new StoreMessage.ListPurges(0, true, 0), pages -> {
            if (pages.stream().noneMatch(StoreMessage.Purges.class::isInstance)
                    && !context.catalog.all().isEmpty()) {
                results.completeExceptionally(
                        new OverlayException("no store can list its purges; 'banyan topic list' shows the stores"));
                return;
            }
            List<Purge> purges = latestPerKey(IntStream.range(0, stores.size())
                    .boxed()
                    .flatMap(i -> pages.get(i) instanceof StoreMessage.Purges page
                            ? page.purges().stream()
                                    .filter(purge -> isTrusted(context.host.listedStores(), stores.get(i), purge))
                            : Stream.empty()));
            List<KnownStore> responsive = IntStream.range(0, stores.size())
                    .filter(i -> pages.get(i) instanceof StoreMessage.Purges)
                    .mapToObj(stores::get)
                    .toList();
            context.askAll(responsive, new StoreMessage.ApplyPurges(purges), responses -> {
                Map<String, StoreMessage> byNode = new HashMap<>();
                for (int i = 0; i < responsive.size(); i++) {
                    byNode.put(responsive.get(i).node(), responses.get(i));
                }
                results.complete(purges.stream()
                        .map(purge -> PurgeCoordinator.resultOf(context, purge, byNode))
                        .toList());
            });
        });
    }

    private static boolean isTrusted(ListedStores listed, KnownStore store, Purge purge) {
        return !listed.rules().restricts(purge.key()) || listed.lists(purge.key(), store.node());
    }

    private static List<Purge> latestPerKey(Stream<Purge> purges) {
        Set<String> keys = new HashSet<>();
        return purges.sorted(Comparator.comparingLong(Purge::stamp).reversed())
                .filter(purge -> keys.add(purge.key()))
                .limit(PURGES_MAX)
                .toList();
    }
}

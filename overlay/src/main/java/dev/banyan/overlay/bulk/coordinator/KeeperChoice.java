package dev.banyan.overlay.bulk.coordinator;

import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeProtocol;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/** On the root: chooses among the members that have sought content in their caches. One in the claimant's site is chosen at once, others after a wait. */
final class KeeperChoice {
    /** Long enough for a query to reach another continent and for its response to return. */
    private static final Duration WAIT = Duration.ofMillis(750);

    /** Responses that come within this time after the first belong to the same query. */
    private static final Duration REMEMBERED = Duration.ofSeconds(2);

    private static final class Query {
        final long firstNanos;
        NodeId nearest;
        int distance;
        boolean decided;

        Query(long firstNanos, NodeId nearest, int distance) {
            this.firstNanos = firstNanos;
            this.nearest = nearest;
            this.distance = distance;
        }

        long dueNanos() {
            return decided ? TreeProtocol.NEVER : firstNanos + (distance == 0 ? 0 : WAIT.toNanos());
        }
    }

    /** Bounded by the keys of the {@link CacheLookup}. */
    private final Map<String, Query> queries = new TreeMap<>();

    /** @param distance from the claimant's site to the keeper's */
    void offer(String key, NodeId keeper, int distance, long nowNanos) {
        Query query = queries.computeIfAbsent(key, absent -> new Query(nowNanos, keeper, distance));
        if (distance < query.distance) {
            query.nearest = keeper;
            query.distance = distance;
        }
    }

    /** Discards the responses, because a new lookup for the key begins. */
    void forget(String key) {
        queries.remove(key);
    }

    /** Passes each choice that is due to the consumer, as key and keeper. */
    void decide(long nowNanos, BiConsumer<String, NodeId> chosen) {
        queries.forEach((key, query) -> {
            if (nowNanos >= query.dueNanos()) {
                query.decided = true;
                chosen.accept(key, query.nearest);
            }
        });
        queries.values().removeIf(query -> nowNanos - query.firstNanos >= REMEMBERED.toNanos());
    }

    long nextWakeNanos() {
        return queries.isEmpty()
                ? TreeProtocol.NEVER
                : queries.values().stream().mapToLong(Query::dueNanos).min().orElseThrow();
    }
}

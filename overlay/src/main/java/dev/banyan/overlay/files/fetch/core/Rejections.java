package dev.banyan.overlay.files.fetch.core;

import dev.banyan.overlay.base.BoundedMap;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** A negative cache of recent failures, by cache key. Clients retry a broken response, and each retry would otherwise repeat the failed download. */
final class Rejections {
    static final Duration DEFAULT_TTL = Duration.ofSeconds(10);
    private static final int COUNT_MAX = 100;

    /** @param origin the only URL to which the rejection applies; empty for all */
    private record Entry(FetchCore.Rejection rejection, Optional<String> origin, long untilNanos) {}

    private final Map<String, Entry> byKey = new BoundedMap<>(COUNT_MAX);

    void add(String key, Optional<String> origin, FetchCore.Rejection rejection, long nowNanos) {
        addUntil(key, origin, rejection, nowNanos + DEFAULT_TTL.toNanos());
    }

    void addUntil(String key, Optional<String> origin, FetchCore.Rejection rejection, long untilNanos) {
        byKey.put(key, new Entry(rejection, origin, untilNanos));
    }

    Optional<FetchCore.Rejection> find(FetchRequest request, long nowNanos) {
        byKey.values().removeIf(entry -> entry.untilNanos() - nowNanos <= 0);
        return Optional.ofNullable(byKey.get(request.key()))
                .filter(entry -> entry.origin().map(request.origin()::equals).orElse(true))
                .map(Entry::rejection);
    }
}

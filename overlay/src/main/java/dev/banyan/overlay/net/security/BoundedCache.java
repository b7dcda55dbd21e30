package dev.banyan.overlay.net.security;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;

/**
 * Caches values that are computed from the certificates of members. Eviction is random, because members are verified
 * in rotation: if the oldest entry were evicted, a group with more members than the cache holds would never get a hit. Thread-safe.
 */
final class BoundedCache<K, V> {
    static final int ENTRIES_MAX = 8192;

    private final Map<K, V> values = new HashMap<>();
    private final List<K> keys = new ArrayList<>();

    synchronized Optional<V> find(K key) {
        return Optional.ofNullable(values.get(key));
    }

    /** Returns the cached value, or computes it without holding the lock. */
    V get(K key, Function<K, V> compute) {
        return find(key).orElseGet(() -> {
            V value = compute.apply(key);
            put(key, value);
            return value;
        });
    }

    synchronized void put(K key, V value) {
        if (values.put(key, value) != null) {
            return;
        }
        if (keys.size() < ENTRIES_MAX) {
            keys.add(key);
        } else {
            values.remove(keys.set(ThreadLocalRandom.current().nextInt(ENTRIES_MAX), key));
        }
    }
}

package dev.banyan.overlay.base;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/** A map, by default in insertion order, that drops its oldest entry when it exceeds a maximum size. Not thread-safe. */
public final class BoundedMap<K, V> extends LinkedHashMap<K, V> {
    private static final long serialVersionUID = 1;

    private final int sizeMax;

    public BoundedMap(int sizeMax) {
        this(sizeMax, false);
    }

    private BoundedMap(int sizeMax, boolean accessOrder) {
        super(16, 0.75f, accessOrder);
        this.sizeMax = sizeMax;
    }

    /** Returns a map in access order, which drops its least recently used entry. */
    public static <K, V> BoundedMap<K, V> leastRecentlyUsed(int sizeMax) {
        return new BoundedMap<>(sizeMax, true);
    }

    /** Returns a set with the same behaviour. */
    public static <E> Set<E> newSet(int sizeMax) {
        return Collections.newSetFromMap(new BoundedMap<>(sizeMax));
    }

    @Override
    protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
        return size() > sizeMax;
    }
}

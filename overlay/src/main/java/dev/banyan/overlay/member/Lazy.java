package dev.banyan.overlay.member;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A value that is created on first use, so that a node does not load the classes of features that it never uses. Thread-safe. */
final class Lazy<T> implements Supplier<T> {
    private final Supplier<T> factory;
    private volatile @Nullable T value;

    /** @param factory must not block, because an event loop may call it; if it throws, the next use calls it again */
    Lazy(Supplier<T> factory) {
        this.factory = factory;
    }

    @Override
    public T get() {
        T known = value;
        return known == null ? create() : known;
    }

    private synchronized T create() {
        T known = value;
        if (known == null) {
            known = factory.get();
            value = known;
        }
        return known;
    }
}

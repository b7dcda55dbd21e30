package dev.banyan.overlay.base.threads;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A feature, or any other value, that is created (started) on first use. A node thus neither loads nor runs the code of
 * unused features. Thread-safe.
 *
 * <p>The factory runs on the first user's thread, which may be an event loop, while other callers wait. It must not wait for another
 * thread, and features must not start each other in a cycle. If the factory throws, the next use calls it again.
 */
public final class Lazy<T> implements Supplier<T> {
    private final Supplier<T> factory;
    private final List<Consumer<? super T>> pendingSteps = new ArrayList<>();
    private volatile @Nullable T value;

    public Lazy(Supplier<T> factory) {
        this.factory = factory;
    }

    /** Returns the feature, and starts it if necessary. */
    @Override
    public T get() {
        T feature = value;
        return feature == null ? create() : feature;
    }

    /** Starts the feature, unless it has started. */
    public void start() {
        var _ = get();
    }

    private synchronized T create() {
        T feature = value;
        if (feature == null) {
            feature = factory.get();
            for (Consumer<? super T> step : pendingSteps) {
                step.accept(feature);
            }
            pendingSteps.clear();
            value = feature;
        }
        return feature;
    }

    /** Returns the feature without starting it. If the result is empty, the caller's earlier actions happen-before any later start. */
    public synchronized Optional<T> ifStarted() {
        return Optional.ofNullable(value);
    }

    /**
     * Applies a step now if the feature has started, and otherwise when it starts, before its first user gets it. If the step closes
     * the feature, a late user thus gets a closed feature. Pending steps stay in memory, so use this for lifecycle steps, not for
     * events.
     */
    public void whenStarted(Consumer<? super T> step) {
        T feature;
        synchronized (this) {
            feature = value;
            if (feature == null) {
                pendingSteps.add(step);
                return;
            }
        }
        step.accept(feature);
    }
}

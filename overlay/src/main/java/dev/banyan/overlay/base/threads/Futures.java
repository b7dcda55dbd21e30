package dev.banyan.overlay.base.threads;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Operations that {@link CompletableFuture} lacks. */
public final class Futures {
    private Futures() {}

    /** Completes a future with the failure if there is one, and otherwise with the value. */
    public static <T extends @Nullable Object> void complete(
            CompletableFuture<T> future, T value, @Nullable Throwable failure) {
        if (failure == null) {
            future.complete(value);
        } else {
            future.completeExceptionally(failure);
        }
    }
}

package dev.banyan.server.admin.upload;

import dev.banyan.overlay.base.BoundedMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Executes a request once for each owner and idempotency key, and gives its result to every repetition. If the request
 * has failed, the next repetition executes it again. Thread-safe.
 *
 * @param <R> the result of a request
 */
final class RequestResults<R> {
    /** Beyond this many, the oldest result is forgotten. */
    private static final int RESULTS_MAX = 1000;

    private record Key(Upload.Owner owner, String requestKey) {}

    /** Guarded by this object. */
    private final Map<Key, CompletableFuture<R>> results = new BoundedMap<>(RESULTS_MAX);

    /** @param requestKey the idempotency key; if it is empty, the request is always executed */
    CompletionStage<R> executeOnce(Upload.Owner owner, String requestKey, Supplier<CompletionStage<R>> request) {
        if (requestKey.isEmpty()) {
            return request.get();
        }
        Key key = new Key(owner, requestKey);
        CompletableFuture<Supplier<CompletionStage<R>>> startOutsideLock = new CompletableFuture<>();
        CompletableFuture<R> result;
        synchronized (this) {
            CompletableFuture<R> earlier = results.get(key);
            if (earlier != null && !earlier.isCompletedExceptionally()) {
                return earlier.copy();
            }
            result = startOutsideLock.thenCompose(Supplier::get);
            results.put(key, result);
        }
        startOutsideLock.complete(request);
        return result.copy();
    }
}

package dev.banyan.server.admin.routes;

import dev.banyan.tree.config.Durations;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.pekko.Done;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.jspecify.annotations.Nullable;

/**
 * Executes a request once per {@code Idempotency-Key}, and gives its result to every repetition. Unless its request
 * fails, a key is kept for at least {@link #RETENTION}. Thread-safe.
 *
 * @param <R> the result of a request
 */
final class IdempotencyKeys<R> {
    /** How long a key is remembered, counted from the completion of its first request. */
    static final Duration RETENTION = Duration.ofMinutes(2);

    static final int KEYS_MAX = 100_000;

    private record Execution<R>(String fingerprint, CompletableFuture<R> result) {}

    private record Expiry(TopicAccess sender, String key, long atNanos) {}

    private final int limit;
    private final SharedBudget budget;
    private final LongSupplier nanoClock;
    private final Map<String, Execution<R>> executions = new HashMap<>();
    private final Queue<Expiry> expiries = new ArrayDeque<>();

    IdempotencyKeys(int limit, LongSupplier nanoClock) {
        this.limit = limit;
        this.budget = new SharedBudget(limit);
        this.nanoClock = nanoClock;
    }

    /**
     * Executes the request if its key is new. Otherwise returns the result of the first request with this key.
     *
     * @param fingerprint identifies the content of the request
     * @param request must not fail once it has had an effect, because a failure frees the key for a retry
     * @param markRepeated converts the first request's result into the response to a repeated request
     * @throws RefusedException if the key belongs to other content, or the table or the sender's share of it is full
     */
    CompletionStage<R> executeOnce(
            TopicAccess sender,
            String sendersKey,
            String fingerprint,
            Supplier<CompletionStage<R>> request,
            UnaryOperator<R> markRepeated) {
        String key = qualified(sender, sendersKey);
        CompletableFuture<Done> start = new CompletableFuture<>();
        CompletableFuture<R> result = start.thenCompose(_ -> request.get())
                .whenComplete((_, failure) -> onFinished(sender, key, failure == null));
        Execution<R> first = putIfAbsent(sender, key, new Execution<>(fingerprint, result));
        if (first == null) {
            start.complete(Done.getInstance());
            return result;
        }
        if (!first.fingerprint().equals(fingerprint)) {
            throw keyReusedError();
        }
        return first.result().thenApply(markRepeated);
    }

    static RefusedException keyReusedError() {
        return new RefusedException(
                StatusCodes.UNPROCESSABLE_CONTENT,
                "this Idempotency-Key was used with another topic, parameter, message or header; repeat the first request unchanged, or use a new key for a new message");
    }

    /** Prefixes the key with the namespace of the sender's access token, so keys of different tokens cannot collide. */
    static String qualified(TopicAccess sender, String key) {
        return sender.namespace() + "\n" + key;
    }

    private synchronized @Nullable Execution<R> putIfAbsent(TopicAccess sender, String key, Execution<R> execution) {
        long now = nanoClock.getAsLong();
        while (!expiries.isEmpty() && now - expiries.element().atNanos() > 0) {
            Expiry expired = expiries.remove();
            executions.remove(expired.key());
            budget.release(expired.sender(), 1);
        }
        Execution<R> first = executions.get(key);
        if (first != null) {
            return first;
        }
        if (!budget.hasRoom(sender, 1)) {
            throw new RefusedException(
                    StatusCodes.SERVICE_UNAVAILABLE,
                    "the limit of " + limit + " idempotency keys in " + Durations.format(RETENTION)
                            + ", or this token's share of it, is reached; retry later, or publish in batches");
        }
        budget.take(sender, 1);
        executions.put(key, execution);
        return null;
    }

    private synchronized void onFinished(TopicAccess sender, String key, boolean succeeded) {
        if (succeeded) {
            expiries.add(new Expiry(sender, key, nanoClock.getAsLong() + RETENTION.toNanos()));
        } else {
            executions.remove(key);
            budget.release(sender, 1);
        }
    }
}

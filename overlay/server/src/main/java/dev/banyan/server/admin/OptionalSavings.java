package dev.banyan.server.admin;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** Adds the traffic savings to a report. Savings are only informative, so they are omitted if their survey fails or is late. */
public final class OptionalSavings {
    /** This timeout plus that of the longest survey must fit within the default timeout of an admin request. */
    private static final Duration TIMEOUT = Duration.ofMillis(1500);

    private OptionalSavings() {}

    /** Completes with the report that has the savings, or else with {@code plain}. */
    public static <R> CompletionStage<R> orElse(CompletionStage<R> withSavings, R plain) {
        return withSavings
                .exceptionally(failure -> plain)
                .toCompletableFuture()
                .completeOnTimeout(plain, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }
}
